/** What the kernel knows about the peer of a TCP socket, and the options that depend on it, for every transport. */
import { loadSystemCalls, type SystemCalls } from './epoll/system-calls.js';
import type { Connection, SocketProgress } from './transport.js';

/** Data that was retransmitted without any acknowledgement for this long is taken as lost. */
const UNACKNOWLEDGED_MS = 2_500;
/** Offsets in Linux's `struct tcp_info`. */
const STATE = 0;
const RETRANSMITS = 2;
const UNACKED_SEGMENTS = 24;
const LAST_DATA_SENT = 44;
const LAST_DATA_RECEIVED = 52;
const LAST_ACK_RECEIVED = 56;
const SEGMENTS_IN = 140;
const UNSENT_BYTES = 144;
const MIN_ROUND_TRIP_MICROS = 148;
const TCP_CLOSE = 7;

const info = Buffer.alloc(MIN_ROUND_TRIP_MICROS + 4);
/** Null if the system calls are unavailable. */
let system: SystemCalls | null | undefined;

/**
 * Implements `Connection.probePeer`. `TCP_USER_TIMEOUT` is no alternative, because it also ends the connection to a live
 * peer that pauses an upload.
 */
export function probePeer(fd: number): boolean {
  if (!read(fd)) return true;
  return info[RETRANSMITS] === 0 || info.readUInt32LE(LAST_ACK_RECEIVED) < UNACKNOWLEDGED_MS;
}

/** Implements `Connection.progress`. */
export function progressOf(fd: number): SocketProgress | undefined {
  // A sandbox such as gVisor leaves most fields at zero, which would read as progress.
  if (!read(fd) || info.readUInt32LE(SEGMENTS_IN) === 0) return undefined;
  const sentMs = info.readUInt32LE(LAST_DATA_SENT);
  const hasQueue = info.readUInt32LE(UNACKED_SEGMENTS) > 0 || info.readUInt32LE(UNSENT_BYTES) > 0;
  return {
    // A peer that does not read still acknowledges probes, and one that has vanished still gets retransmissions.
    stalledMs: hasQueue ? Math.max(sentMs, info.readUInt32LE(LAST_ACK_RECEIVED)) : Infinity,
    quietMs: Math.min(sentMs, info.readUInt32LE(LAST_DATA_RECEIVED)),
  };
}

/**
 * See {@link SocketProgress.stalledMs}. The kernel reports room only when a third of its buffer is free, which may take a
 * slow peer minutes, so a timer asks here before it gives up.
 */
export function stalledMsOf(connection: Pick<Connection, 'progress'> | undefined): number {
  return connection?.progress?.()?.stalledMs ?? Infinity;
}

/** The bytes that wait in the kernel. A reset has discarded them. */
export function unsentBytesOf(fd: number): number {
  return read(fd) && info[STATE] !== TCP_CLOSE ? info.readUInt32LE(UNSENT_BYTES) : 0;
}

/** Fixes the size of the receive buffer, unless the round trip is longer than `maxMicros`. Returns whether it did. */
export function limitReceiveBuffer(fd: number, bytes: number, maxMicros: number): boolean {
  const micros = read(fd) ? info.readUInt32LE(MIN_ROUND_TRIP_MICROS) : 0;
  if (micros === 0 || micros > maxMicros) return false;
  // Only automatic tuning would raise the window above its initial size.
  system?.setOption(fd, 'TCP_WINDOW_CLAMP', 2 * bytes);
  return system?.setOption(fd, 'SO_RCVBUF', bytes) === 0;
}

/** Lets the kernel tune the receive buffer again. That needs Linux 5.14. */
export function releaseReceiveBuffer(fd: number): boolean {
  return fd >= 0 && system?.setOption(fd, 'SO_BUF_LOCK', 0) === 0;
}

function read(fd: number): boolean {
  if (system === undefined) system = tryLoad();
  return system !== null && fd >= 0 && system.readTcpInfo(fd, info.fill(0)) >= 0;
}

function tryLoad(): SystemCalls | null {
  try {
    return loadSystemCalls();
  } catch {
    return null;
  }
}
