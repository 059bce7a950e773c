import { slidingLimit } from '../annotations/nginx/limits.js';
import type { ServedIngress } from '../served-ingress.js';
import type { Finding } from './finding.js';

const PREFIX = 'nginx.ingress.kubernetes.io/';
const RATES = [
  ['limit-rps', 'second', 1000],
  ['limit-rpm', 'minute', 60_000],
] as const;

/** The converted limit has other numbers than its annotation, which would look like a mistake without an explanation. */
export function explainRateLimits({ ingress, features }: ServedIngress): readonly Finding[] {
  return RATES.flatMap(([annotation, unit, unitMs]) => {
    const rate = Number(ingress.metadata.annotations?.[PREFIX + annotation]);
    const burstOf = (limit = 0): number => (limit - 1) / rate;
    const { limit, window = '' } =
      features.traffic?.rateLimits?.find(
        (one) =>
          Number.isInteger(burstOf(one.limit)) &&
          slidingLimit(rate, unitMs, burstOf(one.limit)).window === one.window,
      ) ?? {};
    if (limit === undefined) return [];
    const atOnce = `${String(limit)} requests at once (${String(rate)} × limit-burst-multiplier ${String(burstOf(limit))}, plus one)`;
    return {
      what: PREFIX + annotation,
      message: `becomes limit: ${String(limit)}, window: ${window}. nginx allows ${atOnce}, and this window keeps the average of ${String(rate)} per ${unit}`,
      effect: 'none',
    };
  });
}
