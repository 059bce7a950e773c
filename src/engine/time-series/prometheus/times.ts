const SECONDS = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.(\d+))?(?:Z|[+-]\d\d:\d\d)$/;

/** Seconds since 1970, rounded to ms as Prometheus does, or RFC 3339; undefined when it is neither, or finer than ms. */
export function readTime(text: string): number | undefined {
  if (SECONDS.test(text)) {
    const seconds = Number(text);
    const whole = Math.trunc(seconds);
    return whole * 1000 + Math.round((seconds - whole) * 1000);
  }
  const [matched, fraction = ''] = RFC_3339.exec(text) ?? [];
  if (matched === undefined || /[^0]/.test(fraction.slice(3))) return undefined;
  const ms = Date.parse(matched);
  return Number.isNaN(ms) ? undefined : ms;
}

/** The step in ms. Undefined if the text is invalid or finer than a millisecond. */
export function readStep(text: string): number | undefined {
  const ms = SECONDS.test(text) ? Number(text) * 1000 : prometheusDuration(text);
  return ms !== undefined && Number.isInteger(ms) && ms > 0 ? ms : undefined;
}

/** In the order of the groups below. */
const UNIT_MS = [365 * 86_400_000, 7 * 86_400_000, 86_400_000, 3_600_000, 60_000, 1000, 1];
const DURATION =
  /^(?:(\d{1,15})y)?(?:(\d{1,15})w)?(?:(\d{1,15})d)?(?:(\d{1,15})h)?(?:(\d{1,15})m)?(?:(\d{1,15})s)?(?:(\d{1,15})ms)?$/;

/** A duration as Prometheus reads it (`1h30m`, units in this order), in ms. */
export function prometheusDuration(text: string): number | undefined {
  const parts = text === '' ? undefined : DURATION.exec(text)?.slice(1);
  return parts?.reduce((total, count, index) => total + Number(count || 0) * (UNIT_MS[index] ?? 0), 0);
}
