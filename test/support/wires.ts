import { hasEpoll } from '../../src/engine/wire/epoll/system-calls.js';
import type { Wire } from '../../src/engine/wire/wire.js';

/** Those that this system has, the fastest first. */
export const WIRE_NAMES: readonly Wire['name'][] = hasEpoll()
  ? ['epoll', 'handle', 'net']
  : ['handle', 'net'];
