import { addCount } from '../../../shared/util/collections/collections.js';
import { Links } from '../../../shared/util/collections/links.js';
import { hostnameChain } from './hostname.js';

/** A multiset of hostnames that finds those below a wildcard without visiting the others. */
export class HostnameTree {
  readonly #counts = new Map<string, number>();
  /** By the closest wildcard, which need not be in the set itself. */
  readonly #children = new Links();

  add(hostname: string): void {
    addCount(this.#counts, hostname, 1);
    let child = hostname;
    for (const parent of hostnameChain(hostname).slice(1)) {
      this.#children.add(parent, child);
      child = parent;
    }
  }

  remove(hostname: string): void {
    addCount(this.#counts, hostname, -1);
    let child = hostname;
    for (const parent of hostnameChain(hostname).slice(1)) {
      if (this.#counts.has(child) || this.#children.has(child)) return;
      this.#children.remove(parent, child);
      child = parent;
    }
  }

  countOf(hostname: string): number {
    return this.#counts.get(hostname) ?? 0;
  }

  /** The hostnames that one of `outers` covers, each once. */
  within(outers: Iterable<string>): readonly string[] {
    const reached = new Set(outers);
    for (const hostname of reached) for (const child of this.#children.of(hostname)) reached.add(child);
    return [...reached].filter((hostname) => this.#counts.has(hostname));
  }
}
