const FNV_BASIS = 0x811c9dc5;

/** FNV-1a, 32 bits. It is not secure. Session names and keys of upstreams depend on its values. */
export function fnv1a(text: string, seed = 0): number {
  let value = FNV_BASIS ^ seed;
  for (let index = 0; index < text.length; index++) {
    value = Math.imul(value ^ text.charCodeAt(index), 0x01000193);
  }
  return value >>> 0;
}

/** Returns `fnv1a(before + text)`, given `fnv1a(before)`. */
export function fnv1aAfter(hash: number, text: string): number {
  return fnv1a(text, hash ^ FNV_BASIS);
}

/** {@link fnv1a}, then mixed: every bit of the result depends on every character. */
export function hashText(text: string, seed = 0): number {
  return mix(fnv1a(text, seed));
}

/** Combines two 32-bit values into one that is as good as a hash of both. */
export function combine(a: number, b: number): number {
  return mix(a ^ Math.imul(b, 0x9e3779b1));
}

/** The finalizer of MurmurHash3. */
function mix(value: number): number {
  let h = value;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}
