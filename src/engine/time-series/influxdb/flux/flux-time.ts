import { NotSplittable } from '../../syntax/statement-tokens.js';
import { readDate } from '../influxql-time.js';
import { nanosecondsOf } from '../influxql-tokens.js';

const NS_PER_SECOND = 1_000_000_000n;
const LATEST = 2n ** 63n - 1n;

/**
 * `-1h30m` in ns.
 * @throws NotSplittable
 */
export function durationOf(text: string): bigint {
  if (!/^-?(\d+(ns|us|ms|[smhdw]))+$/.test(text)) throw new NotSplittable('duration');
  return (text.startsWith('-') ? -1n : 1n) * nanosecondsOf(text.replaceAll('us', 'u'));
}

/**
 * A bound of `range` in ns since 1970: a date, seconds since 1970, `now()`, or a duration from now.
 * @throws NotSplittable
 */
export function momentOf(text: string, nowMs: number): bigint {
  const now = BigInt(nowMs) * 1_000_000n;
  if (text === 'now()') return now;
  const moment = /^\d+$/.test(text)
    ? BigInt(text) * NS_PER_SECOND
    : (readDate(text) ?? now + durationOf(text));
  if (moment < 0n || moment > LATEST) throw new NotSplittable('window');
  return moment;
}

/** RFC 3339 without zeros at the end of the fraction, as Flux writes it. */
export function printMoment(ns: bigint): string {
  const whole = new Date(Number(ns / NS_PER_SECOND) * 1000).toISOString().slice(0, 19);
  const fraction = String(ns % NS_PER_SECOND)
    .padStart(9, '0')
    .replace(/0{1,9}$/, '');
  return fraction === '' ? `${whole}Z` : `${whole}.${fraction}Z`;
}
