export type JsonSchema = Readonly<Record<string, unknown>>;

export function closedObject(properties: Readonly<Record<string, JsonSchema>>): JsonSchema {
  return { additionalProperties: false, properties };
}

export function mapValues<T, R>(
  members: Readonly<Record<string, T>>,
  convert: (member: T) => R,
): Readonly<Record<string, R>> {
  return Object.fromEntries(Object.entries(members).map(([key, member]) => [key, convert(member)]));
}
