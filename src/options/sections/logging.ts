import type { LogLevel } from '../../shared/telemetry/logger.js';
import { section, value } from '../../shared/formats/options/fields.js';
import { oneOf } from '../../shared/formats/options/readers.js';

export interface LoggingOptions {
  readonly level: LogLevel;
}

const LEVELS: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'error', 'silent'];

/** Reads a log level. It ignores case, and accepts the synonyms that other programs use. */
export const readLogLevel = oneOf(
  LEVELS,
  new Map([
    ['warning', 'warn'],
    ['off', 'silent'],
  ]),
);

export const loggingSection = section(
  {
    log_level: value(readLogLevel, {
      default: 'info',
      isLive: true,
      meaning: LEVELS.map((level) => `\`${level}\``).join(', '),
    }),
  },
  (given): LoggingOptions => ({ level: given.log_level }),
);
