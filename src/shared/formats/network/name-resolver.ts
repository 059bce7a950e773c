/** Resolves the host names of backends: ExternalName Services in the control plane, XBackends and URLs in the workers. */
import { lookup, Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout } from 'node:timers/promises';

import { formatIp, parseIp } from './ip-range.js';

/** How often a name that is in use is looked up again. */
export const REFRESH_MS = 10_000;
/** Further addresses of one name are ignored. */
const MAX_ADDRESSES = 32;
const IPV6_WAIT_MS = 1000;
const NO_SUCH_RECORD: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA']);

/** The addresses of a name, IPv4 first, or none if it does not exist. Rejects if DNS gives no usable response. */
export type ResolveName = (name: string) => Promise<readonly string[]>;

export interface Resolution {
  readonly addresses: readonly string[];
  /** Why the lookup failed. The addresses are then those of the last lookup that succeeded. */
  readonly error?: unknown;
}

/** Remembers the addresses of each name, so that they stay in use while DNS fails. */
export class NameResolver {
  readonly #resolve: ResolveName;
  readonly #known = new Map<string, readonly string[]>();
  readonly #running = new Map<string, Promise<Resolution>>();

  constructor(resolve: ResolveName) {
    this.#resolve = resolve;
  }

  /** Never rejects. Concurrent calls for one name share a lookup. */
  resolve(name: string): Promise<Resolution> {
    const running = this.#running.get(name) ?? this.#lookUp(name).finally(() => this.#running.delete(name));
    this.#running.set(name, running);
    return running;
  }

  /** Drops the addresses of all other names. */
  retain(names: Pick<ReadonlySet<string>, 'has'>): void {
    for (const name of this.#known.keys()) if (!names.has(name)) this.#known.delete(name);
  }

  async #lookUp(name: string): Promise<Resolution> {
    try {
      const distinct = new Set((await this.#resolve(name)).map(canonicalAddress));
      const addresses = [...distinct].slice(0, MAX_ADDRESSES);
      this.#known.set(name, addresses);
      return { addresses };
    } catch (error) {
      return { addresses: this.#known.get(name) ?? [], error };
    }
  }
}

/** Queries DNS without the search path of the pod, which would turn `web.shop` into a Service of the cluster. */
export function dnsResolver(resolver = new Resolver({ timeout: 1000, tries: 2 })): ResolveName {
  return async (name) => {
    if (isIP(name) !== 0) return [name];
    const ipv6 = resolver.resolve6(name).catch(noneIfAbsent);
    // Some servers fail or ignore every AAAA query, which matters only if the name has no other addresses.
    const optional = Promise.race([ipv6.catch(() => []), setTimeout(IPV6_WAIT_MS, [], { ref: false })]);
    const ipv4 = await resolver.resolve4(name).catch(noneIfAbsent);
    return ipv4.length > 0 ? [...ipv4, ...(await optional)] : ipv6;
  };
}

/** Resolves like any program on the machine, with the hosts file and the search path. */
export const resolveBySystem: ResolveName = async (name) => {
  const found = await lookup(name, { all: true, order: 'ipv4first' }).catch(noneIfAbsent);
  return found.map(({ address }) => address);
};

/** One spelling for each address. A connection to `::ffff:a.b.c.d` goes to `a.b.c.d` (RFC 4291 section 2.5.5.2). */
export function canonicalAddress(address: string): string {
  const ip = address.includes(':') ? parseIp(address.split('%', 1)[0] ?? '') : undefined;
  if (!ip) return address;
  return formatIp(ip.value >> 32n === 0xffffn ? { version: 4, value: ip.value & 0xffff_ffffn } : ip);
}

function noneIfAbsent(error: unknown): never[] {
  if (error instanceof Error && 'code' in error && NO_SUCH_RECORD.has(error.code)) return [];
  throw error;
}
