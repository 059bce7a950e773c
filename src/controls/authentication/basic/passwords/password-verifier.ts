import { Worker } from 'node:worker_threads';
import { messageOf } from '../../../../shared/util/errors.js';
import { ThreadMethod, ThreadChannel } from '../../../../engine/base/threads/thread-channel.js';
import { FairQueue, type Requester } from '../../../../shared/util/async/fair-queue.js';

export const VERIFY = new ThreadMethod<{ readonly password: string; readonly stored: string }, boolean>(
  'verify a password',
);

/** Verifies passwords. Rejects if a password cannot be checked. */
export interface PasswordVerifier {
  verify(password: string, stored: string, requester: Requester): Promise<boolean>;
}

const ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './password-thread.ts' : './password-thread.js',
  import.meta.url,
);
/** A namespace alone may queue three quarters of the capacity. */
const QUEUE = { capacity: 400, maxWaitMs: 10_000 };
/** An idle thread costs some megabytes. */
const IDLE_MS = 60_000;

/** Verifies in a thread of its own, which exists while there is something to verify. */
export class PasswordThread implements PasswordVerifier {
  #running: { readonly worker: Worker; readonly channel: ThreadChannel } | undefined;
  readonly #queue = new FairQueue(QUEUE);
  #idle: NodeJS.Timeout | undefined;

  verify(password: string, stored: string, requester: Requester): Promise<boolean> {
    return this.#queue.run(requester, async () => {
      clearTimeout(this.#idle);
      try {
        const { channel } = (this.#running ??= this.#start());
        return await channel.call(VERIFY, { password, stored });
      } finally {
        this.#idle = setTimeout(() => void this.close(), IDLE_MS).unref();
      }
    });
  }

  async close(): Promise<void> {
    this.#queue.clear();
    clearTimeout(this.#idle);
    const running = this.#running;
    // A call that arrives while the thread exits starts a new one.
    this.#running = undefined;
    await running?.worker.terminate();
  }

  #start(): { readonly worker: Worker; readonly channel: ThreadChannel } {
    const worker = new Worker(ENTRY);
    worker.unref();
    const running = { worker, channel: new ThreadChannel(worker) };
    let reason = 'the thread exited';
    worker.on('error', (error) => {
      reason = messageOf(error);
    });
    worker.on('exit', () => {
      if (this.#running === running) this.#running = undefined;
      running.channel.close(new Error(`the password verification thread stopped: ${reason}`));
    });
    return running;
  }
}
