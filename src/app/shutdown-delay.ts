import type { Replica } from '../control-plane/purges/replica-names.js';
import type { Clock } from '../shared/util/async/clock.js';

/** How often the replicas are listed while none can take over, and how long a list may take. */
const CHECK_MS = 1_000;
/** MetalLB announces an address from every node with a serving endpoint, so a pod must turn unready before it closes its ports. */
const UNREADY_MS = 5_000;

export interface ShutdownDelay {
  readonly delayMs: number;
  readonly clock: Clock;
  /** The name of this replica. */
  readonly self: string;
  readonly replicas: (() => Promise<readonly Replica[] | undefined>) | undefined;
  /**
   * True for a ready pod that clients reach through a Service. Its deletion already signals the load balancer, and with
   * `externalTrafficPolicy: Local`, kube-proxy drops the node's connections once the pod fails its readiness probe (KEP-1669).
   */
  readonly staysReady: boolean;
  readonly turnUnready: () => void;
  /** Asks the clients to reconnect within this time. */
  readonly handOver: (withinMs: number) => void;
}

/** Waits for the delay. Clients are handed over only while they can reconnect. */
export async function awaitShutdownDelay(delay: ShutdownDelay, immediately: AbortSignal): Promise<void> {
  const { delayMs, clock, handOver } = delay;
  const startedAt = clock.now();
  const leftOf = (totalMs: number): number =>
    immediately.aborted ? 0 : Math.min(startedAt + totalMs - clock.now(), totalMs);

  const readyMs = delay.staysReady ? Math.max(delayMs - UNREADY_MS, delayMs / 2) : 0;
  // A client that the load balancer sends back must still reach this pod, so this handover ends with the readiness.
  const isHandedOver =
    readyMs > 0 && (await findsNoOther(delay, Math.min(CHECK_MS, readyMs))) !== true && leftOf(readyMs) > 0;
  if (isHandedOver) handOver(leftOf(readyMs));
  if (leftOf(readyMs) > 0) await clock.sleep(leftOf(readyMs), immediately);
  delay.turnUnready();
  // A replica that became ready later gets the clients only now, so that the load balancer has had time to accept its node.
  if (!isHandedOver) await handOverToNext(delay, () => leftOf(delayMs), immediately);
  if (leftOf(delayMs) > 0) await clock.sleep(leftOf(delayMs), immediately);
}

/** Hands the clients over as soon as another replica is ready, or at once if the replicas are unknown. */
async function handOverToNext(
  delay: ShutdownDelay,
  leftMs: () => number,
  immediately: AbortSignal,
): Promise<void> {
  let isAlone = false;
  while (leftMs() > 0) {
    isAlone = (await findsNoOther(delay, Math.min(CHECK_MS, leftMs()))) ?? isAlone;
    if (!isAlone) break;
    await delay.clock.sleep(Math.min(CHECK_MS, leftMs()), immediately);
  }
  if (leftMs() > 0) delay.handOver(leftMs());
}

/** The manifests pass both addresses. A pod with `hostNetwork` has the address of its node. */
export function usesHostNetwork(): boolean {
  const { TRICKSTER_POD_IP: pod, TRICKSTER_NODE_IP: node } = process.env;
  return pod !== undefined && pod === node;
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
