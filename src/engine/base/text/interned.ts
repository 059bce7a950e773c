/**
 * V8 keeps one copy of each literal and property name. Two such strings are compared by their addresses, whereas other
 * strings have to be read, which is a CPU cache miss for each string of a rarely requested response.
 */

/** Longer strings are seldom equal. */
const LONGEST = 128;

/** Returns an equal string: V8's own copy, unless the text is long. */
export function interned(text: string): string {
  return text.length > LONGEST ? text : (Object.keys({ __proto__: null, [text]: 0 })[0] ?? text);
}
