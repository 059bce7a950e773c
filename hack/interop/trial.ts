/** Plays one scenario through one proxy, between two bystanders. */
import { messageOf } from '../../src/shared/util/errors.js';
import type { Backend } from './backend.js';
import { type Call, DEFAULT_CALL, faultOf, type Outcome, PATTERN, pause, queryOf } from './call.js';
import type { Session } from './clients/client.js';
import type { Clients } from './clients/clients.js';
import { startDistantLink } from './distant-link.js';
import { pathTo } from './route-objects.js';
import type { Scenario } from './scenarios.js';
import { type Link, startSlowLink } from './slow-link.js';
import { type ClientName, type Endpoint, isGrpc, stackOf } from './stacks.js';

export interface Stage {
  readonly clients: Clients;
  readonly backend: Backend;
  /** The proxy's listener for the scenario's client. */
  readonly front: Endpoint;
  /** The route with the scenario's features. `plainFront` leads to the routes without any. */
  readonly route?: { readonly path: string; readonly plainFront: Endpoint; edit(): Promise<void> };
  /** The FastCGI backend from which neighbors download. */
  readonly neighborsBackend?: Backend;
  /** A scenario that takes longer hangs. */
  readonly limitMs: number;
}

const EVENT_GAP_MS = 200;
const CALLS_AFTERWARDS = 3;
/** Their buffered responses take all that the memory budget allows. */
const NEIGHBORS = { count: 8, call: { size: 30_000_000, readPauseMs: 100_000 }, fillMs: 2000 };
const EDIT_AFTER_MS = 300;

let requests = 0;

/** Returns the first fault that the client or a bystander saw, if any. */
export async function runTrial(scenario: Scenario, stage: Stage): Promise<string | undefined> {
  const trial = new Trial(scenario, stage);
  try {
    return await trial.run();
  } finally {
    await trial.close();
  }
}

class Trial {
  readonly #scenario: Scenario;
  readonly #stage: Stage;
  readonly #cleanups: (() => unknown)[] = [];
  readonly #verdict = Promise.withResolvers<string | undefined>();
  #phase: 'the start' | 'the calls' | 'the bystanders' | 'closed' = 'the start';

  constructor(scenario: Scenario, stage: Stage) {
    this.#scenario = scenario;
    this.#stage = stage;
  }

  run(): Promise<string | undefined> {
    const { resolve, promise } = this.#verdict;
    const { limitMs } = this.#stage;
    const timer = setTimeout(() => {
      resolve(`waited ${limitMs / 1000} s for ${this.#phase}`);
    }, limitMs);
    this.#cleanups.push(clearTimeout.bind(undefined, timer));
    this.#play().then(resolve.bind(undefined, undefined), (error: unknown) => {
      resolve(messageOf(error));
    });
    return promise;
  }

  async close(): Promise<void> {
    this.#phase = 'closed';
    this.#stage.backend.thaw();
    for (const cleanup of this.#cleanups.toReversed()) await cleanup();
    await this.#stage.backend.finishRestart();
  }

  async #play(): Promise<void> {
    const { client, before = [] } = this.#scenario;
    const { front } = this.#stage;
    const link = await this.#startLink();
    if (link) this.#cleanups.push(link.close.bind(link));
    const own = await this.#open(client, link?.endpoint ?? front);
    const other = await this.#open(isGrpc(client) ? 'go/grpc' : 'go/http', front);
    const bystanders = [
      await this.#standBy(own, 'the bystander in the same client'),
      await this.#standBy(other, 'the bystander in another client'),
    ];
    if (this.#scenario.neighbors) await this.#startNeighbors();
    this.#enter('the calls');
    for (const call of before) {
      const fault = await this.#start(own, call).fault;
      if (fault !== undefined) throw new Error(`an earlier call: ${fault}`);
    }
    await Promise.all([this.#act(own), this.#edit()]);
    this.#enter('the bystanders');
    await Promise.all(bystanders.map((finish) => finish()));
  }

  async #startNeighbors(): Promise<void> {
    const { route, neighborsBackend } = this.#stage;
    if (!route || !neighborsBackend) throw new Error('only a scenario with features can have neighbors');
    const session = await this.#open('go/http', route.plainFront);
    for (let count = 0; count < NEIGHBORS.count && this.#phase !== 'closed'; count++)
      await this.#start(session, NEIGHBORS.call, pathTo(neighborsBackend)).started;
    await pause(NEIGHBORS.fillMs);
  }

  async #edit(): Promise<void> {
    if (!this.#scenario.edit) return;
    await pause(EDIT_AFTER_MS);
    await this.#stage.route?.edit();
  }

  #pathOf(compress?: boolean): string {
    return this.#stage.route?.path ?? pathTo(this.#stage.backend, compress);
  }

  #startLink(): Promise<Link> | undefined {
    const { client, bytesPerSecond, roundTripMs } = this.#scenario;
    const { front } = this.#stage;
    if (roundTripMs) return startDistantLink(front, roundTripMs);
    // Chromium is told to use QUIC for one port.
    return bytesPerSecond && client !== 'chromium/h3' ? startSlowLink(front, bytesPerSecond) : undefined;
  }

  /** Stops a trial that has failed from going on. */
  #enter(phase: 'the calls' | 'the bystanders'): void {
    if (this.#phase === 'closed') throw new Error('the trial has ended');
    this.#phase = phase;
  }

  async #open(client: ClientName, endpoint: Endpoint): Promise<Session> {
    const session = await this.#stage.clients(client).open(endpoint);
    this.#cleanups.push(() => session.close());
    return session;
  }

  async #act(session: Session): Promise<void> {
    const { rounds = 1, roundGapMs = 0, freeze, mayTimeOut } = this.#scenario;
    const { backend } = this.#stage;
    if (freeze) await backend.freeze();
    const thawed = pause(freeze?.ms ?? 0).then(() => {
      if (freeze?.ms !== undefined && this.#phase !== 'closed') backend.thaw();
    });
    for (let round = 0; round < rounds; round++) {
      const fault = await this.#round(session);
      if (fault !== undefined && !mayTimeOut) throw new Error(`the call: ${fault}`);
      await pause(roundGapMs);
      this.#enter('the calls');
    }
    await thawed;
    backend.thaw();
  }

  /** Returns the first fault of the parallel calls. */
  async #round(session: Session): Promise<string | undefined> {
    const { call, parallel = 1, staggerMs = 0, compress, restart } = this.#scenario;
    const calls: RunningCall[] = [];
    while (calls.length < parallel) {
      calls.push(this.#start(session, call, this.#pathOf(compress)));
      await pause(staggerMs);
    }
    if (restart) {
      await Promise.all(calls.map(({ started, fault }) => Promise.race([started, fault])));
      await this.#stage.backend.restart();
    }
    return (await Promise.all(calls.map(({ fault }) => fault))).find(Boolean);
  }

  /**
   * A bystander keeps an event stream open, and makes small calls that succeed and fail in turn. Resolves when its
   * stream is open. The returned function checks that the stream still delivers, and that further calls work.
   */
  async #standBy(session: Session, name: string): Promise<() => Promise<void>> {
    const { quietMs, client } = this.#scenario;
    const events = {
      size: 1e9,
      chunk: 20,
      gapMs: quietMs ?? EVENT_GAP_MS,
      watch: 1,
      type: 'text/event-stream',
    };
    // The timeout of a route with features would end the stream.
    const stream = this.#start(session, events, pathTo(this.#stage.backend));
    void stream.fault.then((fault) => {
      this.#verdict.resolve(`${name} lost its stream: ${fault}`);
    });
    await stream.started;
    let count = 0;
    const callOnce = async (): Promise<void> => {
      const fault = await this.#start(session, this.#smallCall(count++)).fault;
      if (fault !== undefined) this.#verdict.resolve(`${name} made a call: ${fault}`);
    };
    const keepCalling = async (): Promise<void> => {
      // A process for each call is expensive, and so are many calls in a long scenario.
      for (let gapMs = stackOf(client) === 'curl' ? 500 : 50; ; gapMs = Math.min(2000, gapMs * 1.2)) {
        await pause(gapMs);
        if (this.#phase === 'closed' || this.#phase === 'the bystanders') return;
        await callOnce();
      }
    };
    const calling = quietMs === undefined ? keepCalling() : undefined;
    return async () => {
      await calling;
      for (let done = 0; done < CALLS_AFTERWARDS && this.#phase !== 'closed'; done++) await callOnce();
      await stream.nextProgress();
    };
  }

  #smallCall(count: number): Partial<Call> {
    const { backend, restart } = this.#scenario;
    if (count % 2 === 1) return { status: isGrpc(backend) ? 5 : 404, note: `no such item: ${requests}` };
    // No proxy may repeat a POST that it has sent on a connection which the backend was just closing.
    return restart ? {} : { upload: 100, sized: 1 };
  }

  #start(session: Session, fields: Partial<Call>, path = this.#pathOf()): RunningCall {
    const { backend } = this.#stage;
    const call = { ...DEFAULT_CALL, ...(isGrpc(this.#scenario.backend) ? { status: 0 } : {}), ...fields };
    const number = ++requests;
    let progress = Promise.withResolvers<undefined>();
    const started = progress.promise;
    const startedAt = performance.now();
    const outcome: Promise<Outcome> = session.perform({
      call,
      path,
      query: queryOf({ ...call, number }),
      backend: backend.service,
      token: PATTERN.toString('latin1', number, number + call.tokenBytes),
      onProgress() {
        progress.resolve(undefined);
        progress = Promise.withResolvers();
      },
    });
    const fault = outcome.then((result) => faultOf(call, result, performance.now() - startedAt));
    return { started, fault, nextProgress: () => progress.promise };
  }
}

interface RunningCall {
  /** Resolves when the response body has started. */
  readonly started: Promise<unknown>;
  readonly fault: Promise<string | undefined>;
  nextProgress(): Promise<unknown>;
}
