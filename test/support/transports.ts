import { hasEpoll } from '../../src/engine/transport/epoll/system-calls.js';
import type { Transport } from '../../src/engine/transport/transport.js';
import { describeNeeding } from './prerequisites.js';
import { hasReusePort } from '../../src/shared/util/process/reuse-port.js';

/** Those that this system has, the fastest first. */
export const TRANSPORT_NAMES: readonly Transport['name'][] = hasEpoll()
  ? ['epoll', 'handle', 'net']
  : ['handle', 'net'];

export const describeWithEpoll = describeNeeding('Linux with epoll', hasEpoll);
export const describeWithReusePort = describeNeeding('SO_REUSEPORT as on Linux', hasReusePort);
