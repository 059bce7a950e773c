/**
 * The message of a problem keeps what it names as data: fields, objects, and what is absent. Code reads and replaces
 * these parts (`message-facts.ts`), and never the text.
 */
import type { ProblemCase } from './object-problems.js';

export type MessagePart =
  | string
  | { readonly type: 'field'; readonly field: string }
  | ({ readonly type: 'object' } & NamedObject)
  | ({ readonly type: 'absent'; readonly field?: string; readonly isNameOnly?: boolean } & NamedObject)
  /** No ReferenceGrant permits the object. */
  | ({ readonly type: 'grant'; readonly namespace: string } & NamedObject)
  /** A colon precedes a cause, and a semicolon another problem. */
  | { readonly type: 'colon' | 'semicolon' }
  | UnprintedPart;

export interface NamedObject {
  readonly kind: string;
  /** `namespace/name`, or `name`. */
  readonly key: string;
}

type UnprintedPart =
  | { readonly type: 'case'; readonly problem: ProblemCase }
  | { readonly type: 'deleted-route' | 'unsupported-extension' };

/** A symbol, so that the parts reach no JSON or YAML: the API server and every output get only the text. */
export const PARTS = Symbol('parts');

/** A condition, an Event or a message on its own. To replace the text, spread a {@link ComposedMessage} over it. */
export interface WithMessage {
  readonly message: string;
  readonly [PARTS]?: readonly MessagePart[];
}

export type ComposedMessage = Required<WithMessage>;

/** A plain string names no field and no absent object. */
export type Message = string | WithMessage;

export function messageText(message: Message): string {
  return typeof message === 'string' ? message : message.message;
}

export function partsOf(message: Message): readonly MessagePart[] {
  return typeof message === 'string' ? [message] : (message[PARTS] ?? [message.message]);
}

export function composeMessage(parts: readonly MessagePart[]): ComposedMessage {
  return { message: parts.map(printPart).join(''), [PARTS]: parts };
}

/** The properties that give a new object this message. */
export function withMessage(message: Message): WithMessage {
  return typeof message === 'string' ? { message } : composeMessage(partsOf(message));
}

function printPart(part: MessagePart): string {
  if (typeof part === 'string') return part;
  switch (part.type) {
    case 'field':
      return part.field;
    case 'object':
      return `${part.kind} ${part.key}`;
    case 'absent':
      return `${part.kind} ${part.key}${part.field === undefined ? '' : ` in ${part.field}`}${part.isNameOnly ? '' : ' does not exist'}`;
    case 'grant':
      return `no ReferenceGrant in namespace ${part.namespace} permits ${part.kind} ${part.key}`;
    case 'colon':
      return ': ';
    case 'semicolon':
      return '; ';
    default:
      return '';
  }
}

/** A template literal that keeps the parts of the messages in it. */
export function msg(texts: TemplateStringsArray, ...values: readonly (Message | number)[]): ComposedMessage {
  const parts = texts.flatMap((text, index) => {
    const value = values[index] ?? '';
    return [text, ...partsOf(typeof value === 'number' ? String(value) : value)];
  });
  return composeMessage(parts.filter((part) => part !== ''));
}

export function namedField(field: string): ComposedMessage {
  return composeMessage([{ type: 'field', field }]);
}

export function namedObject(kind: string, key: string): ComposedMessage {
  return composeMessage([{ type: 'object', kind, key }]);
}

/** `Secret shop/users in spec.usersFrom does not exist`. Pass the field if nothing before it names it. */
export function absentObject(kind: string, key: string, field?: string): ComposedMessage {
  return composeMessage([{ type: 'absent', kind, key, ...(field !== undefined && { field }) }]);
}

/** `Secret shop/users`, for a sentence that says in its own words that the object is absent. */
export function absentObjectName(kind: string, key: string): ComposedMessage {
  return composeMessage([{ type: 'absent', kind, key, isNameOnly: true }]);
}

export function absentGrant(namespace: string, kind: string, key: string): ComposedMessage {
  return composeMessage([{ type: 'grant', namespace, kind, key }]);
}

/** `context: cause` */
export function prefixed(context: Message, cause: Message): ComposedMessage {
  return composeMessage([...partsOf(context), { type: 'colon' }, ...partsOf(cause)]);
}

/** `spec.rules[0]: cause` */
export function atField(field: string, cause: Message): ComposedMessage {
  return prefixed(namedField(field), cause);
}

/** `spec.tracing is required` */
export function aboutField(field: string, predicate: Message): ComposedMessage {
  return msg`${namedField(field)} ${predicate}`;
}

export function marked(message: Message, mark: UnprintedPart): ComposedMessage {
  return composeMessage([...partsOf(message), mark]);
}

/** `one; another` */
export function joinMessages(messages: readonly Message[]): ComposedMessage {
  return composeMessage(
    messages.flatMap((message): MessagePart[] => [{ type: 'semicolon' }, ...partsOf(message)]).slice(1),
  );
}

/** Each text once, in the order of first occurrence. */
export function distinctMessages(messages: readonly Message[]): readonly Message[] {
  return [...new Map(messages.map((message) => [messageText(message), message])).values()];
}

/** A longer message ends in `…`, and keeps the parts that fit. */
export function cutMessage(message: Message, maxLength: number): Message {
  const text = messageText(message);
  if (text.length <= maxLength) return message;
  let length = 0;
  const kept = composeMessage(
    partsOf(message).filter((part) => (length += printPart(part).length) < maxLength),
  );
  return msg`${kept}${text.slice(kept.message.length, maxLength - 1)}…`;
}
