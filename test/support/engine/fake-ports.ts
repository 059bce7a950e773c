import type { ThreadPort } from '../../../src/engine/base/threads/thread-channel.js';

/** One end of a pair of ports in one thread. What is posted arrives when `deliver` is called, copied as between threads. */
export class FakePort implements ThreadPort {
  readonly posted: unknown[] = [];
  #listener: ((message: unknown) => void) | undefined;

  postMessage(message: unknown): void {
    this.posted.push(structuredClone(message));
  }

  on(_event: 'message', listener: (message: unknown) => void): void {
    this.#listener = listener;
  }

  receive(message: unknown): void {
    this.#listener?.(message);
  }
}

/** Hands over what both ports posted, until neither has anything more to say. */
export async function deliver(one: FakePort, other: FakePort): Promise<void> {
  while (one.posted.length + other.posted.length > 0) {
    for (const message of one.posted.splice(0)) other.receive(message);
    for (const message of other.posted.splice(0)) one.receive(message);
    await new Promise((resolve) => setImmediate(resolve));
  }
}
