/** What a message names, read from its parts. Whether an absence is a fault depends on the reader: files may be partial, and a watch may be stale. */
import type { ProblemCase } from './object-problems.js';
import {
  type ComposedMessage,
  composeMessage,
  type Message,
  type MessagePart,
  type NamedObject,
  partsOf,
} from './problem-message.js';

type Fact = Exclude<MessagePart, string>;

export function factsOf(message: Message): readonly Fact[] {
  return partsOf(message).filter((part) => typeof part !== 'string');
}

/** Replaces the fields and objects that a message names. */
export function mapFacts(message: Message, change: (fact: Fact, position: number) => Fact): ComposedMessage {
  return composeMessage(
    partsOf(message).map((part, position) => (typeof part === 'string' ? part : change(part, position))),
  );
}

export function renameFields(message: Message, rename: (field: string) => string): ComposedMessage {
  return mapFacts(message, (fact) => ('field' in fact ? { ...fact, field: rename(fact.field) } : fact));
}

export function fieldsOf(message: Message): readonly string[] {
  return factsOf(message).flatMap((fact) => ('field' in fact ? [fact.field] : []));
}

/** The field that a message begins with, or `''`. */
export function leadingFieldOf(message: Message): string {
  const [first] = partsOf(message);
  return isOfType(first, 'field') ? first.field : '';
}

/** The problems that a message joins, if each begins with its field of the `spec`. */
export function splitByField(message: Message): readonly ComposedMessage[] {
  const parts = partsOf(message);
  const ends = [...parts.keys()].filter((position) => {
    const next = parts[position + 1];
    return (
      isOfType(parts[position], 'semicolon') && isOfType(next, 'field') && next.field.startsWith('spec.')
    );
  });
  return [-1, ...ends].map((before, index) => composeMessage(parts.slice(before + 1, ends[index])));
}

/** A message without the places that precede its cause. */
export function finalCauseOf(message: Message): ComposedMessage {
  const parts = partsOf(message);
  return composeMessage(parts.slice(parts.findLastIndex((part) => isOfType(part, 'colon')) + 1));
}

export function problemCaseOf(message: Message): ProblemCase | undefined {
  return factsOf(message).find((fact) => fact.type === 'case')?.problem;
}

export interface Absence extends NamedObject {
  /** What precedes it in the message. */
  readonly context: Message;
}

/** The absent object that a message ends with. */
export function finalAbsenceOf(message: Message): Absence | undefined {
  const parts = partsOf(message);
  return absenceAt(parts, parts.length - 1);
}

/** The first absent object of a namespace. The Events of Ingresses go on after it. */
export function firstAbsenceOf(message: Message): Absence | undefined {
  const parts = partsOf(message);
  return absenceAt(
    parts,
    parts.findIndex((part) => isOfType(part, 'absent') && part.key.includes('/')),
  );
}

function absenceAt(parts: readonly MessagePart[], position: number): Absence | undefined {
  const part = parts[position];
  return isOfType(part, 'absent')
    ? { kind: part.kind, key: part.key, context: composeMessage(parts.slice(0, position)) }
    : undefined;
}

/** The last namespace that lacks a ReferenceGrant, and what precedes it in the message. */
export function absentGrantOf(
  message: Message,
): { readonly namespace: string; readonly context: Message } | undefined {
  const parts = partsOf(message);
  const position = parts.findLastIndex((part) => isOfType(part, 'grant'));
  const grant = parts[position];
  return isOfType(grant, 'grant')
    ? { namespace: grant.namespace, context: composeMessage(parts.slice(0, position)) }
    : undefined;
}

function isOfType<T extends Fact['type']>(
  part: MessagePart | undefined,
  type: T,
): part is Fact & { readonly type: T } {
  return typeof part === 'object' && part.type === type;
}
