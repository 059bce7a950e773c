import { isRecord } from '../util/is-record.js';

type Line = Readonly<Record<string, unknown>>;

const LEVELS: Readonly<Record<number, string>> = { 40: 'warning: ', 50: 'error: ', 60: 'fatal: ' };

/** Fields that are said otherwise, or that say nothing to a person. */
const LEFT_OUT: ReadonlySet<string> = new Set(
  'level time msg component err problem detail reason kind namespace name revision seconds'.split(' '),
);

/** A JSON line of the log as a person at a terminal reads it: time, level, what it is about, the rest in brackets. */
export function textLine(json: string): string {
  const line: unknown = JSON.parse(json);
  if (!isRecord(line)) return json;
  const time = new Date(String(line['time'])).toTimeString().slice(0, 8);
  const rest = Object.entries(line)
    .filter(([name]) => !LEFT_OUT.has(name))
    .map(([name, value]) => `${name}: ${textOf(value)}`);
  const level = LEVELS[Number(line['level'])] ?? '';
  return `${time} ${level}${sentenceOf(line)}${rest.length === 0 ? '' : ` (${rest.join(', ')})`}\n`;
}

function sentenceOf(line: Line): string {
  const { msg, err, problem, kind, namespace, name, detail } = line;
  const cause = isRecord(err) ? err['message'] : problem;
  const text = detail ?? (cause === undefined ? msg : `${textOf(msg)}: ${textOf(cause)}`);
  if (typeof kind !== 'string' || typeof name !== 'string') return textOf(text);
  const location = typeof namespace === 'string' && namespace !== '' ? `${namespace}/` : '';
  return `${kind} ${location}${name}: ${textOf(text)}`;
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(', ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}
