import { LOGS_PATH, TRACES_PATH } from '../../shared/telemetry/tracing/signals.js';
import type { TracerOptions } from '../../shared/telemetry/tracing/span.js';
import { list, named, section, value } from '../../shared/formats/options/fields.js';
import {
  oneOf,
  type Reader,
  readFlag,
  readName,
  readShare,
  readText,
  readTimeLimit,
} from '../../shared/formats/options/readers.js';

/** Reads the collector's address: `host:port` as in Trickster, or a full URL. Returns the URL for spans. */
const readEndpoint: Reader<string> = (given) => {
  const text = typeof given === 'string' ? given : '';
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:')
    return { problem: 'must be the address of a collector, such as http://collector:4318 or collector:4318' };
  if (url.pathname === '/') url.pathname = TRACES_PATH;
  else if (url.pathname.endsWith(LOGS_PATH))
    url.pathname = url.pathname.slice(0, -LOGS_PATH.length) + TRACES_PATH;
  return { value: url.href };
};

const tracerSection = section(
  {
    provider: value(oneOf(['otlp', 'stdout', 'none']), {
      default: 'none',
      meaning:
        '`otlp` exports spans to a collector, `stdout` prints them, and `none` only propagates the trace context.',
    }),
    protocol: value(oneOf(['http', 'http/protobuf']), {
      default: 'http',
      meaning: '`http` exports OTLP as JSON, and `http/protobuf` in its binary encoding.',
    }),
    endpoint: value(readEndpoint, {
      default: 'http://localhost:4318',
      meaning:
        "The collector's URL. The path defaults to `/v1/traces`. If it ends in `/v1/traces` or `/v1/logs`, the gateway uses both, for spans and for log records.",
    }),
    service_name: value(readName, { default: 'trickster', meaning: 'The `service.name` of the spans.' }),
    timeout: value(readTimeLimit, { default: '10s', meaning: 'The timeout for exporting a batch.' }),
    headers: named(value(readText, { meaning: '' }), {
      named: 'header',
      default: {},
      meaning: 'Headers to send to the collector.',
    }),
    disable_compression: value(readFlag, {
      default: false,
      meaning: 'Sends batches without gzip compression.',
    }),
    sample_rate: value(readShare, {
      default: 1,
      meaning:
        "The fraction of new traces to sample, from 0 to 1. Requests with a trace context follow the caller's decision.",
    }),
    tags: named(value(readText, { meaning: '' }), {
      named: 'name',
      default: {},
      meaning: 'Attributes to add to every span and log record.',
    }),
    omit_tags: list(value(readName, { meaning: '' }), {
      default: [],
      meaning: 'Attributes to omit from spans and log records.',
    }),
  },
  (given): TracerOptions => ({
    provider: given.provider,
    endpoint: given.endpoint,
    encoding: given.protocol === 'http' ? 'json' : 'protobuf',
    serviceName: given.service_name,
    timeoutMs: given.timeout,
    headers: given.headers,
    isCompressed: !given.disable_compression,
    sampleRate: given.sample_rate,
    tags: given.tags,
    omittedTags: given.omit_tags,
  }),
);

export const tracingSection = named(tracerSection, { named: 'name', isLive: true, default: {} });
