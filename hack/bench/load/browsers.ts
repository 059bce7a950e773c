import path from 'node:path';
import { freePorts } from '../../../test/support/free-ports.js';
import type { Contender } from '../contenders/contender.js';
import { BINARIES } from '../paths.js';
import { LOAD_CORE, PinnedProcess } from '../pinned-process.js';
import type { LoadResult } from './load-result.js';

export interface BrowserOptions {
  readonly hosts: number;
  readonly clients: number;
  /** Requests per second. */
  readonly rate: number;
}

/** Sends requests for this many seconds. New connections go to `target`. */
export type Browsers = (target: Contender, seconds: number) => Promise<LoadResult>;

/** Starts the clients of `native/browser-load.go`, which keep their connections until `stopAll`. */
export async function startBrowsers(
  { name }: Contender,
  { hosts, clients, rate }: BrowserOptions,
): Promise<Browsers> {
  if (!Number.isInteger(rate) || rate < 1) throw new Error('RATE must be a positive whole number');
  const [port = 0] = await freePorts(1);
  const command = [path.join(BINARIES, 'browser-load'), ...[port, hosts, clients, rate].map(String)];
  await PinnedProcess.start({ name: `${name}-browsers`, core: LOAD_CORE, command, port });
  return async ({ https }, seconds) => {
    const response = await fetch(`http://127.0.0.1:${port}/${seconds}?port=${https}`);
    if (!response.ok) throw new Error(await response.text());
    // Our own program responds with exactly this.
    return (await response.json()) as LoadResult;
  };
}
