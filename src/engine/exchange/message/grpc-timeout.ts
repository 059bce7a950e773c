import type { RequestHead } from './heads.js';

const UNIT_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 0.001,
  n: 0.000_001,
};

/**
 * How long the caller waits for the end of its call, in ms; 0: it does not say, or what it says is no timeout. At most
 * eight digits and a unit (gRPC over HTTP/2, Timeout).
 */
export function grpcTimeoutOf({ fields }: RequestHead): number {
  const [, digits = '', unit = ''] = /^(\d{1,8})([HMSmun])$/.exec(fields.get('grpc-timeout') ?? '') ?? [];
  // A call without any time left is over at the next tick, not never.
  return digits === '' ? 0 : Math.max(Number(digits) * (UNIT_MS[unit] ?? 0), 1);
}
