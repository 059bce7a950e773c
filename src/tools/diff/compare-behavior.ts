import { descriptionOf } from '../../controls/definitions.js';
import type { Behavior, Guard } from './behavior.js';
import type { Change, Comparison, FindingKind } from './finding.js';
import { changedValues, type Settings } from './settings.js';
import { compareOrders } from './compare-order.js';
import { compareSharing } from './compare-sharing.js';
import { keepsEntries } from './remaining-entries.js';

const NOT_FOUND = 'no route';
/** An ingress-nginx class has a rule for the unmatched paths of a host. Clients cannot tell it from a missing route. */
const RESPONDS_404 = [NOT_FOUND, 'status 404'];

/** How the treatment of one request changes. `undefined` stands for a request that matches nothing. */
export function compareBehavior(before: Behavior | undefined, after: Behavior | undefined): Comparison {
  const from = before?.target ?? NOT_FOUND;
  const to = after?.target ?? NOT_FOUND;
  const only = (kind: FindingKind, message: string): Comparison => ({
    changes: [{ kind, message }],
    doubts: [],
  });
  if (isServed(before) && isServed(after))
    return joined([
      compareGuards(before, after),
      compareOrders(before.orders, after.orders),
      compareServed(before, after),
      { changes: compareSharing(before.cached, after.cached), doubts: [] },
    ]);
  if (isServed(before)) return only('unreachable', `no longer served: ${from} → ${to}`);
  if (isServed(after)) return only('served', `now served by ${to}, ${describeGuards(after.guards)}`);
  const isAlike = from === to || [from, to].every((target) => RESPONDS_404.includes(target));
  return isAlike ? joined([]) : only('settings', `fails differently: ${from} → ${to}`);
}

function joined(parts: readonly Comparison[]): Comparison {
  return { changes: parts.flatMap(({ changes }) => changes), doubts: parts.flatMap(({ doubts }) => doubts) };
}

function isServed(
  behavior: Behavior | undefined,
): behavior is Behavior & { outcome: 'forwarded' | 'responded' } {
  return behavior !== undefined && behavior.outcome !== 'failed';
}

function describeGuards(guards: readonly Guard[]): string {
  return guards.length === 0 ? 'without access control' : `behind ${namesOf(guards)}`;
}

function compareGuards(before: Behavior, after: Behavior): Comparison {
  const removed = without(before.guards, after.guards, ({ digest }) => digest);
  const added = without(after.guards, before.guards, ({ digest }) => digest);
  const lost = without(removed, added, ({ name }) => name);
  const gained = without(added, removed, ({ name }) => name);
  const successors = added.filter((guard) => !gained.includes(guard));
  // A redirect or a direct response exposes no backend.
  const lossKind = after.outcome === 'forwarded' ? 'unprotected' : 'access';
  const changed = removed
    .filter((guard) => !lost.includes(guard))
    .flatMap((guard) =>
      successors
        .splice(
          successors.findIndex(({ name }) => name === guard.name),
          1,
        )
        .map((successor) => compareGuard(guard, successor, lossKind)),
    );
  const changes = [
    ...(lost.length > 0 ? [{ kind: lossKind, message: `loses ${namesOf(lost)}` } as const] : []),
    ...(gained.length > 0 ? [{ kind: 'protected', message: `gains ${namesOf(gained)}` } as const] : []),
  ];
  return joined([{ changes, doubts: [] }, ...changed]);
}

function compareGuard(before: Guard, after: Guard, lossKind: FindingKind): Comparison {
  const values = changedValues(before.settings, after.settings);
  const isWeaker =
    before.control && after.control && descriptionOf(before.control).weakens?.(before.control, after.control);
  const change: Change = { kind: 'access', message: `changes ${before.name}`, values };
  if (isWeaker === true)
    return { changes: [{ kind: lossKind, message: `widens ${before.name}`, values }], doubts: [] };
  const reason = `${before.name} changes, and may allow more than before`;
  return { changes: [change], doubts: isWeaker === false ? [] : [{ reason, concerns: [lossKind] }] };
}

/** Each of `others` cancels one guard that has the same property. */
function without(
  guards: readonly Guard[],
  others: readonly Guard[],
  property: (guard: Guard) => string,
): readonly Guard[] {
  const left = others.map(property);
  return guards.filter((guard) => {
    const index = left.indexOf(property(guard));
    if (index >= 0) left.splice(index, 1);
    return index < 0;
  });
}

function namesOf(guards: readonly Guard[]): string {
  return [...new Set(guards.map(({ name }) => name))].join(', ');
}

function compareServed(before: Behavior, after: Behavior): Comparison {
  const kind = (after.failingShare ?? 0) > (before.failingShare ?? 0) ? 'unreachable' : 'backend';
  const moved: readonly Change[] =
    before.target === after.target
      ? []
      : [{ kind, message: `moves from ${before.target} to ${after.target}` }];
  // Between a backend and a redirect every setting differs, which says nothing more.
  if (before.outcome !== after.outcome) return { changes: moved, doubts: [] };
  const redirected = [...after.destinations].flatMap(([name, destination]) =>
    changeOf(
      'backend',
      `${name} leads to other endpoints`,
      before.destinations.get(name) ?? destination,
      destination,
    ),
  );
  const settings = Object.keys({ ...before.groups, ...after.groups }).flatMap((name) =>
    changeOf('settings', `changes ${name}`, before.groups[name], after.groups[name]),
  );
  const unexplained = changeOf('settings', 'changes other settings', before.unexplained, after.unexplained);
  return {
    changes: [...moved, ...redirected, ...compareCaching(before, after), ...settings, ...unexplained],
    doubts: unexplained.length > 0 ? [{ reason: 'the effect of some changed settings is unknown' }] : [],
  };
}

export function changeOf(
  kind: FindingKind,
  message: string,
  before: Settings = new Map(),
  after: Settings = new Map(),
): readonly Change[] {
  const values = changedValues(before, after);
  return values.length === 0 ? [] : [{ kind, message, values }];
}

function compareCaching(before: Behavior, after: Behavior): readonly Change[] {
  const wasCached = before.cached.size > 0;
  const isCached = after.cached.size > 0;
  if (wasCached !== isCached)
    return [{ kind: 'caching', message: isCached ? 'is now cached' : 'is no longer cached' }];
  const changes = changeOf('caching', 'changes its cache policy', before.caching, after.caching);
  const kept = [...after.cached.keys()].filter((name) => before.cached.has(name));
  const isEmptied =
    isCached && (kept.length === 0 || !kept.every((name) => keepsEntries(before, after, name)));
  return isEmptied ? [...changes, { kind: 'caching', message: 'starts with an empty cache' }] : changes;
}
