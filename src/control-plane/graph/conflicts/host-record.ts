/**
 * The order in which namespaces began to serve hostnames. The age of an object does not tell that, because an edit can
 * add a hostname to an old object. The leader stores this record in the cluster, so that all replicas agree.
 *
 * Each line is `RANK NAMESPACE HOSTNAME PLACES`, such as `7 shop shop.example.com 80,443`. A namespace's listeners and
 * routes have separate ranks. If it has a listener, lines that begin with `listener` and `route` hold them, and the plain
 * line repeats the lower one for release 0.5.0. That release drops those lines and `version 2` when it writes. Its plain
 * lines apply to both roles.
 *
 * Pool addresses are here too, as `address GATEWAY ADDRESSES`, because a fault clears a Gateway's status and an Ingress
 * class has none. Other lines are ignored.
 */

import { compareText, groupBy } from '../../../shared/util/collections/collections.js';
import { coversHostname, hostnameChain, printHostname } from '../references/hostname.js';
import { isLeaving } from './precedence.js';

/** A listener reserves a hostname for its Gateway, and routes serve it. All that an Ingress implies counts as a route. */
export type HostRole = 'listener' | 'route';

/** A namespace's use of a hostname. */
export interface HostUse {
  readonly namespace: string;
  readonly role: HostRole;
  readonly hostname: string;
  readonly port: number;
  /** `''` is the shared one. */
  readonly address: string;
  /** A use that never owns the hostname gives no precedence to one that does. */
  readonly isGuest?: boolean;
}

export interface RankedUse extends HostUse {
  readonly rank: number;
}

/** After every recorded use. */
export const UNRECORDED = Number.MAX_SAFE_INTEGER;

/** A ConfigMap holds 1 MiB. */
export const MAX_RECORD_BYTES = 900_000;

const ROLES: readonly HostRole[] = ['listener', 'route'];
const VERSION_LINE = 'version 2';
const LINE = /^(\d{1,15}) (\S+) (\S+) (\S+)$/;
const PLACE = /^(\d+)(?:@([^+]+))?(\+guest)?$/;
const ADDRESS_LINE = /^address (\S+) (\S+)$/;

export class HostRecord {
  static readonly EMPTY = new HostRecord('');

  readonly text: string;
  /** The namespaces whose objects are unknown, so that only this record tells which hostnames they have. */
  readonly unread: readonly string[];
  readonly poolAddresses: ReadonlyMap<string, readonly string[]>;
  /** By {@link keyOfUse}. */
  readonly uses: ReadonlyMap<string, RankedUse>;

  constructor(text: string, unread: readonly string[] = []) {
    this.text = text;
    this.unread = unread;
    const lines = text.split('\n');
    this.uses = parseUses(lines);
    this.poolAddresses = new Map(
      lines.flatMap((line) => {
        const [, gateway, addresses = ''] = ADDRESS_LINE.exec(line) ?? [];
        return gateway === undefined ? [] : [[gateway, addresses.split(',')] as const];
      }),
    );
  }

  /** A lower rank takes precedence. An object that is being deleted has none, so that it loses every conflict. */
  rankOf(use: HostUse & { readonly createdAt: number }): number {
    if (this.uses.size === 0 || isLeaving(use)) return UNRECORDED;
    return this.uses.get(keyOfUse(use))?.rank ?? UNRECORDED;
  }

  /** The unread namespace that has the hostname of an unrecorded use, or a wildcard above it. */
  unreadOwnerOf(use: HostUse & { readonly delegatedBelow: string }): string | undefined {
    if (this.unread.length === 0 || use.isGuest === true || this.uses.has(keyOfUse(use))) return undefined;
    const has = (namespace: string, hostname: string): boolean =>
      ROLES.some((role) => this.uses.has(keyOfUse({ ...use, namespace, hostname, role })));
    const reserving = hostnameChain(use.hostname).filter(
      (one) =>
        one === use.hostname ||
        (one !== '' && (use.delegatedBelow === '' || !coversHostname(one, use.delegatedBelow))),
    );
    return this.unread.find((namespace) => reserving.some((hostname) => has(namespace, hostname)));
  }
}

export function keyOfUse(use: HostUse, role = use.role): string {
  return `${use.namespace} ${use.hostname} ${placeOf(use)} ${role}`;
}

export function placeOf({ port, address, isGuest = false }: HostUse): string {
  return `${port}${address === '' ? '' : `@${address}`}${isGuest ? '+guest' : ''}`;
}

/** The highest ranks are left out if the record is full. */
export function printHostRecord(
  uses: readonly RankedUse[],
  poolAddresses: ReadonlyMap<string, readonly string[]>,
): string {
  const ranks = new Map(uses.map((use) => [keyOfUse(use), use.rank]));
  const cells = uses.flatMap((use) => {
    const { rank, role, namespace, hostname } = use;
    const [listener, route = UNRECORDED] = ROLES.map((one) => ranks.get(keyOfUse(use, one)));
    const plain = { rank, head: `${rank} ${namespace} ${printHostname(hostname)}`, place: placeOf(use) };
    if (listener === undefined) return [{ ...plain, isPlain: true }];
    const ofRole = { ...plain, head: `${role} ${plain.head}`, isPlain: false };
    const isLower = role === (listener <= route ? 'listener' : 'route');
    return isLower ? [ofRole, { ...plain, isPlain: true }] : [ofRole];
  });
  // A plain line follows the line of its role, so that a full record never ends between them with the wrong meaning.
  cells.sort(
    (a, b) =>
      a.rank - b.rank ||
      Number(a.isPlain) - Number(b.isPlain) ||
      compareText(a.head, b.head) ||
      compareText(a.place, b.place),
  );
  const text = [
    ...(uses.length > 0 ? [`${VERSION_LINE}\n`] : []),
    ...[...poolAddresses].map(([gateway, addresses]) => `address ${gateway} ${addresses.join()}\n`).sort(),
    ...[...groupBy(cells, ({ head }) => head)].map(
      ([head, group]) => `${head} ${group.map(({ place }) => place).join()}\n`,
    ),
  ].join('');
  return text.slice(0, text.lastIndexOf('\n', MAX_RECORD_BYTES - 1) + 1);
}

function parseUses(lines: readonly string[]): ReadonlyMap<string, RankedUse> {
  const uses = new Map<string, RankedUse>();
  const plain: RankedUse[] = [];
  for (const line of lines) {
    const role = ROLES.find((one) => line.startsWith(`${one} `));
    if (role === undefined) for (const use of parseLine(line, 'route')) plain.push(use);
    else for (const use of parseLine(line.slice(role.length + 1), role)) uses.set(keyOfUse(use), use);
  }
  const implied: readonly HostRole[] = lines.includes(VERSION_LINE) ? ['route'] : ROLES;
  for (const use of plain.filter((one) => !ROLES.some((role) => uses.has(keyOfUse(one, role)))))
    for (const role of implied) uses.set(keyOfUse(use, role), { ...use, role });
  return uses;
}

function parseLine(line: string, role: HostRole): readonly RankedUse[] {
  const [, rank, namespace = '', name = '', places = ''] = LINE.exec(line) ?? [];
  const hostname = name === '*' ? '' : name;
  return places.split(',').flatMap((place) => {
    const [, port, address = '', guest] = PLACE.exec(place) ?? [];
    if (port === undefined) return [];
    const isGuest = guest !== undefined;
    return [{ rank: Number(rank), role, namespace, hostname, port: Number(port), address, isGuest }];
  });
}
