import { problemKey, resolvedEvent } from '../../control-plane/status/event-changes.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import type { OutageSink } from '../../control-plane/status/sinks.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { eventOf, type Finding, type Outages } from './outages.js';

const CHECK_MS = 5_000;
/** The next check confirms an outage. This is less than the interval, because a timer can fire slightly early. */
const CONFIRMATION_DELAY_MS = CHECK_MS / 2;
/** The time that pods get to start, and for which an outage must be absent before it can end. */
const SETTLE_MS = 30_000;
/** Events that still wait for the API server count against this limit, so that outages never fill their queue. */
const MAX_EVENTS_PER_CHECK = 50;

/** Of one backend of an object, for one reason. */
interface Outage {
  finding: Finding;
  seenAtMs: number;
  /** A check that sees the outage from this time on confirms it. */
  readonly dueAtMs: number;
  isReported: boolean;
  /** A check since `seenAtMs` had evidence of recovery. Successes stop counting after a minute. */
  hasRecovered?: boolean;
}

interface DueEvent {
  readonly event: PlannedEvent;
  readonly onRecorded: () => void;
}

/**
 * Records an outage that two checks have seen, and its end once there is evidence of recovery. Nothing is queued: if an
 * Event exceeds a rate limit, a later check records the state of that time.
 */
export class OutageEvents {
  readonly #read: () => Outages | undefined;
  readonly #sink: OutageSink;
  readonly #clock: Clock;
  /** By {@link keyOf}. */
  readonly #outages = new Map<string, Outage>();
  /** The recorded Warnings that have had no `Resolved`, by object and reason. */
  readonly #warnings = new Map<string, PlannedEvent>();
  #previous: { readonly routes: ReadonlySet<string>; readonly atMs: number } | undefined;

  constructor(read: () => Outages | undefined, sink: OutageSink, clock: Clock) {
    this.#read = read;
    this.#sink = sink;
    this.#clock = clock;
  }

  /** Checks until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#clock.sleep(CHECK_MS, signal);
      if (signal.aborted) return;
      const current = this.#sink.isRecording ? this.#read() : undefined;
      const nowMs = this.#clock.now();
      if (current) this.#check(current, nowMs);
      else {
        // A later term starts afresh, because another leader may have recorded Events meanwhile.
        this.#outages.clear();
        this.#warnings.clear();
      }
      this.#previous = current && { routes: current.routes, atMs: nowMs };
    }
  }

  #check(current: Outages, nowMs: number): void {
    for (const finding of current.findings()) this.#observe(finding, nowMs);
    for (const [key, outage] of this.#outages) {
      const { finding, seenAtMs } = outage;
      outage.hasRecovered =
        seenAtMs < nowMs && (outage.hasRecovered === true || current.hasRecovered(finding));
      const hasEnded = nowMs - seenAtMs > SETTLE_MS && (!isConfirmedWarning(outage) || outage.hasRecovered);
      if (hasEnded || !current.isServed(finding.object)) this.#outages.delete(key);
    }
    for (const [key, { object }] of this.#warnings) if (!current.isServed(object)) this.#warnings.delete(key);
    this.#record(nowMs);
  }

  #record(nowMs: number): void {
    let room = MAX_EVENTS_PER_CHECK - this.#sink.backlog;
    for (const { event, onRecorded } of this.#inTurn([...this.#recoveries(), ...this.#reports(nowMs)])) {
      if (room <= 0) return;
      if (!this.#sink.recordOutage(event)) continue;
      room -= 1;
      onRecorded();
    }
  }

  #observe(finding: Finding, nowMs: number): void {
    const warningKey = keyOf({ ...finding, isScaledToZero: false });
    const warning = this.#outages.get(warningKey);
    if (finding.isScaledToZero && warning) {
      if (!isConfirmedWarning(warning)) this.#outages.delete(warningKey);
      else {
        // The outage continues when its pods terminate, as on a lost node. After a recovery, `Resolved` comes first.
        if (warning.seenAtMs === this.#previous?.atMs) warning.seenAtMs = nowMs;
        return;
      }
    }
    const key = keyOf(finding);
    const known = this.#outages.get(key);
    if (!known) {
      const dueAtMs = nowMs + (this.#mayBeStarting(finding) ? SETTLE_MS : CONFIRMATION_DELAY_MS);
      this.#outages.set(key, { finding, seenAtMs: nowMs, dueAtMs, isReported: false });
      return;
    }
    // Failures that return after a pause in traffic get a new Event, because the API server deletes old ones.
    if (nowMs - known.seenAtMs > SETTLE_MS + CHECK_MS) known.isReported = false;
    known.finding = finding;
    known.seenAtMs = nowMs;
  }

  /** Whether the route is new, or the backend was just scaled to zero. To a new leader, every object is new. */
  #mayBeStarting(finding: Finding): boolean {
    const { object, subject } = finding;
    const wasServed = object.kind === 'Service' ? this.#previous : this.#previous?.routes.has(subject);
    return !wasServed || this.#outages.has(keyOf({ ...finding, isScaledToZero: true }));
  }

  /** A Warning is resolved when the outages of all its backends have ended. */
  #recoveries(): readonly DueEvent[] {
    const open = new Set(
      [...this.#outages.values()].flatMap(({ finding }) =>
        finding.isScaledToZero ? [] : problemKey(finding),
      ),
    );
    return [...this.#warnings]
      .filter(([key]) => !open.has(key))
      .map(([key, warning]) => ({
        event: resolvedEvent(warning),
        onRecorded: () => this.#warnings.delete(key),
      }));
  }

  /** The backends of an object share an Event, which is recorded again when another backend joins them. */
  #reports(nowMs: number): readonly DueEvent[] {
    const confirmed = this.#outages
      .values()
      .filter(({ seenAtMs, dueAtMs }) => seenAtMs === nowMs && dueAtMs <= nowMs);
    const groups = Map.groupBy(confirmed, ({ finding }) => keyOf({ ...finding, backend: '' }));
    return [...groups.values()].flatMap((outages) => {
      if (outages.every(({ isReported }) => isReported)) return [];
      const event = eventOf(outages.map(({ finding }) => finding));
      if (!event) return [];
      const onRecorded = (): void => {
        for (const outage of outages) outage.isReported = true;
        if (event.type === 'Warning') this.#warnings.set(problemKey(event), event);
      };
      return { event, onRecorded };
    });
  }

  /** Namespaces take turns, beginning with those that have the fewest unresolved Warnings. */
  #inTurn(due: readonly DueEvent[]): readonly DueEvent[] {
    const warnings = Map.groupBy(this.#warnings.values(), ({ object }) => object.namespace);
    return [...Map.groupBy(due, ({ event }) => event.object.namespace)]
      .flatMap(([namespace, events]) =>
        events.map((one, index) => ({ one, turn: (warnings.get(namespace)?.length ?? 0) + index })),
      )
      .sort((a, b) => a.turn - b.turn)
      .map(({ one }) => one);
  }
}

function keyOf(finding: Finding): string {
  return [problemKey(finding), finding.backend, finding.isScaledToZero].join(' ');
}

function isConfirmedWarning({ finding, seenAtMs, dueAtMs }: Outage): boolean {
  return !finding.isScaledToZero && seenAtMs >= dueAtMs;
}
