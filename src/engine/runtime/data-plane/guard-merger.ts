import { type HttpFilter, receivesAnySpelling } from '../../../shared/ir/http-filter.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import { mergeGuards } from '../../../shared/ir/merge-guards.js';
import { perObject } from '../../../shared/util/lazy.js';
import type { AccessControls } from '../../pipeline/access/access-controls.js';
import { compileSteps } from '../../pipeline/access/compile-steps.js';
import type { RuleEntry } from '../../pipeline/exchange/exchange.js';
import type { FilterServices } from '../../pipeline/filters/compile-filters.js';
import type { GuardMerger } from '../../pipeline/routing/guard-readings.js';
import { guardsOf } from './rule-compiler.js';

/**
 * Compiles the steps of a rule again, with the access controls and external authorization of other rules. Only a path that is
 * spelled to miss a guarded rule needs that, so the result is not kept.
 */
export function guardMerger(
  controls: Pick<AccessControls, 'slotsFor'>,
  services: FilterServices,
): GuardMerger {
  const merge: GuardMerger = ({ rule: entry, source: { rule } }, others) => {
    const slots = controls.slotsFor();
    const merged = mergeGuards(rule, others, (key) => slots.slotOf(key).control?.editedHeaders);
    if (!merged) return undefined;
    if (merged === rule) return entry;
    if (editsCheckedHeader(entry, merged.filters.slice(rule.filters.length))) return undefined;
    const steps = compileSteps(merged, slots, services);
    return { ...entry, ...steps, guards: guardsOf(merged, steps.guards) };
  };
  // A regular expression can take all requests of a guarded prefix, so the usual case of one other rule is compiled once.
  const mergedWith = perObject((_entry: RuleEntry) => new WeakMap<HttpRule, RuleEntry | undefined>());
  return (found, others) => {
    const [other] = others;
    if (!other || others.length > 1) return merge(found, others);
    const known = mergedWith(found.rule);
    if (!known.has(other)) known.set(other, merge(found, others));
    return known.get(other);
  };
}

/** Whether a cache policy of the rule changes a header after one of the `added` services has checked it. */
function editsCheckedHeader({ backends }: RuleEntry, added: readonly HttpFilter[]): boolean {
  const edits = backends.entries.flatMap(({ policy }) => policy?.requestHeaders ?? []);
  return added.some(
    (filter) =>
      filter.type === 'external-auth' && edits.some(({ name }) => receivesAnySpelling(filter, name)),
  );
}
