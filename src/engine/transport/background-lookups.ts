/**
 * The process has two threads for getaddrinfo, and a silent name blocks one. The background lookups of all workers therefore
 * take turns, which leaves the other thread to requests.
 */
import { setTimeout } from 'node:timers/promises';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const KEY = 'background lookups';
/** A turn expires, because its worker may have been terminated. */
const MAX_TURN_NS = 60_000_000_000n;
const RETRY_MS = 50;

const inherited = getEnvironmentData(KEY);
/** When the current turn expires, or 0. */
const expiry = inherited instanceof BigInt64Array ? inherited : new BigInt64Array(new SharedArrayBuffer(8));
let latest: Promise<unknown> = Promise.resolve();

/** Call it before starting a worker. */
export function shareLookupTurns(): void {
  setEnvironmentData(KEY, expiry);
}

/** `lookUp` must not reject. */
export function lookUpInTurn<T>(lookUp: () => Promise<T>): Promise<T> {
  const result = latest.then(async () => {
    const turn = await takeTurn();
    return lookUp().finally(() => Atomics.compareExchange(expiry, 0, turn, 0n));
  });
  latest = result;
  return result;
}

async function takeTurn(): Promise<bigint> {
  for (;;) {
    const seen = Atomics.load(expiry, 0);
    const now = process.hrtime.bigint();
    const turn = now + MAX_TURN_NS;
    if (seen < now && Atomics.compareExchange(expiry, 0, seen, turn) === seen) return turn;
    await setTimeout(RETRY_MS, undefined, { ref: false });
  }
}
