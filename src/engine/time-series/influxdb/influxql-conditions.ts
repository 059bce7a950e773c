import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import { intersect, readTimeBound, type TimeBounds } from './influxql-time.js';

/** A WHERE clause: the window, and the other conditions as written. */
export interface Conditions {
  readonly bounds: TimeBounds;
  readonly others: readonly string[];
}

const COMPARISONS = ['=', '!=', '<>', '<', '<=', '>', '>=', '=~', '!~'] as const;

/** @param nowMs what `now()` means. */
export function readConditions(reader: TokenReader, nowMs: number): Conditions {
  const start = reader.position;
  const first = readConjunction(reader, nowMs);
  if (!reader.is('or')) return first;
  const alternatives = [first];
  while (reader.accept('or')) alternatives.push(readConjunction(reader, nowMs));
  if (alternatives.some(({ bounds }) => bounds.lower !== undefined || bounds.upper !== undefined))
    throw new NotSplittable('time-condition');
  return { bounds: {}, others: [reader.statement.slice(start, reader.lastEnd)] };
}

function readConjunction(reader: TokenReader, nowMs: number): Conditions {
  const all = [readCondition(reader, nowMs)];
  while (reader.accept('and')) all.push(readCondition(reader, nowMs));
  return {
    bounds: all.map(({ bounds }) => bounds).reduce(intersect),
    others: all.flatMap(({ others }) => others),
  };
}

function readCondition(reader: TokenReader, nowMs: number): Conditions {
  if (reader.accept('(')) {
    const inner = readConditions(reader, nowMs);
    reader.expect(')');
    return inner;
  }
  const start = reader.position;
  if (acceptTime(reader)) return { bounds: readTimeBound(reader, nowMs), others: [] };
  readValue(reader);
  if (!COMPARISONS.some((sign) => reader.accept(sign))) throw new NotSplittable('condition');
  readValue(reader);
  return { bounds: {}, others: [reader.statement.slice(start, reader.lastEnd)] };
}

function acceptTime(reader: TokenReader): boolean {
  const isTime = /^"?time"?$/i.test(reader.peek()?.text ?? '');
  if (isTime) reader.next();
  return isTime;
}

/** A tag, a field or a constant. */
function readValue(reader: TokenReader): void {
  if (acceptTime(reader)) throw new NotSplittable('time-condition');
  reader.accept('-');
  const { type } = reader.expectType('name', 'quoted', 'text', 'number', 'regex');
  if ((type === 'name' || type === 'quoted') && reader.accept('::')) reader.expectType('name');
}
