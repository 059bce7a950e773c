import { RowTable } from '../../../shared/telemetry/row-table.js';
import {
  MAX_BACKENDS,
  MAX_LISTENERS,
  MAX_ROUTES,
  type TrafficCounters,
} from '../../../shared/telemetry/traffic-counters.js';
import type { CountedKind } from '../../../shared/telemetry/traffic-metrics.js';
import type { ConfigurationDelta } from '../data-plane/configuration-delta.js';
import type { SectionDelta } from '../data-plane/section-delta.js';

type Rows = readonly (readonly [name: string, row: number])[];

/** Assigns counter rows to the objects of the current configuration. */
export class CounterRows {
  readonly #tables: Readonly<Record<CountedKind, RowTable>> = {
    listeners: new RowTable(0, MAX_LISTENERS),
    routes: new RowTable(MAX_LISTENERS, MAX_ROUTES),
    backends: new RowTable(MAX_LISTENERS + MAX_ROUTES, MAX_BACKENDS),
  };

  /** Assigns rows to the objects that a change adds. A reused row starts at zero. */
  assign({ listeners, routes, upstreams }: ConfigurationDelta, blocks: readonly TrafficCounters[]): Rows {
    const sections = { listeners, routes, backends: upstreams };
    return Object.entries(this.#tables).flatMap(([kind, table]) =>
      update(table, sections[kind as CountedKind], blocks),
    );
  }

  all(): Rows {
    return Object.values(this.#tables).flatMap((table) => [...table.all()]);
  }

  published(kind: CountedKind): ReadonlyMap<string, number> {
    return this.#tables[kind].published();
  }
}

function update(
  table: RowTable,
  changes: SectionDelta<{ readonly key: string }> | undefined,
  blocks: readonly TrafficCounters[],
): Rows {
  if (!changes) return [];
  table.release(changes.removals);
  return table.assign(changes.upserts.map(({ key }) => key)).map(({ name, row, isReused }) => {
    if (isReused) for (const block of blocks) block.clearRow(row);
    return [name, row];
  });
}
