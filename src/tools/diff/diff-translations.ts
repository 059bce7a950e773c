/**
 * Diff: what a change of manifests does to traffic.
 *
 * In: two translations. Out: findings, each with a request that shows it. Requests are routed with the engine's own tables.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { ObjectRef, ParentReference } from '../../control-plane/apis/object-ref.js';
import { ADDRESS_SCOPES, type AddressScope } from '../../control-plane/graph/addresses/address-scope.js';
import { type Reaches, wideningsOf } from '../../control-plane/graph/addresses/load-balancer-reach.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import type { StatusPlan } from '../../control-plane/planning/status-plan.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { compareConditions } from './compare-conditions.js';
import { compareSocket } from './compare-socket.js';
import { FindingSet } from './finding-set.js';
import type { Diff } from './finding.js';
import { Side } from './side.js';

const DESCRIPTIONS: Readonly<Record<AddressScope, string>> = {
  cluster: 'a cluster IP',
  private: 'an internal address',
  dedicated: 'an address of its own Gateway',
  shared: 'the address that all Gateways share',
};

/** One address of a route. */
interface Exposure {
  readonly scope: AddressScope;
  readonly reaches: Reaches | undefined;
  readonly parent: string;
}

/** Reports the routes that more clients can reach than before, because their Gateway or its address has changed. */
function compareAddresses(before: StatusPlan, after: StatusPlan, findings: FindingSet): void {
  const old = exposuresOf(before);
  for (const [subject, exposures] of exposuresOf(after)) {
    const [change] =
      exposures
        .map((now) => (old.get(subject) ?? []).map((was) => findWidening(was, now)))
        .find((changes) => !changes.includes(undefined)) ?? [];
    if (change !== undefined)
      findings.add({
        kind: 'unprotected',
        subject,
        paths: [],
        message: `moves to a wider address: ${change}`,
      });
  }
}

function describe({ scope, parent }: Exposure): string {
  return `${DESCRIPTIONS[scope]} (${parent})`;
}

function findWidening(was: Exposure, now: Exposure): string | undefined {
  if (ADDRESS_SCOPES.indexOf(now.scope) > ADDRESS_SCOPES.indexOf(was.scope))
    return `from ${describe(was)} to ${describe(now)}`;
  const [wider] = was.reaches && now.reaches ? wideningsOf(was.reaches, now.reaches) : [];
  return (
    wider &&
    `on ${wider.provider}, its load balancer changes from ${wider.from} to ${wider.to} (${now.parent})`
  );
}

function nameOf({ kind, namespace = '', name }: ObjectRef | ParentReference): string {
  return `${kind} ${namespace}/${name}`;
}

/** By route. */
function exposuresOf(plan: StatusPlan): ReadonlyMap<string, readonly Exposure[]> {
  const parents = new Map<string, Exposure>();
  for (const { object, status } of plan) {
    if (status.shape !== 'gateway' && status.shape !== 'listenerset') continue;
    const parent = nameOf(object);
    parents.set(parent, { parent, scope: status.scope ?? 'shared', reaches: status.reaches });
  }

  const exposures = new Map<string, readonly Exposure[]>();
  for (const { object, status } of plan) {
    if (status.shape !== 'route') continue;
    const accepted = status.parents.filter(
      ({ conditions }) => !conditions.some((one) => one.type === 'Accepted' && isBad(one)),
    );
    exposures.set(
      nameOf(object),
      accepted.flatMap(({ parentRef }) => parents.get(nameOf(parentRef)) ?? []),
    );
  }
  return exposures;
}

/** A translation with its input. The selectors of Services decide where requests will go. */
export type Version = Translation & { readonly cluster: ClusterSnapshot };

export function diffTranslations(before: Version, after: Version): Diff {
  const sides = [
    new Side(before.configuration, before.cluster.Service, before.cluster.ListenerSet),
    new Side(after.configuration, after.cluster.Service, after.cluster.ListenerSet),
  ] as const;
  const findings = new FindingSet();
  for (const name of new Set(sides.flatMap(({ sockets }) => [...sockets.keys()])))
    compareSocket(name, sides, findings);
  compareAddresses(before.statuses, after.statuses, findings);
  compareConditions(before.statuses, after.statuses, findings);
  return findings.toDiff();
}
