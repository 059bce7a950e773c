import {
  type Histogram,
  HISTOGRAMS,
  type LabelSet,
  MAX_LABEL_SETS,
  type NginxBatch,
  ROW_LENGTH,
} from '../../engine/observability/nginx/nginx-recorder.js';
import type { HttpRoute, IngressLocation } from '../../shared/ir/http.js';
import { OTHERS } from '../../shared/telemetry/row-table.js';
import { addCount } from '../../shared/util/collections/collections.js';
import { headerOf, histogramOf, labelsOf, lineOf } from '../../shared/telemetry/exposition.js';
import { PREFIX } from './prefix.js';

/**
 * Histograms make a scrape large, so only the first label sets have them. Label sets beyond this limit have only the
 * `requests` counter, and no method, because clients choose the method.
 */
const MAX_HISTOGRAM_LABEL_SETS = 10_000;
/** Each Ingress gets histograms for this many label sets even after that limit is reached. */
const RESERVED_PER_INGRESS = 2;
/** The cells of the first histogram are enough to count requests. */
const SHORT_ROW_LENGTH = HISTOGRAMS.response_duration_seconds.offset;

const ingressKeyOf = ({ namespace, ingress }: IngressLocation): string => `${namespace}/${ingress}`;
const pathKeyOf = (location: IngressLocation): string =>
  `${ingressKeyOf(location)} ${location.host} ${location.path}`;
const locationsOf = (routes: Iterable<HttpRoute>): readonly IngressLocation[] =>
  [...routes]
    .flatMap(({ rules }) => rules.flatMap(({ location }) => location ?? []))
    .flatMap((location) => location.hosts?.map((host) => ({ ...location, host })) ?? location);

/** Sums the counts of all workers for each Ingress path that is being served. */
export class RequestSeries {
  readonly #controllerLabels: string;
  /** The number of rules of each path. */
  readonly #rules = new Map<string, number>();
  /** The rows of each path, by the text of their labels. */
  readonly #rows = new Map<string, Map<string, Float64Array>>();
  readonly #labelSetsByIngress = new Map<string, number>();
  #size = 0;

  constructor(controllerLabels: string) {
    this.#controllerLabels = controllerLabels;
  }

  /** Removes the series of the paths that no route has any longer. */
  update(added: Iterable<HttpRoute>, removed: Iterable<HttpRoute>): void {
    for (const location of locationsOf(added)) addCount(this.#rules, pathKeyOf(location), 1);
    for (const location of locationsOf(removed)) {
      const path = pathKeyOf(location);
      if (addCount(this.#rules, path, -1)) continue;
      this.#count(location, -(this.#rows.get(path)?.size ?? 0));
      this.#rows.delete(path);
    }
  }

  /** Returns the number of requests that a limit has left out of the histograms, or of all series. */
  add({ labelSets, rows, dropped }: NginxBatch): number {
    let exceeding = dropped;
    for (const [index, { host, ...given }] of labelSets.entries()) {
      const labelSet = host === undefined ? given : { ...given, location: { ...given.location, host } };
      const path = pathKeyOf(labelSet.location);
      // A request can outlast its Ingress.
      if (!this.#rules.has(path)) continue;
      const counted = rows.subarray(index * ROW_LENGTH, (index + 1) * ROW_LENGTH);
      const total = this.#rowOf(path, labelSet);
      if (total?.length !== ROW_LENGTH) exceeding += countOf(counted, HISTOGRAMS.request_duration_seconds);
      for (let cell = 0; total && cell < total.length; cell++)
        total[cell] = (total[cell] ?? 0) + (counted[cell] ?? 0);
    }
    return exceeding;
  }

  *text(): Generator<string> {
    const series = [...this.#rows.values()].flatMap((rows) => [...rows]);
    yield headerOf({ name: `${PREFIX}requests`, type: 'counter', help: 'Requests to Ingresses' });
    for (const [labels, row] of series)
      yield lineOf(`${PREFIX}requests`, labels, countOf(row, HISTOGRAMS.request_duration_seconds));
    for (const [name, histogram] of Object.entries(HISTOGRAMS)) {
      yield headerOf({ name: PREFIX + name, type: 'histogram', help: histogram.help });
      for (const [labels, row] of series)
        if (row.length === ROW_LENGTH) yield histogramText(PREFIX + name, labels, row, histogram);
    }
  }

  #rowOf(key: string, { location, method, status, canary }: LabelSet): Float64Array | undefined {
    const { host, ingress, namespace, path, service } = location;
    const labelsWith = (name: string): string =>
      `${labelsOf({ canary })},${this.#controllerLabels},${labelsOf({ host, ingress, method: name, namespace, path, service, status })}`;
    const rows = this.#rows.get(key) ?? new Map<string, Float64Array>();
    const hasHistograms =
      this.#size < MAX_HISTOGRAM_LABEL_SETS ||
      (this.#labelSetsByIngress.get(ingressKeyOf(location)) ?? 0) < RESERVED_PER_INGRESS;
    const exact = labelsWith(method);
    const labels = hasHistograms || rows.has(exact) ? exact : labelsWith(OTHERS);
    // The statuses 500 to 504 are exempt from the limit, so that a client cannot hide them by filling the table.
    if (
      !rows.has(labels) &&
      (hasHistograms || this.#size < MAX_LABEL_SETS || (status >= 500 && status <= 504))
    ) {
      this.#rows.set(key, rows.set(labels, new Float64Array(hasHistograms ? ROW_LENGTH : SHORT_ROW_LENGTH)));
      this.#count(location, 1);
    }
    return rows.get(labels);
  }

  #count(location: IngressLocation, amount: number): void {
    this.#size += amount;
    addCount(this.#labelSetsByIngress, ingressKeyOf(location), amount);
  }
}

function countOf(row: Float64Array, { offset, bounds }: Histogram): number {
  return row.subarray(offset, offset + bounds.length + 1).reduce((sum, count) => sum + count);
}

/** A histogram without observations has no series, as in ingress-nginx. */
function histogramText(name: string, labels: string, row: Float64Array, histogram: Histogram): string {
  if (countOf(row, histogram) === 0) return '';
  const { offset, bounds } = histogram;
  return histogramOf(name, labels, {
    bounds,
    buckets: row.subarray(offset),
    sum: row[offset + bounds.length + 1] ?? 0,
  });
}
