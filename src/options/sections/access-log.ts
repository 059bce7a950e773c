import { Type } from '@sinclair/typebox';

import {
  compileAccessLogFormat,
  compileField,
} from '../../engine/observability/access-log/access-log-format.js';
import type { AccessLogOptions } from '../../engine/observability/access-log/access-log-writer.js';
import { named, section, value } from '../../shared/formats/options/fields.js';
import { messageOf } from '../../shared/util/errors.js';
import {
  readFlag,
  type Reader,
  readName,
  readShare,
  readText,
} from '../../shared/formats/options/readers.js';

/** Reads a text that `compile` accepts. */
function readCompiled(compile: (text: string) => unknown): Reader<string> {
  return (given) => {
    const reading = readText(given);
    if ('problem' in reading) return reading;
    try {
      compile(reading.value);
      return reading;
    } catch (error) {
      return { problem: messageOf(error) };
    }
  };
}

const readFormat = readCompiled((format) => compileAccessLogFormat({ format }));

export const accessLogSection = section(
  {
    enabled: value(readFlag, {
      default: false,
      isLive: true,
      meaning: 'Writes one line per request, TCP or TLS connection, and UDP session to standard output.',
    }),
    format: value(readFormat, {
      default: 'json',
      isLive: true,
      meaning:
        '`common`, `combined`, `ingress-nginx`, `json`, or a string of [tokens](access-log.md#format-tokens) such as `%h %r %s`.',
    }),
    fields: named(value(readCompiled(compileField), { meaning: '' }), {
      named: 'name',
      default: {},
      isLive: true,
      meaning:
        'Further members of a `json` line, each with [tokens](access-log.md#add-fields) such as `%{X-Tenant}i`.',
    }),
    sample_rate: value(readShare, {
      default: 1,
      isLive: true,
      meaning: 'The fraction of requests and connections to log, from 0 to 1.',
    }),
    tracing_name: Type.Optional(
      value(readName, {
        isLive: true,
        meaning:
          'Sends the lines to the [collector of this tracer](../guides/tracing.md#export-the-access-log) instead of standard output.',
      }),
    ),
    users: value(readFlag, {
      default: false,
      isLive: true,
      meaning: 'Logs the name of the [authenticated](../concepts/authentication.md) user.',
    }),
  },
  ({ sample_rate: sampleRate, tracing_name: tracer, ...same }): AccessLogOptions => ({
    ...same,
    sampleRate,
    ...(tracer !== undefined && { tracer }),
  }),
);
