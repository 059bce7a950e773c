import { MemoryLease } from '../../../shared/util/memory-budget.js';

/** Clients decide how much QUIC holds, so all of it has the fair share of one namespace. No real one has this name. */
export function quicLease(): MemoryLease {
  return new MemoryLease('http3', '(http3)');
}
