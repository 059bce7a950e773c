/**
 * One end of a channel between two threads. It carries numbered calls, several of which can be pending, and
 * one-way messages.
 *
 * Every call settles once: with a response, with an error from the other thread, or through `close` when that
 * thread is gone. A response without a pending call is late, and is dropped.
 */
import type { Transferable } from 'node:worker_threads';

import { messageOf } from '../../../shared/util/errors.js';
import type { BusMessage, BusLink } from './message-bus.js';

/** A method that one thread can call on another. Both ends refer to the same constant. */
export class ThreadMethod<Argument, Response> {
  constructor(readonly name: string) {}

  /** Both ends run this program, so the name guarantees the types. */
  readRequest(value: unknown): Argument {
    return value as Argument;
  }

  readResponse(value: unknown): Response {
    return value as Response;
  }
}

type Message =
  | { readonly type: 'question'; readonly id: number; readonly name: string; readonly value: unknown }
  | { readonly type: 'response'; readonly id: number; readonly value: unknown }
  | { readonly type: 'failure'; readonly id: number; readonly reason: string }
  | { readonly type: 'notice'; readonly notice: BusMessage };

/** What `Worker` and `MessagePort` have in common. */
export interface ThreadPort {
  postMessage(message: unknown, transfer?: readonly Transferable[]): void;
  on(event: 'message', listener: (message: unknown) => void): unknown;
}

interface PendingCall {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

/** The other thread should begin its work before this one has ended a long task. */
const MAX_BATCH = 16;

export class ThreadChannel implements BusLink {
  readonly #port: ThreadPort;
  readonly #responders = new Map<string, (value: unknown) => unknown>();
  readonly #open = new Map<number, PendingCall>();
  #onBusMessage: ((notice: BusMessage) => void) | undefined;
  readonly #batched: readonly string[];
  #batch: Message[] = [];
  #lastId = 0;
  #closed: Error | undefined;

  /**
   * Earlier messages wait in the port until this event loop iteration ends, so handlers registered during it miss
   * nothing.
   *
   * `batched` names the frequent methods and topics. Their messages of one task are posted together, and must be plain data
   * that does not change. All messages keep their order.
   */
  constructor(port: ThreadPort, batched: readonly string[] = []) {
    this.#batched = batched;
    this.#port = port;
    port.on('message', (message) => {
      // The port's other end is a ThreadChannel as well.
      for (const one of Array.isArray(message) ? message : [message])
        if (!this.#closed) this.#receive(one as Message);
    });
  }

  /**
   * Rejects with the message of the other thread's error, or with the reason passed to `close`. `transfer` lists the
   * objects in the value whose ownership moves to the other thread.
   */
  call<Argument, Response>(
    query: ThreadMethod<Argument, Response>,
    value: NoInfer<Argument>,
    transfer?: readonly Transferable[],
  ): Promise<Response> {
    if (this.#closed) return Promise.reject(this.#closed);
    const id = (this.#lastId += 1);
    return new Promise((resolve, reject) => {
      this.#send(query.name, { type: 'question', id, name: query.name, value }, transfer);
      this.#open.set(id, {
        resolve: (response) => {
          resolve(query.readResponse(response));
        },
        reject,
      });
    });
  }

  respond<Argument, Response>(
    query: ThreadMethod<Argument, Response>,
    responder: (value: Argument) => Response | Promise<Response>,
  ): void {
    this.#responders.set(query.name, (value) => responder(query.readRequest(value)));
  }

  notify(notice: BusMessage): void {
    if (!this.#closed) this.#send(notice.topic, { type: 'notice', notice });
  }

  onBusMessage(listener: (notice: BusMessage) => void): void {
    this.#onBusMessage = listener;
  }

  /** The other thread is gone. Pending calls reject with the reason, and later messages are dropped. */
  close(reason: Error): void {
    this.#closed = reason;
    for (const { reject } of this.#open.values()) reject(reason);
    this.#open.clear();
  }

  #receive(message: Message): void {
    switch (message.type) {
      case 'question':
        void this.#reply(message.id, message.name, message.value);
        return;
      case 'response':
        this.#settle(message.id)?.resolve(message.value);
        return;
      case 'failure':
        this.#settle(message.id)?.reject(new Error(message.reason));
        return;
      case 'notice':
        this.#onBusMessage?.(message.notice);
    }
  }

  async #reply(id: number, name: string, requested: unknown): Promise<void> {
    try {
      const responder = this.#responders.get(name);
      if (!responder) throw new Error(`no responder for ${name}`);
      this.#send(name, { type: 'response', id, value: await responder(requested) });
    } catch (error) {
      this.#send(name, { type: 'failure', id, reason: messageOf(error) });
    }
  }

  #settle(id: number): PendingCall | undefined {
    const open = this.#open.get(id);
    this.#open.delete(id);
    return open;
  }

  #send(name: string, message: Message, transfer?: readonly Transferable[]): void {
    if (!this.#batched.includes(name)) {
      this.#flush();
      this.#port.postMessage(message, transfer);
    } else if (this.#batch.push(message) === 1) process.nextTick(this.#flush);
    else if (this.#batch.length === MAX_BATCH) this.#flush();
  }

  readonly #flush = (): void => {
    const batch = this.#batch;
    if (batch.length === 0) return;
    this.#batch = [];
    this.#port.postMessage(batch);
  };
}
