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

  if (delay.staysReady && delayMs > 0) {
    // A client that the load balancer sends back must still reach this pod, so the handover ends with the readiness.
    // A replica that becomes ready later does not count, because the load balancer has yet to accept its node.
    const readyMs = Math.max(delayMs - UNREADY_MS, delayMs / 2);
    const isAlone = await findsNoOther(delay, Math.min(CHECK_MS, readyMs));
    if (isAlone !== true && leftOf(readyMs) > 0) handOver(leftOf(readyMs));
    if (leftOf(readyMs) > 0) await clock.sleep(leftOf(readyMs), immediately);
    delay.turnUnready();
  } else {
    delay.turnUnready();
    let isAlone = false;
    while (leftOf(delayMs) > 0) {
      isAlone = (await findsNoOther(delay, Math.min(CHECK_MS, leftOf(delayMs)))) ?? isAlone;
      if (!isAlone) break;
      await clock.sleep(Math.min(CHECK_MS, leftOf(delayMs)), immediately);
    }
    if (leftOf(delayMs) > 0) handOver(leftOf(delayMs));
  }
  if (leftOf(delayMs) > 0) await clock.sleep(leftOf(delayMs), immediately);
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
