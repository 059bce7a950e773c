const ALPHABET = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** The text form of `crypt(3)`: each group of up to three bytes, highest first, as base-64 digits, lowest first. */
export function crypt64(digest: Buffer, groups: readonly (readonly number[])[]): string {
  let text = '';
  for (const group of groups) {
    let bits = group.reduce((value, index) => value * 256 + (digest[index] ?? 0), 0);
    for (let digits = group.length + 1; digits > 0; digits--) {
      text += ALPHABET.charAt(bits % 64);
      bits = Math.floor(bits / 64);
    }
  }
  return text;
}

/** Repeats `bytes` to a total of `length` bytes. */
export function repeated(bytes: Buffer, length: number): Buffer {
  return Buffer.alloc(length, bytes);
}
