import { borrowGuards, headersReplacedBy } from '../../../shared/ir/borrow-guards.js';
import { type HttpFilter, receivesAnySpelling } from '../../../shared/ir/http-filter.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import { controlsOf, stepsOf } from '../../../shared/ir/request-order.js';
import { perObject } from '../../../shared/util/lazy.js';
import type { AccessControls } from '../../pipeline/access/access-controls.js';
import type { CompiledControl } from '../../pipeline/access/compiled-control.js';
import { compileSteps } from '../../pipeline/access/compile-steps.js';
import type { ControlSlot, ControlSlots } from '../../pipeline/access/control-slot.js';
import type { RuleEntry } from '../../pipeline/exchange/exchange.js';
import type { FilterServices } from '../../pipeline/filters/compile-filters.js';
import type { Candidate } from '../../pipeline/routing/candidate.js';
import type { GuardMerger } from '../../pipeline/routing/guard-readings.js';
import {
  type BorrowedControl,
  REMOVE_PROXY_HEADERS,
  withBorrowedControls,
  withBorrowedFilters,
  withHeaderRemoval,
} from './borrowed-steps.js';
import { guardsOf } from './rule-compiler.js';

interface Merge {
  readonly entry: RuleEntry | undefined;
  /** The controls on whose content the result depends. One may be replaced without its rule. */
  readonly inputs: ReadonlyMap<ControlSlot, CompiledControl | undefined>;
}

type Match = Candidate<RuleEntry>;

/** Compiles the steps of a rule again, with the access controls and external authorization of other rules. */
export function guardMerger(
  controls: Pick<AccessControls, 'slotsFor'>,
  services: FilterServices,
): GuardMerger {
  const merge = (found: Match, others: readonly Match[]): Merge => {
    const slots = controls.slotsFor();
    const inputs = new Map<ControlSlot, CompiledControl | undefined>();
    const controlOf = (key: string): CompiledControl | undefined => {
      const slot = slots.slotOf(key);
      inputs.set(slot, slot.control);
      return slot.control;
    };
    const rules = [...new Set(others.map(({ source }) => source.rule))];
    const merged = borrowGuards(found.source.rule, rules, (key) => controlOf(key)?.editedHeaders);
    const entry = merged && compileMerged(merged, found, others, { slots, services });
    const replaced = rules.flatMap((other) =>
      headersReplacedBy(other, found.source.rule, (key) => controlOf(key)?.replacedHeaders),
    );
    if (!entry || replaced.length === 0) return { entry, inputs };
    return { entry: { ...entry, requestSteps: withHeaderRemoval(entry.requestSteps, replaced) }, inputs };
  };
  // A regular expression can take all requests of a guarded prefix, so the usual case of one other rule is compiled once.
  const mergedWith = perObject((_entry: RuleEntry) => new WeakMap<HttpRule, Merge>());
  return (found, others) => {
    const other = others[0]?.source.rule;
    if (!other || others.some(({ source }) => source.rule !== other)) return merge(found, others).entry;
    const merges = mergedWith(found.rule);
    let known = merges.get(other);
    if (!known || known.inputs.entries().some(([slot, control]) => slot.control !== control))
      merges.set(other, (known = merge(found, others)));
    return known.entry;
  };
}

function compileMerged(
  merged: HttpRule,
  { rule: entry, source: { rule } }: Match,
  others: readonly Match[],
  { slots, services }: { readonly slots: ControlSlots; readonly services: FilterServices },
): RuleEntry | undefined {
  if (merged === rule) return entry;
  // Equal filters are one object, so only a copy tells a borrowed filter from the rule's own.
  const filters = merged.filters.slice(rule.filters.length).map((filter) => ({ ...filter }));
  if (editsCheckedHeader(entry, filters)) return undefined;
  const borrowed = new Map<string, BorrowedControl>();
  for (const {
    source,
    rule: { backends },
  } of others)
    for (const step of controlsOf(stepsOf(source.rule))) {
      // A request can match one rule in two spellings. Its redirects then apply if they do for either.
      const isWeaker = step.ignoresRedirects === true && borrowed.has(step.key);
      if (!isWeaker && rule.accessControls?.includes(step.key) !== true)
        borrowed.set(step.key, { step, backends, matches: source.rule.matches });
    }
  const steps = compileSteps(
    { ...merged, filters: [...rule.filters, ...filters] },
    withBorrowedControls(slots, borrowed),
    withBorrowedFilters(services, filters),
  );
  const hasSnippet = borrowed.values().some(({ step }) => step.role === 'router');
  return {
    ...entry,
    ...steps,
    ...(hasSnippet && { requestSteps: [...steps.requestSteps, REMOVE_PROXY_HEADERS] }),
    guards: guardsOf(merged, steps.guards),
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
