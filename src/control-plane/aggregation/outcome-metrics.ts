import type { Registry } from 'prom-client';

import { isReported, type SourceGap } from '../apis/source-gaps.js';
import { validityOf } from '../../shared/formats/tls/chain-validity.js';
import type { Certificate } from '../../shared/ir/tls.js';
import { isBad } from '../planning/condition-state.js';
import type { PlannedStatus } from '../planning/status-plan.js';
import { METRICS } from '../../shared/telemetry/metrics-catalog.js';
import { registerAtScrape, type Series } from '../../shared/telemetry/scraped-metric.js';
import type { PassOutcome } from './control-pass.js';
import { addCount } from '../../shared/util/collections/collections.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import type { List } from '../../shared/util/collections/list.js';
import { partsOf } from '../planning/planned-problems.js';

/** Publishes the outcome of the last pass as metrics. It is read at scrape time. */
export function registerOutcome(
  registry: Registry,
  outcome: () => Pick<PassOutcome, 'configuration' | 'statuses'> | undefined,
): void {
  const countStates = watchStates();
  registerAtScrape(registry, METRICS.objects, () => countStates(outcome()?.statuses ?? []));
  registerAtScrape(registry, METRICS.certificateExpiration, () =>
    (outcome()?.configuration.certificates ?? []).flatMap(expirationOf),
  );
}

/** Gaps are published apart from outcomes, because they can prevent the first pass. */
export function registerGaps(registry: Registry, gaps: () => readonly SourceGap[]): void {
  registerAtScrape(registry, METRICS.sourcesOutOfSync, () => {
    const series = new Map<string, Series>();
    for (const { kind, namespace = '', state } of gaps().filter(isReported)) {
      const key = `${kind} ${namespace} ${state}`;
      const value = (series.get(key)?.value ?? 0) + 1;
      series.set(key, { labels: { kind, watched_namespace: namespace, state }, value });
    }
    return [...series.values()];
  });
}

/** Counts objects by state incrementally: only statuses that changed since the last scrape are checked. */
function watchStates(): (statuses: List<PlannedStatus>) => readonly Series[] {
  const counts = new Map<string, number>();
  let counted: List<PlannedStatus> = [];
  return (statuses) => {
    const { removed, added } = listDifference(counted, statuses);
    counted = statuses;
    for (const name of added.flatMap(statesOf)) addCount(counts, name, 1);
    for (const name of removed.flatMap(statesOf)) addCount(counts, name, -1);
    return [...counts].map(([name, value]) => {
      const [kind = '', state = ''] = name.split(' ');
      return { labels: { kind, state }, value };
    });
  };
}

/** The states of the object and its listeners. */
function statesOf({ object, status }: PlannedStatus): readonly string[] {
  const parts = partsOf(status);
  const stateOf = (some: typeof parts): string =>
    some.some(({ conditions }) => conditions.some(isBad)) ? 'bad' : 'ok';
  const { own = [], listeners = [] } = Object.groupBy(parts, ({ name }) => (name ? 'listeners' : 'own'));
  return [`${object.kind} ${stateOf(own)}`, ...listeners.map((one) => `Listener ${stateOf([one])}`)];
}

function expirationOf(certificate: Certificate): readonly Series[] {
  const validity = validityOf(certificate);
  const labels = { certificate: certificate.key.replace(/^Secret\//, '') };
  return validity ? [{ labels, value: validity.until.atMs / 1000 }] : [];
}
