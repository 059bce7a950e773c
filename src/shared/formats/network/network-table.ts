import { AddressValue } from './address-value.js';

/** A network and the verdict for its addresses. */
export interface NetworkRow {
  /** An address or a CIDR. */
  readonly network: string;
  /** 1, 2 or 3. If a network is listed several times, the greatest verdict is treated as the inner one. */
  readonly verdict: number;
}

/** Whether a network's verdict overrides that of a larger network that contains it. */
export type Precedence = (inner: number, outer: number) => boolean;

/** The smallest network decides. */
export const LONGEST: Precedence = () => true;

/**
 * Looks up the verdict for an address. The networks are flattened once into disjoint intervals, so a search among
 * 100,000 takes 17 comparisons.
 */
export class NetworkTable {
  readonly #ipv4: Intervals;
  readonly #ipv6: Intervals;
  readonly #address = new AddressValue();

  /** An invalid network matches nothing. */
  constructor(rows: readonly NetworkRow[], precedence: Precedence = LONGEST) {
    const ipv4 = new Networks(1, rows.length);
    const ipv6 = new Networks(4, rows.length);
    for (const { network, verdict } of rows) {
      const slash = network.indexOf('/');
      const value = this.#address;
      if (!value.read(slash < 0 ? network : network.slice(0, slash))) continue;
      const width = value.isIpv6 ? 128 : 32;
      // The prefix of an IPv4-mapped network counts the 96 bits before the IPv4 address.
      const skipped = !value.isIpv6 && network.includes(':') ? 96 : 0;
      const length = slash < 0 ? width : Number(network.slice(slash + 1)) - skipped;
      if (!(length >= 0 && length <= width)) continue;
      if (value.isIpv6) ipv6.add(value.parts, 0, length, verdict);
      else ipv4.add(value.parts, 3, length, verdict);
    }
    this.#ipv4 = layOut(ipv4, precedence);
    this.#ipv6 = layOut(ipv6, precedence);
  }

  /** Returns 0 for an address in no network, and -1 if the text is not an address. */
  find(address: string): number {
    const value = this.#address;
    if (!value.read(address)) return -1;
    return value.isIpv6 ? findWide(this.#ipv6, value.parts) : findNarrow(this.#ipv4, value.parts[3] ?? 0);
  }
}

/** The start of each interval, in one or four parts, and the verdict that applies up to the next one. */
interface Intervals {
  readonly starts: Uint32Array;
  readonly verdicts: Uint8Array;
}

function findNarrow({ starts, verdicts }: Intervals, value: number): number {
  let low = 0;
  let high = verdicts.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((starts[middle] ?? 0) <= value) low = middle + 1;
    else high = middle;
  }
  return low === 0 ? 0 : (verdicts[low - 1] ?? 0);
}

function findWide({ starts, verdicts }: Intervals, value: Uint32Array): number {
  let low = 0;
  let high = verdicts.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareWide(starts, middle * 4, value, 0) <= 0) low = middle + 1;
    else high = middle;
  }
  return low === 0 ? 0 : (verdicts[low - 1] ?? 0);
}

/** Compares the addresses at two indexes. */
type Comparison = (a: Uint32Array, atA: number, b: Uint32Array, atB: number) => number;

const compareWide: Comparison = (a, atA, b, atB) => {
  for (let part = 0; part < 4; part++) {
    const difference = (a[atA + part] ?? 0) - (b[atB + part] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
};

const compareNarrow: Comparison = (a, atA, b, atB) => (a[atA] ?? 0) - (b[atB] ?? 0);

function comparisonOf(width: number): Comparison {
  return width === 1 ? compareNarrow : compareWide;
}

/** Networks of one family, without an object for each: lists are long. */
class Networks {
  readonly width: number;
  readonly firsts: Uint32Array;
  readonly lasts: Uint32Array;
  readonly #lengths: Uint8Array;
  readonly verdicts: Uint8Array;
  count = 0;

  constructor(width: number, most: number) {
    this.width = width;
    this.firsts = new Uint32Array(most * width);
    this.lasts = new Uint32Array(most * width);
    this.#lengths = new Uint8Array(most);
    this.verdicts = new Uint8Array(most);
  }

  add(parts: Uint32Array, from: number, length: number, verdict: number): void {
    const at = this.count * this.width;
    for (let part = 0; part < this.width; part++) {
      const kept = Math.min(Math.max(length - part * 32, 0), 32);
      const mask = kept === 0 ? 0 : ~0 << (32 - kept);
      const value = parts[from + part] ?? 0;
      this.firsts[at + part] = value & mask;
      this.lasts[at + part] = value | ~mask;
    }
    this.#lengths[this.count] = length;
    this.verdicts[this.count] = verdict;
    this.count++;
  }

  /** Positions by first address, larger networks before those within them. */
  sorted(): Uint32Array {
    const { width, firsts, verdicts } = this;
    const lengths = this.#lengths;
    const compare = comparisonOf(width);
    const rank = (at: number): number => (lengths[at] ?? 0) * 4 + (verdicts[at] ?? 0);
    return Uint32Array.from({ length: this.count }, (_, at) => at).sort(
      (a, b) => compare(firsts, a * width, firsts, b * width) || rank(a) - rank(b),
    );
  }
}

/** CIDRs are either disjoint or nested, and never overlap partly. */
function layOut(networks: Networks, precedence: Precedence): Intervals {
  const { width, firsts, lasts, verdicts } = networks;
  const compare = comparisonOf(width);
  const list = new IntervalList(width, networks.count * 2);
  /** The networks that enclose the next one, and the verdict of each. */
  const around: number[] = [];
  const holding = [0];
  const leave = (): void => {
    const left = around.pop() ?? 0;
    holding.pop();
    list.beginBehind(lasts, left * width, holding.at(-1) ?? 0);
  };
  for (const at of networks.sorted()) {
    while (around.length > 0 && compare(lasts, (around.at(-1) ?? 0) * width, firsts, at * width) < 0) leave();
    const outer = holding.at(-1) ?? 0;
    const own = verdicts[at] ?? 0;
    const verdict = outer === 0 || precedence(own, outer) ? own : outer;
    list.begin(firsts, at * width, verdict);
    around.push(at);
    holding.push(verdict);
  }
  while (around.length > 0) leave();
  return list.finish();
}

class IntervalList {
  readonly #width: number;
  readonly #starts: Uint32Array;
  readonly #verdicts: Uint8Array;
  readonly #next: Uint32Array;
  readonly #compare: Comparison;
  #length = 0;

  constructor(width: number, most: number) {
    this.#width = width;
    this.#starts = new Uint32Array(most * width);
    this.#verdicts = new Uint8Array(most);
    this.#next = new Uint32Array(width);
    this.#compare = comparisonOf(width);
  }

  /** Starts a new verdict at an address. An interval that already began there was empty. */
  begin(addresses: Uint32Array, at: number, verdict: number): void {
    const width = this.#width;
    const last = this.#length - 1;
    if (last >= 0 && this.#compare(this.#starts, last * width, addresses, at) === 0) this.#length = last;
    if (this.#length > 0 && this.#verdicts[this.#length - 1] === verdict) return;
    for (let part = 0; part < width; part++)
      this.#starts[this.#length * width + part] = addresses[at + part] ?? 0;
    this.#verdicts[this.#length] = verdict;
    this.#length++;
  }

  /** Starts a new verdict after this address. Nothing follows the highest address. */
  beginBehind(addresses: Uint32Array, at: number, verdict: number): void {
    const next = this.#next;
    let carry = 1;
    for (let part = this.#width - 1; part >= 0; part--) {
      const value = addresses[at + part] ?? 0;
      next[part] = value + carry;
      carry = carry === 1 && value === 0xffffffff ? 1 : 0;
    }
    if (carry === 0) this.begin(next, 0, verdict);
  }

  finish(): Intervals {
    return {
      starts: this.#starts.slice(0, this.#length * this.#width),
      verdicts: this.#verdicts.slice(0, this.#length),
    };
  }
}
