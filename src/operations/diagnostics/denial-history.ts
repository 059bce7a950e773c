import type { MessageBus } from '../../engine/base/threads/message-bus.js';
import { type DenialBatch, detectionIdOf } from '../../engine/pipeline/access/denial-recorder.js';
import { DENIAL_BATCHES } from '../../engine/runtime/data-plane/topics.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { isDetecting, LEADING_SIZE } from '../../shared/ir/denials.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { LeadingCounts } from '../../shared/util/collections/leading-counts.js';
import type { List } from '../../shared/util/collections/list.js';
import { perObject } from '../../shared/util/lazy.js';
import { type Detection, mergeDetections } from '../management/api/detections.js';
import { routeId, shownOrigin } from './object-ids.js';

/** A batch can arrive before its configuration is reported as served, so figures are not dropped at once. */
const GRACE_MS = 60_000;

class Figures {
  readonly sinceMs = Date.now();
  checked = 0;
  detected = 0;
  readonly routes = new LeadingCounts(LEADING_SIZE);
  readonly clients = new LeadingCounts(LEADING_SIZE);
  readonly keys = new LeadingCounts(LEADING_SIZE);
}

/** The figures of one control, by whether the routes are in the namespace of its policy. */
type SplitFigures = Map<boolean, Figures>;

const idOf = perObject(detectionIdOf);

/** The keys of the controls in detect mode, by `detectionIdOf`. */
const detectingOf = perObject(
  (controls: List<AccessControl>): ReadonlyMap<string, string> =>
    new Map([...controls].filter(isDetecting).map((control) => [idOf(control), control.key])),
);

/** What the controls of all workers have refused, as a metric, and whom those in detect mode would refuse. */
export class DenialHistory {
  readonly #metrics: Metrics;
  readonly #controls: () => List<AccessControl>;
  /** By `detectionIdOf`. */
  readonly #figures = new Map<string, SplitFigures>();

  constructor(bus: MessageBus, metrics: Metrics, controls: () => List<AccessControl>) {
    this.#metrics = metrics;
    this.#controls = controls;
    bus.subscribe(DENIAL_BATCHES, (batch) => {
      this.#count(batch);
      this.#add(batch);
    });
  }

  /** What each control has detected on all routes. */
  all(): readonly Detection[] {
    return this.#detecting().flatMap(([id, key]) =>
      mergeDetections([true, false].map((isOwn) => [detectionOf(key, this.#figures.get(id)?.get(isOwn))])),
    );
  }

  /** What the selected controls have detected on the routes in the namespace of their policy. */
  onOwnRoutes(isSelected: (key: string) => boolean): readonly Detection[] {
    return this.#detecting()
      .filter(([, key]) => isSelected(key))
      .map(([id, key]) => detectionOf(key, this.#figures.get(id)?.get(true)));
  }

  #detecting(): readonly (readonly [id: string, key: string])[] {
    return [...detectingOf(this.#controls())].sort(([, a], [, b]) => a.localeCompare(b));
  }

  #count({ key, routes, detection }: DenialBatch): void {
    const { policy, control } = shownOrigin(key);
    const result = detection ? 'detected' : 'blocked';
    for (const [route, count] of routes)
      this.#metrics.increment('accessDenials', { policy, control, route: routeId(route), result }, count);
  }

  #add({ routes, detection }: DenialBatch): void {
    if (!detection) return;
    const split = this.#figures.get(detection.id) ?? this.#begin(detection.id);
    const figures = split.getOrInsertComputed(detection.isOwn, () => new Figures());
    figures.checked += detection.checked;
    for (const [route, count] of routes) {
      figures.detected += count;
      figures.routes.add(routeId(route), count);
    }
    for (const { name, count } of detection.clients) figures.clients.add(name, count);
    for (const { name, count } of detection.keys) figures.keys.add(name, count);
  }

  /** Also drops the figures of controls that have changed or are gone. */
  #begin(id: string): SplitFigures {
    const served = detectingOf(this.#controls());
    for (const [other, split] of this.#figures)
      if (!served.has(other) && split.values().some(({ sinceMs }) => Date.now() - sinceMs > GRACE_MS))
        this.#figures.delete(other);
    const split: SplitFigures = new Map();
    this.#figures.set(id, split);
    return split;
  }
}

function detectionOf(key: string, figures: Figures | undefined): Detection {
  const { sinceMs, checked, detected, routes, clients, keys } = figures ?? new Figures();
  return {
    ...shownOrigin(key),
    ...(figures && { sinceMs }),
    checked,
    detected,
    routes: routes.list(),
    clients: clients.list(),
    keys: keys.list(),
  };
}
