import type { FilterFailureReport } from '../../../shared/ir/filter-program.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';

export const FILTER_FAILED = new Topic<FilterFailureReport>('filter failed');

/** A filter counts as healthy again after this time without a failure. */
const FAILURE_LIFETIME_MS = 10 * 60_000;
const MAX_FILTERS = 10_000;

interface Entry {
  readonly failure: FilterFailureReport;
  readonly expiry: NodeJS.Timeout;
}

/** Collects the failures that workers report. It keeps the first of a series, so that clients cannot cause status writes. */
export class FailureReport {
  readonly #entries = new BoundedMap<Entry>(MAX_FILTERS);
  onChange: () => void = () => undefined;

  constructor(bus: MessageBus) {
    bus.subscribe(FILTER_FAILED, (failure) => {
      this.#add(failure);
    });
  }

  get failures(): readonly FilterFailureReport[] {
    return [...this.#entries.values()].map(({ failure }) => failure);
  }

  #add(failure: FilterFailureReport): void {
    const key = `${failure.filter} ${failure.revision}`;
    const known = this.#entries.get(key);
    if (known) {
      known.expiry.refresh();
      return;
    }
    const expiry = setTimeout(() => {
      this.#entries.delete(key);
      this.onChange();
    }, FAILURE_LIFETIME_MS).unref();
    this.#entries.set(key, { failure, expiry });
    this.onChange();
  }
}
