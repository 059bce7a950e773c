import { Type } from '@sinclair/typebox';

import type { HealthCheck, HttpProbe } from '../../ir/upstream.js';
import { list, named, section, value } from '../fields.js';
import { integerWithin, oneOf, readDuration, readName, type Reader, readText } from '../readers.js';

const TOKEN = "[A-Za-z0-9!#$%&'*+.^_`|~-]+";

const readPath: Reader<string> = (given) =>
  typeof given === 'string' && /^\/[!-~]*$/.test(given)
    ? { value: given }
    : { problem: 'must be a path that begins with /' };

/** Trickster's bounds: shorter is noise, longer is no check. */
const readProbeTime: Reader<number> = (given) => {
  const reading = readDuration(given);
  if ('value' in reading && reading.value < 100) return { problem: 'must be at least 100ms' };
  return reading;
};

const headers = (meaning: string) =>
  named(value(readText, { meaning: '' }), {
    named: 'header',
    pattern: `^${TOKEN}$`,
    mustBe: 'a header name',
    default: {},
    isLive: true,
    meaning,
  });

const threshold = (meaning: string) => value(integerWithin(1, 100), { default: 3, isLive: true, meaning });

/** In Trickster's words; what it has no word for is in ours. */
const healthCheckSection = section(
  {
    protocol: value(oneOf(['http', 'tcp', 'grpc']), {
      default: 'http',
      isLive: true,
      meaning: '`http` sends a request, `tcp` opens a connection, `grpc` asks by the health protocol of gRPC',
    }),
    verb: value(oneOf(['get', 'head', 'post', 'options']), {
      default: 'GET',
      isLive: true,
      meaning: 'method of the request',
    }),
    path: value(readPath, { default: '/', isLive: true, meaning: 'its path' }),
    query: value(readText, { default: '', isLive: true, meaning: 'its query, without `?`' }),
    host: Type.Optional(
      value(readName, {
        otherwise: "the endpoint's address",
        isLive: true,
        meaning: 'what its Host header says; only endpoints are asked, whatever it is',
      }),
    ),
    headers: headers('its headers'),
    body: value(readText, { default: '', isLive: true, meaning: 'its body' }),
    service: value(readText, {
      default: '',
      isLive: true,
      meaning: 'for `grpc`: what is asked about; the whole server when empty',
    }),
    expected_codes: list(value(integerWithin(100, 599), { meaning: '' }), {
      default: [200],
      isLive: true,
      meaning: 'statuses of good answers',
    }),
    expected_headers: headers('headers that a good answer has, with these values'),
    expected_body: value(readText, {
      default: '',
      isLive: true,
      meaning: 'what the body of a good answer contains',
    }),
    interval: value(readProbeTime, {
      default: '5s',
      isLive: true,
      meaning: 'time between two probes of an endpoint',
    }),
    timeout: value(readProbeTime, { default: '3s', isLive: true, meaning: 'how long an answer may take' }),
    failure_threshold: threshold('bad answers in a row after which an endpoint is out'),
    recovery_threshold: threshold('good answers in a row after which it is back'),
  },
  (given): HealthCheck => ({
    probe: probeOf(given),
    intervalMs: given.interval,
    timeoutMs: given.timeout,
    failureThreshold: given.failure_threshold,
    recoveryThreshold: given.recovery_threshold,
  }),
);

interface GivenProbe {
  readonly protocol: 'http' | 'tcp' | 'grpc';
  readonly verb: string;
  readonly path: string;
  readonly query: string;
  readonly host?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly service: string;
  readonly expected_codes: readonly number[];
  readonly expected_headers: Readonly<Record<string, string>>;
  readonly expected_body: string;
}

function probeOf(given: GivenProbe): HealthCheck['probe'] {
  const { protocol, path, query, host, body, expected_body: answerBody } = given;
  if (protocol === 'tcp') return { type: 'tcp' };
  if (protocol === 'grpc') return { type: 'grpc', service: given.service };
  const probe: HttpProbe = {
    type: 'http',
    method: given.verb.toUpperCase(),
    path: query === '' ? path : `${path}?${query}`,
    ...(host !== undefined && { host }),
    headers: Object.entries(given.headers),
    ...(body !== '' && { body }),
    statuses: given.expected_codes.map((code) => [code, code] as const),
    answerHeaders: Object.entries(given.expected_headers),
    ...(answerBody !== '' && { answerBody }),
  };
  return probe;
}

export const defaultHealthCheckSection = Type.Optional(healthCheckSection);

export const healthChecksSection = named(healthCheckSection, { named: 'name', isLive: true, default: {} });
