import { Worker } from 'node:worker_threads';
import { messageOf } from '../../../../util/errors.js';
import { ThreadMethod, ThreadChannel } from '../../../threads/thread-channel.js';

export const VERIFY = new ThreadMethod<{ readonly password: string; readonly stored: string }, boolean>(
  'verify a password',
);

/** Who verifies passwords. Rejects when it cannot be found out whether one is right. */
export interface PasswordVerifier {
  verify(password: string, stored: string): Promise<boolean>;
}

const ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './password-thread.ts' : './password-thread.js',
  import.meta.url,
);
/** More would wait for longer than anybody does. */
const MOST_WAITING = 200;
/** An idle thread costs some megabytes. */
const IDLE_MS = 60_000;

/** Verifies in a thread of its own, which exists while there is something to verify. */
export class PasswordThread implements PasswordVerifier {
  #running: { readonly worker: Worker; readonly channel: ThreadChannel } | undefined;
  #waiting = 0;
  #idle: NodeJS.Timeout | undefined;

  async verify(password: string, stored: string): Promise<boolean> {
    if (this.#waiting >= MOST_WAITING) throw new Error('the password verification queue is full');
    clearTimeout(this.#idle);
    this.#waiting++;
    try {
      const { channel } = (this.#running ??= this.#start());
      return await channel.ask(VERIFY, { password, stored });
    } finally {
      this.#waiting--;
      if (this.#waiting === 0) this.#rest();
    }
  }

  async close(): Promise<void> {
    clearTimeout(this.#idle);
    const running = this.#running;
    // Whoever comes while it ends gets another one.
    this.#running = undefined;
    await running?.worker.terminate();
  }

  #rest(): void {
    this.#idle = setTimeout(() => {
      void this.close();
    }, IDLE_MS).unref();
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
