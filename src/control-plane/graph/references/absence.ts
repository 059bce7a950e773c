/**
 * Messages about objects that a reference needs and does not find. Whether that is a fault depends on the reader: files
 * may be partial, and a watch may be stale. A condition has only its message, so the wording and its reading stay together here.
 */

/** Says that an object is missing; `where` names the field when nothing before it does. */
export function describeAbsent(kind: string, key: string, where = ''): string {
  return `${kind} ${key}${where} does not exist`;
}

export interface AbsentObject {
  readonly kind: string;
  /** `namespace/name`, or `name`. */
  readonly key: string;
  /** What precedes it in the message, with the field. */
  readonly context: string;
}

/** The object that a message of {@link describeAbsent} is about; undefined for any other message. */
export function absentObjectOf(message: string): AbsentObject | undefined {
  const match = /\b(\w+) (\S+)(?: in \S+)? does not exist$/.exec(message);
  const [, kind = '', key = ''] = match ?? [];
  return match ? { kind, key, context: message.slice(0, match.index) } : undefined;
}

/** Like {@link absentObjectOf}, for the Events of Ingresses, which go on after the absence. */
export function absentObjectIn(message: string): AbsentObject | undefined {
  const [, context = '', kind = '', key] =
    /^(.*?)\b(\w+) ([\w.-]+\/[\w.-]+)(?:, which| in \S+|:)? does not exist/.exec(message) ?? [];
  return key === undefined ? undefined : { kind, key, context };
}

export function describeAbsentGrant(namespace: string, kind: string, key: string): string {
  return `no ReferenceGrant in namespace ${namespace} permits ${kind} ${key}`;
}

/** The namespace that a message of {@link describeAbsentGrant} is about, and what precedes it. */
export function absentGrantOf(
  message: string,
): { readonly namespace: string; readonly context: string } | undefined {
  const [, context = '', namespace] = /^(.*)no ReferenceGrant in namespace (\S+)/i.exec(message) ?? [];
  return namespace === undefined ? undefined : { namespace, context };
}
