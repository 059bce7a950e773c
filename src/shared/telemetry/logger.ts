import { isatty } from 'node:tty';
import { type Logger, type LoggerOptions, pino } from 'pino';

import { isRecord } from '../util/is-record.js';
import { mappedStack } from './mapped-stack.js';
import { standardOutput } from './standard-output.js';

export type { Logger } from 'pino';

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'silent';

/** A log whose level can change. */
export interface AdjustableLog {
  readonly logger: Logger;
  /** Also that of loggers that were made of it. */
  setLevel(level: LogLevel): void;
}

/** JSON lines on standard output, plain text on a terminal. Messages are constant and lower case; what varies goes into fields. */
export function createLog(level: LogLevel): AdjustableLog {
  // A child has a level of its own from its birth on. There is one for each component, made at the start.
  const children: Logger[] = [];
  const options: LoggerOptions = {
    level,
    base: null,
    timestamp: pino.stdTimeFunctions.isoTime,
    serializers: { err: serializeError },
    onChild: (child) => {
      children.push(child);
    },
  };
  const output = standardOutput();
  const isText = isatty(1);
  const logger = pino(options, {
    write: (line) => {
      output.write('process', isText ? textLine(line) : line);
    },
  });
  return {
    logger,
    setLevel: (next) => {
      for (const each of [logger, ...children]) each.level = next;
    },
  };
}

/** Creates a logger with a fixed level. */
export function createLogger(level: LogLevel): Logger {
  return createLog(level).logger;
}

function serializeError(error: Error): unknown {
  const fields = pino.stdSerializers.err(error) as unknown;
  if (typeof fields !== 'object' || fields === null || !('stack' in fields)) return fields;
  return { ...fields, stack: mappedStack(String(fields.stack)) };
}

type Line = Readonly<Record<string, unknown>>;

const LEVELS: Readonly<Record<number, string>> = { 40: 'warning: ', 50: 'error: ', 60: 'fatal: ' };

/** Fields that are printed in another form, or that mean nothing to a reader. */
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
