import { randomUUID } from 'node:crypto';
import { BroadcastChannel } from 'node:worker_threads';

import type { MessageBus } from '../../../engine/base/threads/message-bus.js';
import type { ThreadChannel } from '../../../engine/base/threads/thread-channel.js';
import type { Requester } from '../../../shared/util/async/fair-queue.js';
import { RulesUnusable, Uninspectable } from './inspector-process.js';
import { type Inspection, LARGE_BYTES } from './inspectors.js';
import {
  ABANDON,
  BODY_OF,
  channelOver,
  CONNECTED,
  POOL_LOST,
  POOL_WANTED,
  RUN,
  SOURCE_OF,
} from './pool-protocol.js';
import type { RuleSource, Verdict } from './protocol.js';

/** How often the pool learns which clients have left. */
const SWEEP_MS = 100;

type Job = Omit<Inspection, 'transaction'> & Partial<Pick<Inspection, 'transaction'>>;

interface Connection {
  readonly channel: Promise<ThreadChannel>;
  readonly close: (reason: Error) => void;
}

/** A message copies all the memory behind a view. */
const alone = (body: Buffer): Uint8Array =>
  body.length === body.buffer.byteLength ? body : new Uint8Array(body);

/** A worker's access to the inspectors that all workers share. It has the methods of `Inspectors`. */
export class InspectorClient {
  readonly #bus: MessageBus;
  readonly #thread: number;
  readonly #jobs = new Map<number, Job>();
  #lastId = 0;
  #connection: Connection | undefined;
  #sweep: NodeJS.Timeout | undefined;

  constructor(bus: MessageBus, thread: number) {
    this.#bus = bus;
    this.#thread = thread;
    bus.subscribe(POOL_LOST, () => {
      this.close('the thread of the inspectors has ended');
    });
  }

  async prepare(source: RuleSource, requester: Requester): Promise<void> {
    await this.inspect({ ...requester, source, body: Buffer.alloc(0) });
  }

  async inspect(job: Job): Promise<Verdict> {
    const { namespace, source, transaction, body } = job;
    const id = ++this.#lastId;
    this.#jobs.set(id, job);
    try {
      const channel = await (this.#connection ??= this.#connect()).channel;
      this.#watchClients(channel);
      const sent = body.length > LARGE_BYTES ? body.length : alone(body);
      const result = await channel.call(RUN, { id, namespace, key: source.key, transaction, body: sent });
      if ('unusable' in result) throw new RulesUnusable(result.unusable);
      if ('uninspectable' in result) throw new Uninspectable(result.uninspectable);
      return result;
    } finally {
      this.#jobs.delete(id);
    }
  }

  close(reason = 'the gateway is shutting down'): void {
    this.#connection?.close(new Error(reason));
    this.#connection = undefined;
    clearTimeout(this.#sweep);
    this.#sweep = undefined;
  }

  #connect(): Connection {
    const name = randomUUID();
    const port = new BroadcastChannel(name);
    const channel = channelOver(port);
    const connected = Promise.withResolvers<ThreadChannel>();
    channel.respond(CONNECTED, () => {
      connected.resolve(channel);
    });
    channel.respond(SOURCE_OF, (id) => this.#job(id).source);
    channel.respond(BODY_OF, (id) => alone(this.#job(id).body));
    this.#bus.publish(POOL_WANTED, { thread: this.#thread, name });
    return {
      channel: connected.promise,
      close: (reason) => {
        connected.reject(reason);
        channel.close(reason);
        port.close();
      },
    };
  }

  #job(id: number): Job {
    const job = this.#jobs.get(id);
    if (!job) throw new Error('the inspection has ended');
    return job;
  }

  #watchClients(channel: ThreadChannel): void {
    this.#sweep ??= setTimeout(() => {
      this.#sweep = undefined;
      const left = [...this.#jobs].flatMap(([id, job]) => (job.isWaiting() ? [] : [id]));
      // The jobs themselves report a closed channel.
      if (left.length > 0) channel.call(ABANDON, left).catch(() => undefined);
      if (this.#jobs.size > 0) this.#watchClients(channel);
    }, SWEEP_MS).unref();
  }
}
