import { loadSystemCalls, type SystemCalls } from './epoll/system-calls.js';

/** Data that was retransmitted without any acknowledgement for this long is taken as lost. */
const UNACKNOWLEDGED_MS = 2_500;
/** Offsets in Linux's `struct tcp_info`. */
const RETRANSMITS = 2;
const LAST_ACK_RECEIVED = 56;

const info = Buffer.alloc(LAST_ACK_RECEIVED + 4);
/** Null if the system calls are unavailable. */
let system: SystemCalls | null | undefined;

/**
 * Implements `Connection.probePeer`. `TCP_USER_TIMEOUT` is no alternative, because it also ends the connection to a live
 * peer that pauses an upload.
 */
export function probePeer(fd: number): boolean {
  if (system === undefined) system = tryLoad();
  if (!system || fd < 0 || system.readTcpInfo(fd, info) < 0) return true;
  return info[RETRANSMITS] === 0 || info.readUInt32LE(LAST_ACK_RECEIVED) < UNACKNOWLEDGED_MS;
}

function tryLoad(): SystemCalls | null {
  try {
    return loadSystemCalls();
  } catch {
    return null;
  }
}
