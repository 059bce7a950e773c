/**
 * The order in which namespaces began to serve hostnames. The age of an object does not tell that, because an edit can
 * add a hostname to an old object. The leader stores this record in the cluster, so that all replicas agree.
 *
 * Each line is `RANK NAMESPACE HOSTNAME PLACES`, such as `7 shop shop.example.com 80,443`. Pool addresses are here too, as
 * `address GATEWAY ADDRESSES`, because a fault clears a Gateway's status and an Ingress class has none. Other lines are ignored.
 */

import { compareText, groupBy } from '../../../shared/util/collections/collections.js';
import { coversHostname, hostnameChain } from '../references/hostname.js';
import { isLeaving } from './precedence.js';

/** A namespace's use of a hostname. */
export interface HostUse {
  readonly namespace: string;
  readonly hostname: string;
  readonly port: number;
  /** `''` is the shared one. */
  readonly address: string;
  /** A use that never owns the hostname gives no precedence to one that does. */
  readonly isGuest?: boolean;
}

interface Entry extends Pick<HostUse, 'namespace' | 'hostname'> {
  readonly place: string;
  readonly rank: number;
}

/** What keeps the rank of a use that is not served. */
export interface Retention {
  /** Whether it also keeps it while another namespace serves the hostname, and so gets the hostname back. */
  readonly isSuspended: (namespace: string, hostname: string) => boolean;
  readonly isNamed: (namespace: string, hostname: string) => boolean;
}

/** After every recorded use. */
export const UNRECORDED = Number.MAX_SAFE_INTEGER;

/** A ConfigMap holds 1 MiB. */
export const MAX_RECORD_BYTES = 900_000;

const EVERY_HOST = '*';
const LINE = /^(\d{1,15}) (\S+) (\S+) (\S+)$/;
const ADDRESS_LINE = /^address (\S+) (\S+)$/;

export class HostRecord {
  static readonly EMPTY = new HostRecord('');

  readonly text: string;
  /** The namespaces whose objects are unknown, so that only this record tells which hostnames they have. */
  readonly unread: readonly string[];
  readonly poolAddresses: ReadonlyMap<string, readonly string[]>;
  readonly #entries = new Map<string, Entry>();

  constructor(text: string, unread: readonly string[] = []) {
    this.text = text;
    this.unread = unread;
    const poolAddresses = new Map<string, readonly string[]>();
    this.poolAddresses = poolAddresses;
    for (const line of text.split('\n')) {
      const [, gateway, addresses = ''] = ADDRESS_LINE.exec(line) ?? [];
      if (gateway !== undefined) poolAddresses.set(gateway, addresses.split(','));
      const [, rank, namespace = '', hostname = '', places = ''] = LINE.exec(line) ?? [];
      for (const place of rank === undefined ? [] : places.split(',')) {
        const entry = { rank: Number(rank), namespace, hostname, place };
        this.#entries.set(keyOf(entry), entry);
      }
    }
  }

  /** A lower rank takes precedence. An object that is being deleted has none, so that it loses every conflict. */
  rankOf(use: HostUse & { readonly createdAt: number }): number {
    if (this.#entries.size === 0 || isLeaving(use)) return UNRECORDED;
    return this.#entries.get(keyOf(toEntry(use, 0)))?.rank ?? UNRECORDED;
  }

  /** The unread namespace that has the hostname of an unrecorded use, or a wildcard above it. */
  unreadOwnerOf(use: HostUse & { readonly delegatedBelow: string }): string | undefined {
    if (this.unread.length === 0 || use.isGuest === true) return undefined;
    const has = (namespace: string, hostname: string): boolean =>
      this.#entries.has(keyOf(toEntry({ ...use, namespace, hostname }, 0)));
    if (has(use.namespace, use.hostname)) return undefined;
    const reserving = hostnameChain(use.hostname).filter(
      (one) =>
        one === use.hostname ||
        (one !== '' && (use.delegatedBelow === '' || !coversHostname(one, use.delegatedBelow))),
    );
    return this.unread.find((namespace) => reserving.some((hostname) => has(namespace, hostname)));
  }

  /**
   * The text of the next record. New uses rank after all recorded ones, and are left out if the record is full.
   */
  next(
    served: readonly HostUse[],
    { isSuspended, isNamed }: Retention,
    poolAddresses: ReadonlyMap<string, readonly string[]> = new Map(),
  ): string {
    let last = 0;
    for (const { rank } of this.#entries.values()) last = Math.max(last, rank);
    const entries = new Map(
      served.map((use) => toEntry(use, last + 1)).map((entry) => [keyOf(entry), entry]),
    );
    let taken: ReadonlySet<string> | undefined;
    const isKept = ({ namespace, hostname, place }: Entry): boolean => {
      taken ??= new Set([...entries.values()].map((one) => `${one.hostname} ${one.place}`));
      return (
        isSuspended(namespace, hostname) ||
        (isNamed(namespace, hostname) && !taken.has(`${hostname} ${place}`))
      );
    };
    for (const [key, entry] of this.#entries) if (entries.has(key) || isKept(entry)) entries.set(key, entry);
    const sorted = [...entries].sort(([a, x], [b, y]) => x.rank - y.rank || compareText(a, b));
    const lines = groupBy(
      sorted.map(([, entry]) => entry),
      ({ rank, namespace, hostname }) => `${rank} ${namespace} ${hostname}`,
    );
    const text = [
      ...[...poolAddresses].map(([gateway, addresses]) => `address ${gateway} ${addresses.join()}\n`).sort(),
      ...[...lines].map(([head, group]) => `${head} ${group.map(({ place }) => place).join()}\n`),
    ].join('');
    return text.slice(0, text.lastIndexOf('\n', MAX_RECORD_BYTES - 1) + 1);
  }
}

function toEntry({ namespace, hostname, port, address, isGuest = false }: HostUse, rank: number): Entry {
  const place = `${port}${address === '' ? '' : `@${address}`}${isGuest ? '+guest' : ''}`;
  return { rank, namespace, hostname: hostname === '' ? EVERY_HOST : hostname, place };
}

function keyOf({ namespace, hostname, place }: Entry): string {
  return `${namespace} ${hostname} ${place}`;
}
