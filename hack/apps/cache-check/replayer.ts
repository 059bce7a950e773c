/** Repeats recorded requests as each user, directly and through each cache, and collects the faults. */
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { messageOf } from '../../../src/shared/util/errors.js';
import type { Header, Visitor } from '../support/visitor.js';
import type { RecordedRequest } from './recorder.js';
import { Sample } from './sample.js';
import { type Delivery, type Evidence, type Fault, faultOf } from './verdict.js';

/** With these, a response would be empty, compressed or not from the cache. The last two are hop-by-hop. */
const DROPPED_HEADERS = /^(?:if-.*|accept-encoding|cache-control|pragma|connection|upgrade)$/;
/** A page that varies by itself can look like a fault in a few direct responses, but not in this many. */
const DIRECT_SAMPLES = 6;

export interface Finding extends Fault {
  readonly target: string;
  readonly user: string;
}

export class CacheUnderTest {
  readonly findings: Finding[] = [];
  readonly delivered: Delivery[] = [];
  stored = 0;
  /** Responses with the status of the direct one. */
  agreeing = 0;

  constructor(readonly port: number) {}
}

interface Client {
  readonly name: string;
  readonly address: string;
  readonly credentials: readonly Header[];
}

/** What is known about one target. Its replays run one after another. */
class History {
  readonly direct: Sample[] = [];
  readonly replayed = new Set<string>();
  /** The distinct requests whose response a cache has stored. */
  readonly stored = new Map<string, RecordedRequest>();
  queue = Promise.resolve();
}

export interface ReplayOptions {
  readonly backendPort: number;
  readonly caches: readonly CacheUnderTest[];
  /** After this time, no cache may serve an outdated response. */
  readonly ageMs: number;
  /** The request headers that identify a user. */
  readonly credentialHeaders: readonly string[];
}

export class Replayer {
  /** Includes the stranger. */
  readonly users = new Map<string, Visitor>();
  readonly errors: string[] = [];
  replays = 0;
  readonly #options: ReplayOptions;
  readonly #histories = new Map<string, History>();

  constructor(options: ReplayOptions) {
    this.#options = options;
  }

  /** Resolves when the request has been replayed, unless it repeats an earlier one with the same outcome. */
  record({ target, headers }: RecordedRequest, response: Sample): Promise<void> {
    const request = { target, headers: headers.filter(([name]) => !DROPPED_HEADERS.test(name)) };
    const history = this.#histories.get(target) ?? new History();
    this.#histories.set(target, history);
    const outcome = (): string =>
      keyOf(request) +
      (history.stored.size > 0 ? response.digest : `${response.status} ${response.cacheControl}`);
    return this.#enqueue(history, target, async () => {
      if (history.replayed.has(outcome())) return;
      // An edit may have preceded this request.
      if (history.stored.size > 0) await sleep(this.#options.ageMs);
      await this.#replay(request, history);
      history.replayed.add(outcome());
    });
  }

  /** After the last edit, requests everything that a cache has stored. */
  async finish(): Promise<void> {
    await Promise.all(Array.from(this.#histories.values(), ({ queue }) => queue));
    await sleep(this.#options.ageMs);
    for (const [target, history] of this.#histories)
      for (const request of Array.from(history.stored.values()))
        await this.#enqueue(history, target, () => this.#replay(request, history));
  }

  #enqueue(history: History, target: string, step: () => Promise<void>): Promise<void> {
    history.queue = history.queue.then(step).catch((error: unknown) => {
      this.errors.push(`${target}: ${messageOf(error)}`);
    });
    return history.queue;
  }

  async #replay(request: RecordedRequest, history: History): Promise<void> {
    const { backendPort, caches } = this.#options;
    const { target } = request;
    const clients = this.#clientsOf(request);
    const direct = new Map(clients.map((client) => [client, [] as Sample[]]));
    const sampleDirectly = async (): Promise<void> => {
      for (const [client, samples] of direct) samples.push(await this.#send(backendPort, request, client));
    };
    await sampleDirectly();
    const visits: { cache: CacheUnderTest; user: string; seen: Delivery; evidence: Evidence }[] = [];
    const visit = async (cache: CacheUnderTest): Promise<void> => {
      const turns = [...direct];
      // The sender comes again if there is a stored response to get.
      let isStored = false;
      for (const [index, [client, own]] of [...turns, ...turns.slice(0, 1)].entries()) {
        if (index === turns.length && !isStored) break;
        const sample = await this.#send(cache.port, request, client);
        const seen = { sample, target, identity: identityOf(client.credentials) };
        const delivered = [...cache.delivered];
        const others = new Map(
          clients.filter((one) => one !== client).map((one) => [one.name, direct.get(one) ?? []]),
        );
        visits.push({
          cache,
          user: client.name,
          seen,
          evidence: { own, others, earlier: history.direct, delivered },
        });
        cache.delivered.push(seen);
        if (sample.status === own[0]?.status) cache.agreeing++;
        if (!sample.isStored) continue;
        isStored = true;
        cache.stored++;
        history.stored.set(keyOf(request), request);
      }
    };
    await Promise.all(caches.map(visit));
    const isSuspicious = (): boolean => visits.some(({ seen, evidence }) => faultOf(seen, evidence));
    for (let count = 1; count < DIRECT_SAMPLES && isSuspicious(); count++) await sampleDirectly();
    for (const { cache, user, seen, evidence } of visits) {
      const fault = faultOf(seen, evidence);
      if (fault) cache.findings.push({ ...fault, target, user });
    }
    history.direct.push(...[...direct.values()].flat());
    this.replays++;
  }

  /** The sender comes first, so that the sender's response is the one that a cache can store. */
  #clientsOf({ headers }: RecordedRequest): readonly Client[] {
    const credentials = headers.filter(([name]) => this.#options.credentialHeaders.includes(name));
    const known = Array.from(this.users, ([name, { address, credentials: own }]) => ({
      name,
      address,
      credentials: own,
    }));
    const sender = known.find((one) => identityOf(one.credentials) === identityOf(credentials));
    return [
      sender ?? { name: 'the sender', address: '127.2.0.1', credentials },
      ...known.filter((one) => one !== sender),
    ];
  }

  async #send(port: number, { target, headers }: RecordedRequest, client: Client): Promise<Sample> {
    const common = headers.filter(([name]) => !this.#options.credentialHeaders.includes(name));
    const sent = get({
      host: '127.0.0.1',
      port,
      localAddress: client.address,
      agent: false,
      path: target,
      headers: [...common, ...client.credentials].flat(),
      signal: AbortSignal.timeout(120_000),
    });
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return new Sample(response, await buffer(response));
  }
}

function identityOf(credentials: readonly Header[]): string {
  return credentials.map(String).sort().join();
}

function keyOf({ headers }: RecordedRequest): string {
  return headers.filter(([name]) => name !== 'referer').join();
}
