import { withoutMapping } from '../formats/network/canonical-address.js';
import { CAUSES, type CauseId } from './causes.js';

/** The other end of a connection, as far as it is known. A `DownstreamContext` is one. */
export interface CausePeer {
  /** `Listener.key`. Absent for a backend. */
  readonly listener?: string | undefined;
  readonly remoteAddress?: string | undefined;
  /** The peer is a client of a TCP, TLS or UDP route, which `tail` shows by its `ConnectionRecord` instead. */
  readonly isRelayed?: boolean | undefined;
}

export type CauseListener = (cause: CauseId, peer: CausePeer | undefined, detail: string) => void;

/** Of this thread. */
const listeners = new Set<CauseListener>();
let skipsRoutine = false;

/**
 * Reports that the gateway ends a stream or connection on its own initiative. The data plane counts the cause, logs it at
 * a limited rate and shows it in `tail`. A refused request is reported by its exchange or by `ExchangeRunner.reject` instead.
 *
 * @param detail adds to the text of the cause. It must hold no header value or body of the peer.
 */
export function reportCause(cause: CauseId, peer?: CausePeer, detail = ''): void {
  if (skipsRoutine && CAUSES[cause].isRoutine) return;
  const remoteAddress = peer?.remoteAddress && withoutMapping(peer.remoteAddress);
  const reported =
    remoteAddress === peer?.remoteAddress
      ? peer
      : { listener: peer?.listener, remoteAddress, ...(peer?.isRelayed && { isRelayed: true }) };
  for (const listener of listeners) listener(cause, reported, detail);
}

/** Returns the function that ends the subscription. */
export function watchCauses(listener: CauseListener): () => void {
  listeners.add(listener);
  return () => {
    listeners.delete(listener);
  };
}

/** For the warm-up, whose data plane shares this thread: its ordinary closes cannot be told from those of real traffic. */
export async function withoutRoutineCauses<T>(work: () => Promise<T>): Promise<T> {
  skipsRoutine = true;
  try {
    return await work();
  } finally {
    skipsRoutine = false;
  }
}
