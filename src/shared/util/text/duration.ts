const UNIT_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 7 * 86_400_000,
  y: 365 * 86_400_000,
};

const COMPOUND = /^(?:\d+(?:\.\d+)?(?:ns|us|µs|ms|s|m|h|d|w|y))+$/;
const PART = /(\d+(?:\.\d+)?)(ns|us|µs|ms|s|m|h|d|w|y)/gy;

/**
 * Parses a duration such as `1h30m`, `250ms` or `0s` into milliseconds. This is Trickster's format, a
 * superset of GEP-2257's. Undefined if the text is invalid, which includes a number without a unit.
 */
export function parseDuration(text: string): number | undefined {
  if (!COMPOUND.test(text)) return undefined;
  let total = 0;
  for (const [, amount = '', unit = ''] of text.matchAll(PART))
    total += Number(amount) * (UNIT_MS[unit] ?? 0);
  return total;
}
