import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';

/** A real server of a database, with made-up data. */
export interface Server {
  readonly port: number;
  /** When its data ends, in seconds since 1970. */
  readonly end: number;
  stop(): Promise<void>;
}

/** Starts a program that does not outlive this one; the result ends it. */
export function start(
  program: string,
  parameters: readonly string[],
  options: SpawnOptions,
): () => Promise<void> {
  const server = spawn(program, parameters, { stdio: ['ignore', 'ignore', 'inherit'], ...options });
  process.once('exit', () => server.kill('SIGKILL'));
  return async () => {
    if (server.exitCode !== null) throw new Error(`${program} ended by itself`);
    const ended = once(server, 'exit');
    // Its data is made anew each time, so it may end at once.
    server.kill('SIGKILL');
    await ended;
  };
}

/** Resolves when an address responds well. */
export async function isReady(url: string): Promise<void> {
  // Attempts are counted instead of time, because the setup of other servers blocks this thread.
  for (let attempt = 0; ; attempt++) {
    const response = await fetch(url).catch(() => undefined);
    if (response?.ok) return;
    if (attempt === 600) throw new Error(`${url} is not ready after a minute`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/** Settled long enough for every default, and on the grid of every step that is queried. */
export function dataEnd(): number {
  return Math.floor(Date.now() / 3_600_000 - 1) * 3600;
}

export async function post(port: number, path: string, body: string, type = 'text/plain'): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${String(port)}${path}`, {
    method: 'POST',
    headers: { 'content-type': type },
    body,
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`POST ${path} failed with ${String(response.status)}: ${text}`);
}
