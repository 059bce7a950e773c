import { prometheusDuration } from './duration.js';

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
