/**
 * Runs TricksterQueries. One loop does all the work, one step at a time, and the namespaces take turns. A step writes one
 * response or deletes one object, and the pauses after it limit what a namespace can cost the API server and this thread.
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
  /** Set by the first step. */
  session?: { readonly next: NextResponse; readonly peers: readonly string[] | undefined };
  /** Kept until it is written. */
  unwritten?: QueryResponse | undefined;
}

interface Lane {
  /** By key, oldest first. */
  readonly runs: Map<string, Run>;
  pausedUntilMs: number;
}

/** Resolves with the number of bytes that it has written. */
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

export class QueryRunner {
  readonly #options: QueryRunnerOptions;
  /** By namespace, in the order of their turns. */
  readonly #lanes = new Map<string, Lane>();
  readonly #stopped = new AbortController();
  #latest: Queries = new Map();
  #known: Queries = this.#latest;
  /** How long the responder took in the current step. */
  #workMs = 0;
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
      const lane = this.#lanes.get(query.metadata.namespace) ?? { runs: new Map(), pausedUntilMs: 0 };
      const expiresAtMs = nowMs + query.spec.ttlSeconds * 1000;
      lane.runs.set(key, { query, expiresAtMs, ended: new AbortController() });
      this.#lanes.set(query.metadata.namespace, lane);
    }
    this.#known = this.#latest;
    // An empty lane stays for the rest of its pause, or deleting a query would end the pause.
    for (const [namespace, { runs, pausedUntilMs }] of this.#lanes)
      if (runs.size === 0 && pausedUntilMs <= nowMs) this.#lanes.delete(namespace);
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

  #nextStep({ runs }: Lane): Step | undefined {
    let position = 0;
    for (const run of runs.values()) {
      const step = this.#stepOf(run);
      if (step || ++position === MAX_QUERIES) return step;
    }
    return undefined;
  }

  #stepOf(run: Run): Step | undefined {
    const { clock, isLeader, responder } = this.#options;
    if (clock.now() >= run.expiresAtMs) {
      run.ended.abort();
      return isLeader() ? () => this.#delete(run) : undefined;
    }
    if (run.ended.signal.aborted || !responder.isReady) return undefined;
    if (!run.session) return () => this.#start(run);
    run.unwritten ??= run.session.next(maxBodyBytes(run.session.peers?.length));
    return run.unwritten && (() => this.#write(run));
  }

  async #start(run: Run): Promise<number> {
    const { responder, replica, clock } = this.#options;
    const { query, ended } = run;
    // Each replica has a cache of its own, so advice is not added up.
    const { pod = query.spec.command === 'advise' ? this.#ifLeader() : undefined } = query.spec;
    if ((pod ?? replica) !== replica) {
      ended.abort();
      return 0;
    }
    const peers = await this.#peers(pod);
    const startedAtMs = clock.now();
    const next = await responder
      .start(query, ended.signal)
      .catch((error: unknown) => () => ({ code: 500, body: messageOf(error) }));
    this.#workMs = clock.now() - startedAtMs;
    if (!next) ended.abort();
    else {
      run.session = { next, peers };
      run.unwritten = next(maxBodyBytes(peers?.length));
    }
    return this.#write(run);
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
    const isWritten = await this.#send(query, (path, signal) =>
      this.#options.client.patch(`${path}/status`, { type: 'merge', body }, signal),
    );
    run.unwritten = undefined;
    if (!isWritten || entry.code !== IN_PROGRESS) run.ended.abort();
    return entry.body.length;
  }

  async #delete({ query }: Run): Promise<number> {
    await this.#send(query, (path, signal) =>
      this.#options.client.delete(path, { uid: query.metadata.uid }, signal),
    );
    this.#forget(query);
    return 0;
  }

  /** Resolves with false if the object is gone or replaced. */
  async #send(
    { metadata }: TricksterQuery,
    send: (path: string, signal: AbortSignal) => Promise<unknown>,
  ): Promise<boolean> {
    const kind = this.#options.findKind();
    if (!kind) return false;
    try {
      await send(objectPath(kind, metadata), AbortSignal.timeout(WRITE_TIMEOUT_MS));
      return true;
    } catch (error) {
      if ([404, 409, 422].some((status) => isStatus(error, status))) return false;
      throw error;
    }
  }
}
