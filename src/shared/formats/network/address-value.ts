/**
 * A 128-bit address in four 32-bit parts. An IPv4 address uses only the last part. The object is reused for
 * each address.
 */
export class AddressValue {
  readonly parts = new Uint32Array(4);
  isIpv6 = false;

  /** Returns false if the text is not an address. The value is then invalid. */
  read(text: string): boolean {
    this.isIpv6 = text.includes(':');
    if (!this.isIpv6) return this.#readIpv4(text, 0, 3);
    const zone = text.indexOf('%');
    if (!this.#readIpv6(zone < 0 ? text : text.slice(0, zone))) return false;
    const [first, second, third] = this.parts;
    // RFC 4291 section 2.5.5.2: an IPv4-mapped IPv6 address.
    if (first === 0 && second === 0 && third === 0xffff) this.isIpv6 = false;
    return true;
  }

  #readIpv4(text: string, from: number, part: number): boolean {
    let value = 0;
    let octet = -1;
    let dots = 0;
    for (let at = from; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === DOT) {
        if (octet < 0) return false;
        value = value * 256 + octet;
        octet = -1;
        dots++;
      } else {
        if (code < ZERO || code > ZERO + 9) return false;
        octet = Math.max(octet, 0) * 10 + code - ZERO;
        if (octet > 255) return false;
      }
    }
    if (dots !== 3 || octet < 0) return false;
    this.parts[part] = value * 256 + octet;
    return true;
  }

  /** RFC 4291 section 2.2: groups of 16 bits, `::` once for those that are zero, and maybe an IPv4 address at the end. */
  #readIpv6(text: string): boolean {
    this.parts.fill(0);
    if (!text.includes('.')) return this.#readAllGroups(text, text.length, 8);
    const dotted = text.lastIndexOf(':') + 1;
    const end = text.charCodeAt(dotted - 2) === COLON ? dotted : dotted - 1;
    return this.#readAllGroups(text, end, 6) && this.#readIpv4(text, dotted, 3);
  }

  /** Reads `count` groups, including those that `::` stands for. */
  #readAllGroups(text: string, end: number, count: number): boolean {
    const gap = text.indexOf('::');
    if (gap < 0) return this.#readGroups(text, 0, end, 0) === count;
    const before = this.#readGroups(text, 0, gap, 0);
    const after = countGroups(text, gap + 2, end);
    return before >= 0 && before + after < count && this.#readGroups(text, gap + 2, end, count - after) >= 0;
  }

  /** Returns the number of groups, or -1 if the text contains anything else. */
  #readGroups(text: string, from: number, to: number, first: number): number {
    if (from >= to) return 0;
    let index = first;
    let group = 0;
    let digits = 0;
    for (let at = from; at <= to; at++) {
      const code = at === to ? COLON : text.charCodeAt(at);
      if (code === COLON) {
        if (digits === 0 || index > 7) return -1;
        const part = index >> 1;
        this.parts[part] = (index & 1) === 0 ? group << 16 : (this.parts[part] ?? 0) | group;
        index++;
        group = digits = 0;
      } else {
        const digit = hexDigit(code);
        if (digit < 0 || ++digits > 4) return -1;
        group = (group << 4) | digit;
      }
    }
    return index - first;
  }
}

function countGroups(text: string, from: number, to: number): number {
  if (from >= to) return 0;
  let count = 1;
  for (let at = from; at < to; at++) if (text.charCodeAt(at) === COLON) count++;
  return count;
}

function hexDigit(code: number): number {
  if (code >= ZERO && code <= ZERO + 9) return code - ZERO;
  const letter = (code | 0x20) - LOWER_A;
  return letter >= 0 && letter < 6 ? letter + 10 : -1;
}

const DOT = 0x2e;
const COLON = 0x3a;
const ZERO = 0x30;
const LOWER_A = 0x61;
