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
