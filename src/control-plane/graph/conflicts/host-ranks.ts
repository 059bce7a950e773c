/**
 * Decides the ranks of the next record of hostnames. A *use* is one namespace serving one hostname on one port, and the use
 * with the lower rank wins a conflict. Ranks store the order that is in force, so no later edit of an object changes it:
 * - Recorded uses keep their order, and new ones follow by age.
 * - Two namespaces never share a rank, because age would decide between them again.
 * - A use whose route is no longer attached keeps its rank only until another namespace serves a hostname that it would take back.
 */

import { appendTo, compareText } from '../../../shared/util/collections/collections.js';
import { hostnameChain } from '../references/hostname.js';
import type { Aged } from './aged.js';
import { HTTP_PORT, HTTPS_PORT } from './challenge-routes.js';
import type { HostClaim } from './host-owner.js';
import { hostAt, type HostRecord, type HostUse, keyOfUse, type RankedUse } from './host-record.js';
import { compareAge } from './precedence.js';

export type ServedUse = HostUse & Aged & Pick<HostClaim, 'needsTrust'>;

/** By the key of the listener or route that has them. */
export type ServedUses = ReadonlyMap<string, readonly ServedUse[]>;

/** What is known about a recorded use that is not served. */
export interface IdleUse {
  /** Only a fault keeps the use from being served, so it gets its hostname back afterwards. False if its route is not attached. */
  readonly isSuspended: boolean;
  /** The creation time of its oldest object. Absent if its namespace cannot be read. */
  readonly createdAt?: number | undefined;
}

type Candidate = RankedUse & ServedUse;

/** @param idleOf returns undefined for a use that no object has any more */
export function rankHostUses(
  record: HostRecord,
  served: readonly ServedUse[],
  idleOf: (use: HostUse) => IdleUse | undefined,
): readonly RankedUse[] {
  const { claims, active } = toCandidates(record, served);
  let displaceable: ReadonlyMap<string, readonly RankedUse[]> | undefined;
  const keep = (use: RankedUse | undefined): Candidate | undefined => {
    const idle = use && idleOf(use);
    if (!idle) return undefined;
    if (!idle.isSuspended && wouldDisplace(use, (displaceable ??= indexByCoveringHost(claims))))
      return undefined;
    return { ...use, createdAt: idle.createdAt ?? assumedAgeOf(use), id: keyOfUse(use) };
  };
  const kept = [...record.uses].flatMap(([key, use]) => {
    if (active.has(key)) return [];
    // A namespace's listener and routes share a rank until both are recorded. If the recorded one goes, the other takes the rank.
    const heir = { ...use, role: otherRoleOf(use) };
    const isRanked = active.has(keyOfUse(heir)) || record.uses.has(keyOfUse(heir));
    return keep(record.find(use)) ?? (isRanked ? undefined : keep(record.find(heir))) ?? [];
  });
  return withDistinctRanks([...active.values(), ...kept]);
}

/** What {@link rankHostUses} gives to uses that the record has in neither role, if nothing else has changed. */
export function rankNewUses(record: HostRecord, added: readonly ServedUse[]): readonly RankedUse[] {
  return withDistinctRanks([...toCandidates(record, added).active.values()]);
}

/** `active` has the oldest claim of each use. */
function toCandidates(
  record: HostRecord,
  served: readonly ServedUse[],
): { readonly claims: readonly Candidate[]; readonly active: ReadonlyMap<string, Candidate> } {
  const { last } = record;
  const active = new Map<string, Candidate>();
  const claims = served.map((use) => {
    const {
      namespace,
      role,
      hostname,
      port,
      address,
      isGuest = false,
      needsTrust = false,
      createdAt,
      id,
    } = use;
    const key = keyOfUse(use);
    const recorded = record.find(use);
    const batch = (recorded ?? record.uses.get(keyOfUse(use, otherRoleOf(use))))?.batch ?? last.batch + 1;
    const rank = recorded?.rank ?? last.rank + 1;
    const claim = {
      namespace,
      role,
      hostname,
      port,
      address,
      isGuest,
      needsTrust,
      createdAt,
      id,
      rank,
      batch,
    };
    const known = active.get(key);
    if (!known || compareAge(claim, known) < 0) active.set(key, claim);
    return claim;
  });
  return { claims, active };
}

function otherRoleOf({ role }: HostUse): HostUse['role'] {
  return role === 'route' ? 'listener' : 'route';
}

/** Indexes each served hostname under itself and the wildcards that cover it, since an older claim of those would displace it. */
function indexByCoveringHost(served: readonly Candidate[]): ReadonlyMap<string, readonly RankedUse[]> {
  const index = new Map<string, RankedUse[]>();
  for (const use of served) {
    const hostnames = hostnameChain(use.hostname).filter((one) => one !== '' || one === use.hostname);
    const ports = use.needsTrust === true ? [HTTP_PORT, HTTPS_PORT] : [use.port];
    for (const key of ports.flatMap((port) =>
      hostnames.map((hostname) => hostAt({ ...use, hostname, port })),
    ))
      appendTo(index, key, use);
  }
  return index;
}

function wouldDisplace(use: RankedUse, displaceable: ReadonlyMap<string, readonly RankedUse[]>): boolean {
  const others = displaceable.get(hostAt(use)) ?? [];
  return others.some(({ namespace, rank }) => namespace !== use.namespace && rank >= use.rank);
}

/**
 * A stand-in for an unknown creation time. Uses with the same rank were served side by side, and an older wildcard would
 * now block the names below it. So wildcards count as newest, and broader ones as newer than narrower ones.
 */
function assumedAgeOf({ hostname }: HostUse): number {
  return hostname.startsWith('*.') ? Number.MAX_SAFE_INTEGER - hostname.length : 0;
}

/** Changes as few ranks as possible, because each replica settles the claims of a changed rank again. */
function withDistinctRanks(uses: readonly Candidate[]): readonly RankedUse[] {
  const sorted = uses.toSorted(
    (a, b) => a.rank - b.rank || compareAge(a, b) || compareText(keyOfUse(a), keyOfUse(b)),
  );
  let rank = 0;
  return sorted.map((use, index) => {
    const before = sorted[index - 1];
    if (before?.rank !== use.rank || before.namespace !== use.namespace) rank = Math.max(rank + 1, use.rank);
    return { ...use, rank };
  });
}
