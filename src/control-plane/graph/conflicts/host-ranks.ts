/**
 * Decides the ranks of the next record of hostnames. They store the order that is in force, so no later edit changes it:
 * - Recorded uses keep their order, and new ones follow by age.
 * - Two namespaces never share a rank, because age would decide between them again.
 * - A detached use loses its rank once its return would take a hostname from another namespace.
 */

import { compareText } from '../../../shared/util/collections/collections.js';
import { hostnameChain } from '../references/hostname.js';
import type { Aged } from './aged.js';
import { HTTP_PORT, HTTPS_PORT } from './challenge-routes.js';
import type { HostClaim } from './host-owner.js';
import { hostAt, type HostRecord, type HostUse, keyOfUse, type RankedUse } from './host-record.js';
import { compareAge } from './precedence.js';

export type ServedUse = HostUse & Aged & Pick<HostClaim, 'needsTrust'>;

/** What is known about a recorded use that is not served. */
export interface IdleUse {
  /** Only a fault keeps it from being served, so it gets the hostname back. Otherwise it is detached. */
  readonly isSuspended: boolean;
  /** Of its oldest object. Absent if its namespace cannot be read. */
  readonly createdAt?: number | undefined;
}

type Candidate = RankedUse & ServedUse;

/** @param idleOf returns undefined for a use that no object has any more */
export function rankHostUses(
  record: HostRecord,
  served: readonly ServedUse[],
  idleOf: (use: HostUse) => IdleUse | undefined,
): readonly RankedUse[] {
  let [lastRank, lastBatch] = [0, 0];
  for (const { rank, batch } of record.uses.values())
    [lastRank, lastBatch] = [Math.max(lastRank, rank), Math.max(lastBatch, batch)];
  const active = new Map<string, Candidate>();
  const claims = served.map((use) => {
    const key = keyOfUse(use);
    const recorded = record.find(use);
    const batch = (recorded ?? record.uses.get(keyOfUse(otherRoleOf(use))))?.batch ?? lastBatch + 1;
    const claim = { ...use, rank: recorded?.rank ?? lastRank + 1, batch };
    const known = active.get(key);
    if (!known || compareAge(claim, known) < 0) active.set(key, claim);
    return claim;
  });
  let exposed: ReadonlyMap<string, readonly RankedUse[]> | undefined;
  const keep = (use: RankedUse | undefined): Candidate | undefined => {
    const idle = use && idleOf(use);
    if (!idle) return undefined;
    if (!idle.isSuspended && wouldDisplace(use, (exposed ??= byPrevailingUse(claims)))) return undefined;
    return { ...use, createdAt: idle.createdAt ?? assumedAgeOf(use), id: keyOfUse(use) };
  };
  const kept = [...record.uses].flatMap(([key, use]) => {
    if (active.has(key)) return [];
    // A rank that ends passes to the other role, if that has only inherited it so far.
    const heir = otherRoleOf(use);
    const isRanked = active.has(keyOfUse(heir)) || record.uses.has(keyOfUse(heir));
    return keep(record.find(use)) ?? (isRanked ? undefined : keep(record.find(heir))) ?? [];
  });
  return withDistinctRanks([...active.values(), ...kept]);
}

function otherRoleOf(use: HostUse): HostUse {
  return { ...use, role: use.role === 'route' ? 'listener' : 'route' };
}

/** Indexes each served hostname under itself and the wildcards that cover it, since an older claim of those would displace it. */
function byPrevailingUse(served: readonly Candidate[]): ReadonlyMap<string, readonly RankedUse[]> {
  const index = new Map<string, RankedUse[]>();
  for (const use of served) {
    const hostnames = hostnameChain(use.hostname).filter((one) => one !== '' || one === use.hostname);
    const ports = use.needsTrust === true ? [HTTP_PORT, HTTPS_PORT] : [use.port];
    for (const key of ports.flatMap((port) =>
      hostnames.map((hostname) => hostAt({ ...use, hostname, port })),
    )) {
      const known = index.get(key);
      if (known) known.push(use);
      else index.set(key, [use]);
    }
  }
  return index;
}

function wouldDisplace(use: RankedUse, exposed: ReadonlyMap<string, readonly RankedUse[]>): boolean {
  const others = exposed.get(hostAt(use)) ?? [];
  return others.some(({ namespace, rank }) => namespace !== use.namespace && rank >= use.rank);
}

/** Uses of one rank were served together. They still can be if wildcards come last, and broader ones after narrower. */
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
