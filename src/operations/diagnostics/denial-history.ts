import type { MessageBus } from '../../engine/base/threads/message-bus.js';
import { type DenialBatch, detectionIdOf } from '../../engine/pipeline/access/denial-recorder.js';
import { DENIAL_BATCHES } from '../../engine/runtime/data-plane/topics.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { type ControlOrigin, isDetecting, LEADING_SIZE } from '../../shared/ir/denials.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { type LeadingCount, LeadingCounts } from '../../shared/util/collections/leading-counts.js';
import type { List } from '../../shared/util/collections/list.js';
import { perObject } from '../../shared/util/lazy.js';
import { type Detection, mergeDetections } from '../management/api/detections.js';
import type { Served } from './diagnostics.js';
import { routeId, shownOrigin } from './object-ids.js';
import { type WrittenDetection, writtenDetections } from './written-detections.js';

/** The leading names that a report has of each list. */
const REPORTED_NAMES = 200;
const UNUSED = 'It applies to no route.';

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
  readonly #served: () => Served | undefined;
  /** By `detectionIdOf`. */
  readonly #figures = new Map<string, SplitFigures>();

  constructor(bus: MessageBus, metrics: Metrics, served: () => Served | undefined) {
    this.#metrics = metrics;
    this.#served = served;
    bus.subscribe(DENIAL_BATCHES, (batch) => {
      this.#count(batch);
      this.#add(batch);
    });
  }

  /** Call it for each new configuration. A rule that changes and changes back then starts anew too. */
  follow(): void {
    for (const id of this.#figures.keys()) if (!this.#detecting().has(id)) this.#figures.delete(id);
  }

  /** What each rule has detected on all routes. */
  all(): readonly Detection[] {
    return this.#report(
      [true, false],
      () => true,
      () => true,
    );
  }

  /** What the policies of a namespace have detected on its routes. `isSelected` gets the key of a control. */
  onOwnRoutes(namespace: string, isSelected: (key: string) => boolean): readonly Detection[] {
    return this.#report([true], isSelected, (policy) => policy.startsWith(`${namespace}/`));
  }

  #report(
    parts: readonly boolean[],
    hasControl: (key: string) => boolean,
    hasPolicy: (policy: string) => boolean,
  ): readonly Detection[] {
    const served = this.#served();
    const running = [...this.#detecting()]
      .filter(([, key]) => hasControl(key))
      .flatMap(([id, key]) =>
        mergeDetections(
          parts.map((isOwn) => [detectionOf(shownOrigin(key), this.#figures.get(id)?.get(isOwn))]),
        ),
      );
    const written = served ? writtenDetections(served).filter(({ policy }) => hasPolicy(policy)) : [];
    const byName = new Map(written.map((rule) => [nameOf(rule), rule]));
    const names = new Set(running.map(nameOf));
    return [
      ...running.map((detection) => withRule(detection, byName.get(nameOf(detection)))),
      ...written.filter((rule) => !names.has(nameOf(rule))).map(unappliedRule),
    ].sort((a, b) => compareText(nameOf(a), nameOf(b)));
  }

  #detecting(): ReadonlyMap<string, string> {
    return detectingOf(this.#served()?.configuration.accessControls ?? []);
  }

  #count({ key, routes, detection }: DenialBatch): void {
    const { policy, control } = shownOrigin(key);
    const result = detection ? 'detected' : 'blocked';
    for (const [route, count] of routes)
      this.#metrics.increment('accessDenials', { policy, control, route: routeId(route), result }, count);
  }

  #add({ routes, detection }: DenialBatch): void {
    // The last batch of a rule arrives after its change.
    if (!detection || !this.#detecting().has(detection.id)) return;
    const split = this.#figures.getOrInsertComputed(detection.id, () => new Map());
    const figures = split.getOrInsertComputed(detection.isOwn, () => new Figures());
    figures.checked += detection.checked;
    for (const [route, count] of routes) {
      figures.detected += count;
      figures.routes.add(routeId(route), count);
    }
    for (const { name, count } of detection.clients) figures.clients.add(name, count);
    for (const { name, count } of detection.keys) figures.keys.add(name, count);
  }
}

function nameOf({ policy, control }: ControlOrigin): string {
  return `${policy} ${control}`;
}

function detectionOf({ policy, control }: ControlOrigin, figures?: Figures): Detection {
  const { sinceMs, checked, detected, routes, clients, keys } = figures ?? new Figures();
  const leading = (counts: LeadingCounts): readonly LeadingCount[] => counts.list().slice(0, REPORTED_NAMES);
  return {
    ...{ policy, control, ...(figures && { sinceMs }), checked, detected },
    ...{ routes: leading(routes), clients: leading(clients), keys: leading(keys) },
  };
}

function withRule(detection: Detection, rule: WrittenDetection | undefined): Detection {
  if (!rule) return detection;
  const { settings, problems } = rule;
  return { ...detection, settings, ...(problems.length > 0 && { problems }) };
}

function unappliedRule(rule: WrittenDetection): Detection {
  const { problems, otherProblems } = rule;
  return withRule(detectionOf(rule), {
    ...rule,
    problems: problems.length > 0 ? problems : [UNUSED, ...otherProblems],
  });
}
