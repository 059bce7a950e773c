/** Compiles the guards that a request takes over from a rule with a similar path, so that they run in its `BorrowedRun`. */
import type { HttpFilter } from '../../../shared/ir/http-filter.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import { isTricksterFilter, type RuleControl } from '../../../shared/ir/request-order.js';
import { perObject } from '../../../shared/util/lazy.js';
import { overriding } from '../../../shared/util/overriding.js';
import type { CompiledControl } from '../../pipeline/access/compiled-control.js';
import type { ControlSlot, ControlSlots } from '../../pipeline/access/control-slot.js';
import type { RequestStep, RuleEntry } from '../../pipeline/exchange/exchange.js';
import { Slot } from '../../pipeline/exchange/slot.js';
import { CONTINUE } from '../../pipeline/exchange/steps/step-outcome.js';
import { partsOf } from '../../pipeline/exchange/steps/request-edits.js';
import type { FilterServices } from '../../pipeline/filters/compile-filters.js';
import { setProxyHeaders } from '../../scripting/snippets/header-edits.js';
import { failingClosed } from '../../scripting/snippets/snippet-control.js';
import { SNIPPET_RUN } from '../../scripting/snippets/snippet-state.js';
import { BorrowedRun, removeClientHeader } from './borrowed-run.js';

export interface BorrowedControl {
  readonly step: RuleControl;
  /** Those of the control's own rule, among which a filter may choose. */
  readonly backends: RuleEntry['backends'];
  readonly matches: HttpRule['matches'];
}

/** @param borrowed by key. */
export function withBorrowedControls(
  slots: ControlSlots,
  borrowed: ReadonlyMap<string, BorrowedControl>,
): ControlSlots {
  // A login still has to renew its session cookie.
  const editsResponse = (key: string): boolean => {
    const step = borrowed.get(key)?.step;
    return !step || !isScript(step);
  };
  return {
    ...slots,
    slotOf: (key) => {
      const control = borrowed.get(key);
      return control ? borrowedSlot(slots.slotOf(key), control) : slots.slotOf(key);
    },
    responseStepsOf: (key) => (editsResponse(key) ? slots.responseStepsOf(key) : []),
    receiveStepsOf: (key) => (editsResponse(key) ? slots.receiveStepsOf(key) : []),
  };
}

export function withBorrowedFilters(
  services: FilterServices,
  borrowed: readonly HttpFilter[],
): FilterServices {
  return {
    ...services,
    wrapAuthorization: (filter, step) =>
      borrowed.includes(filter) ? { run: (exchange) => BorrowedRun.of(exchange).run(step) } : step,
  };
}

/**
 * Removes the client's values of the headers that a borrowed `proxy_set_header` would replace. This step comes last, because
 * a login may still need such a header, as with `proxy_set_header Authorization ""`.
 */
export const REMOVE_PROXY_HEADERS: RequestStep = {
  run: (exchange) =>
    BorrowedRun.of(exchange).runScript({
      run: (view) =>
        failingClosed(view, () => {
          for (const { settings, state } of SNIPPET_RUN.get(view)?.selected.values() ?? [])
            setProxyHeaders(view.request, settings.proxyHeaders ?? [], state);
          return CONTINUE;
        }),
    }),
};

/**
 * Does the same for the headers that the other rule's modifiers and rewrites would set or remove. The lines that `steps` add
 * after the client's stay.
 */
export function withHeaderRemoval(
  steps: readonly RequestStep[],
  names: readonly string[],
): readonly RequestStep[] {
  const received = new Slot<readonly (readonly string[])[]>();
  const remember: RequestStep = {
    run: (exchange) => {
      received.set(
        exchange,
        names.map((name) => [...exchange.request.fields.getAll(name)]),
      );
      return CONTINUE;
    },
  };
  const remove: RequestStep = {
    run: (exchange) => {
      const { fields } = exchange.request;
      for (const [index, name] of names.entries()) {
        const before = received.get(exchange)?.[index];
        const values = fields.getAll(name);
        const added = before?.every((value, at) => values[at] === value) ? values.slice(before.length) : [];
        removeClientHeader(fields, name);
        if (!fields.has(name)) for (const value of added) fields.add(name, value);
      }
      return CONTINUE;
    },
  };
  return [remember, ...steps, remove];
}

/** Filters, snippets and the other controls that both check and edit. They are synchronous. */
function isScript({ role }: RuleControl): boolean {
  return role === 'guard' || role === 'router';
}

function borrowedSlot(slot: ControlSlot, { step, backends, matches }: BorrowedControl): ControlSlot {
  if (step.role === 'limit') return borrowedLimit(slot);
  const withSlash = matches.flatMap(({ path }) => (path.type === 'exact' ? `${path.value}/` : []));
  const run: RequestStep['run'] = (exchange) => {
    const borrowed = BorrowedRun.of(exchange);
    if (step.ignoresRedirects === true) return borrowed.runWithoutRedirects(slot);
    if (isTricksterFilter(step) && withSlash.includes(partsOf(exchange.originalPath)[0]))
      return borrowed.runWithAddedSlash(slot, backends);
    return isScript(step) ? borrowed.runScript(slot, backends) : borrowed.run(slot);
  };
  return overriding(slot, { run });
}

/** A rate limit may count by a header that a borrowed login has set. */
function borrowedLimit(slot: ControlSlot): ControlSlot {
  const admitBy: NonNullable<CompiledControl['admitBy']> = (exchange, request, others) =>
    slot.control?.admitBy?.(exchange, BorrowedRun.of(exchange).withHeaderEdits(request), others) ??
    slot.run(exchange);
  const viewOf = perObject((control: CompiledControl) => overriding(control, { admitBy }));
  return overriding(slot, {
    get control() {
      return slot.control && viewOf(slot.control);
    },
    run: (exchange) => admitBy(exchange, exchange.request),
    runLimit: (exchange, others) => admitBy(exchange, exchange.request, others),
  });
}
