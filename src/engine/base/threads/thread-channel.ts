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

export class ThreadChannel implements BusLink {
  readonly #port: ThreadPort;
  readonly #responders = new Map<string, (value: unknown) => unknown>();
  readonly #open = new Map<number, PendingCall>();
  #onBusMessage: ((notice: BusMessage) => void) | undefined;
  #lastId = 0;
  #closed: Error | undefined;

  /**
   * Earlier messages wait in the port until this event loop iteration ends, so handlers registered during it miss
   * nothing.
   */
  constructor(port: ThreadPort) {
    this.#port = port;
    port.on('message', (message) => {
      // The port's other end is a ThreadChannel as well.
      if (!this.#closed) this.#receive(message as Message);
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
      this.#send({ type: 'question', id, name: query.name, value }, transfer);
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
    if (!this.#closed) this.#send({ type: 'notice', notice });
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
      this.#send({ type: 'response', id, value: await responder(requested) });
    } catch (error) {
      this.#send({ type: 'failure', id, reason: messageOf(error) });
    }
  }

  #settle(id: number): PendingCall | undefined {
    const open = this.#open.get(id);
    this.#open.delete(id);
    return open;
  }

  #send(message: Message, transfer?: readonly Transferable[]): void {
    this.#port.postMessage(message, transfer);
  }
}
