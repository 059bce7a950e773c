import { isatty } from 'node:tty';

import { pino, type Logger, type LoggerOptions } from 'pino';

import { mappedStack } from './mapped-stack.js';
import { standardOutput } from './standard-output.js';
import { textLine } from './text-lines.js';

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
  const output = standardOutput({ sync: true });
  const text = { write: (line: string) => output.write(textLine(line)) };
  const logger = pino(options, isatty(1) ? text : output);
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
