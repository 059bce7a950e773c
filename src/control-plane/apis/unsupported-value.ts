/**
 * An enum value that this version does not know, from an API server with newer CRDs. The object is still
 * read. Only the part that holds the value is unsupported, and the graph reports that.
 */
export type UnsupportedValue = `${typeof MARK}${string}`;

const MARK = 'unsupported:';

export function unsupportedValue(value: string | number): UnsupportedValue {
  return `${MARK}${String(value)}`;
}

export function isUnsupported(value: unknown): value is UnsupportedValue {
  return typeof value === 'string' && value.startsWith(MARK);
}

/** The value as it was written. */
export function writtenValue(value: UnsupportedValue): string {
  return value.slice(MARK.length);
}
