import type { Replica } from '../control-plane/purges/replica-names.js';
import type { Clock } from '../shared/util/async/clock.js';

/** How often the replicas are listed while none can take over, and how long a list may take. */
const CHECK_MS = 1_000;

export interface ShutdownDelay {
  readonly delayMs: number;
  readonly clock: Clock;
  /** The name of this replica. */
  readonly self: string;
  readonly replicas: (() => Promise<readonly Replica[] | undefined>) | undefined;
  /** Asks the clients to reconnect within this time. */
  readonly handOver: (withinMs: number) => void;
}

/**
 * Waits for the delay. Clients are handed over unless the list of replicas shows that no other one is ready, because they
 * could not reconnect. If one becomes ready meanwhile, they are handed over in the rest of the delay.
 */
export async function awaitShutdownDelay(delay: ShutdownDelay, immediately: AbortSignal): Promise<void> {
  const { delayMs, clock, handOver } = delay;
  if (delayMs === 0) return;
  const endAt = clock.now() + delayMs;
  const leftMs = (): number => (immediately.aborted ? 0 : Math.min(endAt - clock.now(), delayMs));
  let isAlone = false;
  while (leftMs() > 0) {
    isAlone = (await findsNoOther(delay, Math.min(CHECK_MS, leftMs()))) ?? isAlone;
    if (!isAlone) break;
    await clock.sleep(Math.min(CHECK_MS, leftMs()), immediately);
  }
  if (leftMs() <= 0) return;
  handOver(leftMs());
  await clock.sleep(leftMs(), immediately);
}

/** Undefined if there is no list within `timeoutMs`. A Service without any pod does not list the replicas. */
async function findsNoOther(
  { self, replicas, clock }: ShutdownDelay,
  timeoutMs: number,
): Promise<boolean | undefined> {
  const done = new AbortController();
  const late = clock.sleep(timeoutMs, done.signal).then(() => undefined);
  const listed = await Promise.race([replicas?.().catch(() => undefined), late]);
  done.abort();
  if (!listed?.length) return undefined;
  return listed.every(({ name, isUnready }) => name === self || isUnready);
}
