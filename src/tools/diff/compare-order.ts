import type { Comparison } from './finding.js';

/** A step of a rule that checks or changes requests. */
export interface OrderedStep {
  readonly name: string;
  readonly digest: string;
  readonly protects: boolean;
  readonly isReadOnly: boolean;
  /** How a TricksterFilter is attached, if that matters to ExternalAuth. */
  readonly listing?: string;
  readonly hasPhase?: boolean;
}

type Order = readonly OrderedStep[];

/** Reports guards that have changed places with another step. Order matters unless both steps only read the request. */
export function compareOrders(before: readonly Order[], after: readonly Order[]): Comparison {
  const known = new Set(before.map(digestOfOrder));
  const changed = after.filter((order) => !known.has(digestOfOrder(order)));
  const swaps = new Set(changed.flatMap((order) => before.flatMap((old) => swapsOf(old, order))));
  const reason = 'steps run in another order, so a guard may see another request';
  return {
    changes: [...swaps].map((message) => ({ kind: 'access', message })),
    doubts: swaps.size === 0 ? [] : [{ reason, concerns: ['unprotected'] }],
  };
}

function digestOfOrder(order: Order): string {
  return order.map(({ digest }) => digest).join();
}

function swapsOf(before: Order, after: Order): readonly string[] {
  const unmatched = new Set(before.keys());
  const take = (step: OrderedStep, property: 'digest' | 'name'): number | undefined => {
    const position = [...unmatched].find((index) => before[index]?.[property] === step[property]);
    if (position !== undefined) unmatched.delete(position);
    return position;
  };
  // A step whose settings have changed too is recognized by its name.
  const unchanged = after.map((step) => take(step, 'digest'));
  const kept = after.flatMap((step, index) => {
    const former = unchanged[index] ?? take(step, 'name');
    return former === undefined ? [] : [{ ...step, former }];
  });
  const relisted = kept
    .filter(({ former, listing }) => before[former]?.listing !== listing)
    .map(({ name, former, listing = '' }) =>
      listing === '' ? lostListing(name, before[former]) : `now has ${name} ${listing}`,
    );
  const swapped = kept.flatMap((first, index) =>
    kept
      .slice(index + 1)
      .filter((second) => second.former < first.former && interact(first, second))
      .map((second) => `now runs ${first.name} before ${second.name}`),
  );
  return [...swapped, ...relisted];
}

function interact(a: OrderedStep, b: OrderedStep): boolean {
  return (a.protects || b.protects) && !(a.isReadOnly && b.isReadOnly);
}

function lostListing(name: string, former: OrderedStep | undefined): string {
  return former?.hasPhase === true
    ? `no longer has a phase for ${name}`
    : `no longer lists ${name} before ExternalAuth`;
}
