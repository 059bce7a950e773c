/** What the kernel knows about the peer and the buffers of a TCP socket, for every transport. */
import { loadSystemCalls, type SystemCalls } from './epoll/system-calls.js';
import type { Connection, SocketProgress } from './transport.js';

/** Data that was retransmitted without any acknowledgement for this long is taken as lost. */
const UNACKNOWLEDGED_MS = 2_500;
/** Offsets in Linux's `struct tcp_info`. */
const RETRANSMITS = 2;
const UNACKED_SEGMENTS = 24;
const LAST_DATA_SENT = 44;
const LAST_DATA_RECEIVED = 52;
const LAST_ACK_RECEIVED = 56;
const SEGMENTS_IN = 140;
const UNSENT_BYTES = 144;
const MIN_ROUND_TRIP_MICROS = 148;
/** Offsets in the result of `SO_MEMINFO`. */
const MEMORY = { received: 0, receiveLimit: 4, sendLimit: 12, unsent: 20 } as const;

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

/** The shortest so far, or 0 if it is unknown. */
export function roundTripMicrosOf(fd: number): number {
  return read(fd) ? info.readUInt32LE(MIN_ROUND_TRIP_MICROS) : 0;
}

/** In bytes, including the kernel's overhead. `unsent` includes what has not been acknowledged. */
export type BufferUsage = Readonly<Record<keyof typeof MEMORY, number>>;

export function bufferUsageOf(fd: number): BufferUsage | undefined {
  if (!read(fd, 'SO_MEMINFO')) return undefined;
  return {
    received: info.readUInt32LE(MEMORY.received),
    receiveLimit: info.readUInt32LE(MEMORY.receiveLimit),
    sendLimit: info.readUInt32LE(MEMORY.sendLimit),
    unsent: info.readUInt32LE(MEMORY.unsent),
  };
}

/** Returns whether the option was set. */
export function setSocketOption(...[fd, option, value]: Parameters<SystemCalls['setOption']>): boolean {
  return systemFor(fd)?.setOption(fd, option, value) === 0;
}

function read(fd: number, option: 'TCP_INFO' | 'SO_MEMINFO' = 'TCP_INFO'): boolean {
  return systemFor(fd)?.readOption(fd, option, info.fill(0)) === 0;
}

function systemFor(fd: number): SystemCalls | null {
  return fd < 0 ? null : availableSystemCalls();
}

export function availableSystemCalls(): SystemCalls | null {
  if (system === undefined) system = tryLoad();
  return system;
}

function tryLoad(): SystemCalls | null {
  try {
    return loadSystemCalls();
  } catch {
    return null;
  }
}
