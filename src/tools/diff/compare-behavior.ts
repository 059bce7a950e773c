import type { Behavior, Guard } from './behavior.js';
import type { Change } from './finding.js';

const NOT_FOUND = 'no route';

/** How the treatment of one request changes. `undefined` stands for a request that matches nothing. */
export function compareBehavior(
  before: Behavior | undefined,
  after: Behavior | undefined,
): readonly Change[] {
  const [from, to] = [before?.target ?? NOT_FOUND, after?.target ?? NOT_FOUND];
  if (isServed(before) && isServed(after))
    return [...compareGuards(before, after), ...compareServed(before, after)];
  if (isServed(before)) return [{ kind: 'unreachable', message: `no longer served: ${from} → ${to}` }];
  if (isServed(after))
    return [{ kind: 'served', message: `now served by ${to}, ${describeGuards(after.guards)}` }];
  return from === to ? [] : [{ kind: 'settings', message: `fails differently: ${from} → ${to}` }];
}

function isServed(
  behavior: Behavior | undefined,
): behavior is Behavior & { outcome: 'forwarded' | 'responded' } {
  return behavior !== undefined && behavior.outcome !== 'failed';
}

function describeGuards(guards: readonly Guard[]): string {
  return guards.length === 0 ? 'without access control' : `behind ${namesOf(guards)}`;
}

function compareGuards(before: Behavior, after: Behavior): readonly Change[] {
  const removed = without(before.guards, after.guards, ({ digest }) => digest);
  const added = without(after.guards, before.guards, ({ digest }) => digest);
  const lost = without(removed, added, ({ name }) => name);
  const gained = without(added, removed, ({ name }) => name);
  const changed = removed.filter((guard) => !lost.includes(guard));
  // A redirect or a direct response exposes no backend.
  const lossKind = after.outcome === 'forwarded' ? 'unprotected' : 'access';
  return [
    ...(lost.length > 0 ? [{ kind: lossKind, message: `loses ${namesOf(lost)}` } as const] : []),
    ...(changed.length > 0 ? [{ kind: 'access', message: `changes ${namesOf(changed)}` } as const] : []),
    ...(gained.length > 0 ? [{ kind: 'protected', message: `gains ${namesOf(gained)}` } as const] : []),
  ];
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

function compareServed(before: Behavior, after: Behavior): readonly Change[] {
  const moved: readonly Change[] =
    before.target === after.target
      ? []
      : [{ kind: 'backend', message: `moves from ${before.target} to ${after.target}` }];
  // Between a backend and a redirect every setting differs, which says nothing more.
  if (before.outcome !== after.outcome) return moved;
  const settings = Object.keys(after.settings).filter(
    (name) => before.settings[name] !== after.settings[name],
  );
  return [
    ...moved,
    ...compareCaching(before, after),
    ...(settings.length > 0
      ? [{ kind: 'settings', message: `changes ${settings.join(', ')}` } as const]
      : []),
  ];
}

function compareCaching(before: Behavior, after: Behavior): readonly Change[] {
  if (before.caching === after.caching) return [];
  if (before.isCached === after.isCached) return [{ kind: 'caching', message: 'changes its cache policy' }];
  return [{ kind: 'caching', message: after.isCached ? 'is now cached' : 'is no longer cached' }];
}
