/**
 * Runs TricksterQueries. One loop does all the work, one step at a time, and the namespaces take turns. A step writes one
 * response or deletes one object, and the pauses after it limit what a namespace can cost the API server and this thread.
 * Only a cache report or a history, which wait for the workers, run beside the loop.
 */
import type { Observable } from 'rxjs';

import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { changedKeys } from '../../shared/util/collections/differences.js';
import { messageOf } from '../../shared/util/errors.js';
import type { TricksterQuery } from '../apis/infra/trickster-query.js';
import { keyOf } from '../apis/meta.js';
import { isStatus } from '../kube/client/kube-api-error.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import { objectPath, type ServedKind } from '../kube/client/resource-path.js';
import type { NextResponse, QueryResponder } from './query-responder.js';
import { encodeResponse, IN_PROGRESS, maxBodyBytes, type QueryResponse } from './query-status.js';

/** What the runner needs of a cluster. */
export interface QueryAccess {
  readonly client: Pick<KubeClient, 'patch' | 'delete'>;
  readonly findKind: () => ServedKind | undefined;
  readonly replica: string;
  /** The ready replicas, or undefined if they are unknown. */
  readonly replicas: () => Promise<readonly string[] | undefined>;
}

interface QueryRunnerOptions extends QueryAccess {
  readonly responder: QueryResponder;
  readonly isLeader: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Queries = ReadonlyMap<string, TricksterQuery>;

interface Run {
  readonly query: TricksterQuery;
  /** Counted from when this replica first saw the query, so that the API server's clock does not matter. */
  readonly expiresAtMs: number;
  readonly ended: AbortController;
  /** Set when the responder has started. */
  session?: { readonly next: NextResponse; readonly peers: readonly string[] | undefined };
  /** Kept until it is written. */
  unwritten?: QueryResponse | undefined;
}

interface Lane {
  /** By key, oldest first. */
  readonly runs: Map<string, Run>;
  pausedUntilMs: number;
  /** When its next report from the workers may start. */
  surveysAtMs: number;
}

/** Resolves with the number of bytes that the API server had to store. */
type Step = () => Promise<number>;

/** Further queries of a namespace wait for one of these to be deleted. */
export const MAX_QUERIES = 10;
/** After any step. */
const STEP_PAUSE_MS = 100;
/** After a step of the same namespace. */
const LANE_PAUSE_MS = 500;
const LANE_BYTES_PER_SECOND = 32 * 1024;
/** A namespace also pauses for this multiple of the time that its step took. */
const LANE_PAUSE_FACTOR = 4;
const FAILURE_PAUSE_MS = 5_000;
const WRITE_TIMEOUT_MS = 10_000;
const WAITS_FOR_WORKERS: ReadonlySet<TricksterQuery['spec']['command']> = new Set(['cache', 'history']);

export class QueryRunner {
  readonly #options: QueryRunnerOptions;
  /** By namespace, in the order of their turns. */
  readonly #lanes = new Map<string, Lane>();
  readonly #stopped = new AbortController();
  #latest: Queries = new Map();
  #known: Queries = this.#latest;
  /** How long the responder took in the current step. */
  #workMs = 0;
  /** The workers produce one report at a time. */
  #isSurveying = false;
  #wake: () => void = () => undefined;

  constructor(options: QueryRunnerOptions) {
    this.#options = options;
  }

  /** Resolves after `stop`. */
  async run(queries$: Observable<Queries>): Promise<void> {
    const { clock, logger } = this.#options;
    const { signal } = this.#stopped;
    const subscription = queries$.subscribe({
      next: (queries) => {
        this.#latest = queries;
        this.#wake();
      },
      error: (problem: unknown) => {
        logger.error({ problem: messageOf(problem) }, 'TricksterQueries stopped: their input stream failed');
      },
    });
    while (!signal.aborted) {
      this.#follow();
      if (this.#lanes.size === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
      else {
        await this.#takeTurn();
        await clock.sleep(STEP_PAUSE_MS, signal);
      }
    }
    subscription.unsubscribe();
  }

  stop(): void {
    this.#stopped.abort();
    for (const { runs } of this.#lanes.values()) for (const { ended } of runs.values()) ended.abort();
    this.#wake();
  }

  #follow(): void {
    const nowMs = this.#options.clock.now();
    for (const key of changedKeys(this.#known, this.#latest)) {
      const [before, query] = [this.#known.get(key), this.#latest.get(key)];
      // The spec is immutable, so only another uid is another query.
      if (before && query && before.metadata.uid === query.metadata.uid) continue;
      if (before) this.#forget(before);
      if (!query) continue;
      const lane = this.#lanes.get(query.metadata.namespace) ?? {
        runs: new Map(),
        pausedUntilMs: 0,
        surveysAtMs: 0,
      };
      const expiresAtMs = nowMs + query.spec.ttlSeconds * 1000;
      lane.runs.set(key, { query, expiresAtMs, ended: new AbortController() });
      this.#lanes.set(query.metadata.namespace, lane);
    }
    this.#known = this.#latest;
    // An empty lane stays for the rest of its pause, or deleting a query would end the pause.
    for (const [namespace, { runs, pausedUntilMs, surveysAtMs }] of this.#lanes)
      if (runs.size === 0 && Math.max(pausedUntilMs, surveysAtMs) <= nowMs) this.#lanes.delete(namespace);
  }

  #forget(query: TricksterQuery): void {
    const runs = this.#lanes.get(query.metadata.namespace)?.runs;
    runs?.get(keyOf(query))?.ended.abort();
    runs?.delete(keyOf(query));
  }

  async #takeTurn(): Promise<void> {
    const { clock, logger } = this.#options;
    const startedAtMs = clock.now();
    for (const [namespace, lane] of this.#lanes) {
      const step = lane.pausedUntilMs <= startedAtMs ? this.#nextStep(lane) : undefined;
      if (!step) continue;
      const pauseMs = await step().then(
        (bytes) => Math.max(LANE_PAUSE_MS, (1000 * bytes) / LANE_BYTES_PER_SECOND),
        (error: unknown) => {
          logger.warn({ namespace, problem: messageOf(error) }, 'TricksterQuery update failed');
          return FAILURE_PAUSE_MS;
        },
      );
      lane.pausedUntilMs = clock.now() + Math.max(pauseMs, LANE_PAUSE_FACTOR * this.#workMs);
      this.#workMs = 0;
      this.#lanes.delete(namespace);
      this.#lanes.set(namespace, lane);
      return;
    }
  }

  #nextStep(lane: Lane): Step | undefined {
    let position = 0;
    for (const run of lane.runs.values()) {
      const step = this.#stepOf(run, lane);
      if (step || ++position === MAX_QUERIES) return step;
    }
    return undefined;
  }

  #stepOf(run: Run, lane: Lane): Step | undefined {
    const { clock, isLeader, responder } = this.#options;
    if (clock.now() >= run.expiresAtMs) {
      run.ended.abort();
      return isLeader() ? () => this.#delete(run) : undefined;
    }
    if (run.ended.signal.aborted || !responder.isReady) return undefined;
    if (!run.session) {
      const waits =
        WAITS_FOR_WORKERS.has(run.query.spec.command) &&
        (this.#isSurveying || lane.surveysAtMs > clock.now());
      return waits ? undefined : () => this.#start(run, lane);
    }
    run.unwritten ??= run.session.next(maxBodyBytes(run.session.peers?.length));
    return run.unwritten && (() => this.#write(run));
  }

  async #start(run: Run, lane: Lane): Promise<number> {
    const { replica } = this.#options;
    const { query, ended } = run;
    // Each replica has a cache of its own, so advice is not added up.
    const { pod = query.spec.command === 'advise' ? this.#ifLeader() : undefined } = query.spec;
    if ((pod ?? replica) !== replica) {
      ended.abort();
      return 0;
    }
    const peers = await this.#peers(pod);
    if (WAITS_FOR_WORKERS.has(query.spec.command)) {
      void this.#survey(run, lane, peers);
      return 0;
    }
    this.#workMs = await this.#openSession(run, peers);
    run.unwritten = run.session?.next(maxBodyBytes(peers?.length));
    return this.#write(run);
  }

  /** A later step writes the report. */
  async #survey(run: Run, lane: Lane, peers: readonly string[] | undefined): Promise<void> {
    this.#isSurveying = true;
    lane.surveysAtMs = Infinity;
    const tookMs = await this.#openSession(run, peers);
    lane.surveysAtMs = this.#options.clock.now() + LANE_PAUSE_FACTOR * tookMs;
    this.#isSurveying = false;
  }

  /** Resolves with the time that the responder took. */
  async #openSession(run: Run, peers: readonly string[] | undefined): Promise<number> {
    const { responder, clock } = this.#options;
    const startedAtMs = clock.now();
    const next = await responder
      .start(run.query, run.ended.signal)
      .catch((error: unknown) => () => ({ code: 500, body: messageOf(error) }));
    if (next) run.session = { next, peers };
    else run.ended.abort();
    return clock.now() - startedAtMs;
  }

  /** The name of this replica if it leads, and else one that no pod has. */
  #ifLeader(): string {
    return this.#options.isLeader() ? this.#options.replica : '';
  }

  async #peers(pod: string | undefined): Promise<readonly string[] | undefined> {
    const { responder, replica, replicas } = this.#options;
    if (responder.isOneOfSeveral) return undefined;
    const ready = pod === undefined ? await replicas().catch(() => undefined) : [];
    return ready && [...new Set([...ready, replica])];
  }

  async #write(run: Run): Promise<number> {
    const { query, unwritten, session } = run;
    if (!unwritten) return 0;
    const peers = session?.peers;
    const entry = { ...(await encodeResponse(unwritten, maxBodyBytes(peers?.length))), peers };
    // The uid keeps the response out of a later query of the same name.
    const body = {
      metadata: { uid: query.metadata.uid },
      status: { replicas: { [this.#options.replica]: entry } },
    };
    const storedBytes = await this.#send(query, (path, signal) =>
      this.#options.client.patch(`${path}/status`, { type: 'merge', body }, signal),
    );
    run.unwritten = undefined;
    if (storedBytes === undefined || entry.code !== IN_PROGRESS) run.ended.abort();
    return Math.max(entry.body.length, storedBytes ?? 0);
  }

  async #delete({ query }: Run): Promise<number> {
    await this.#send(query, (path, signal) =>
      this.#options.client.delete(path, { uid: query.metadata.uid }, signal),
    );
    this.#forget(query);
    return 0;
  }

  /**
   * Resolves with the size of the reply, or undefined if the object is gone or replaced. The reply to a patch is the whole
   * object, as it is stored and sent to every watcher.
   */
  async #send(
    { metadata }: TricksterQuery,
    send: (path: string, signal: AbortSignal) => Promise<unknown>,
  ): Promise<number | undefined> {
    const kind = this.#options.findKind();
    if (!kind) return undefined;
    try {
      const reply = await send(objectPath(kind, metadata), AbortSignal.timeout(WRITE_TIMEOUT_MS));
      return Buffer.byteLength(JSON.stringify(reply));
    } catch (error) {
      if ([404, 409, 422].some((status) => isStatus(error, status))) return undefined;
      throw error;
    }
  }
}
