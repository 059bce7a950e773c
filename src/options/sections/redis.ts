import { Type } from '@sinclair/typebox';

import type {
  RedisEndpoint,
  RedisOptions,
  RedisPassword,
  RedisTls,
} from '../../engine/cache/tiers/tier-options.js';
import { list, section, value } from '../fields.js';
import { integerWithin, oneOf, readDuration, type Reader, readFlag, readName } from '../readers.js';

const readEndpoint: Reader<RedisEndpoint> = (given) => {
  if (typeof given === 'string' && given.startsWith('/')) return { value: { path: given } };
  const url = typeof given === 'string' ? URL.parse(`redis://${given}`) : null;
  const isPlain = url && url.hostname !== '' && url.username === '' && /^\/?$/.test(url.pathname);
  return isPlain
    ? { value: { host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(url.port || 6379) } }
    : { problem: 'must be host:port, such as redis:6379, or the path of a socket' };
};

const tlsSection = section(
  {
    ca_file: Type.Optional(
      value(readName, {
        otherwise: 'those of Node',
        meaning: 'certificates that may have signed that of the server',
      }),
    ),
    server_name: Type.Optional(
      value(readName, { otherwise: 'that of the endpoint', meaning: 'name in the certificate' }),
    ),
    insecure_skip_verify: value(readFlag, { default: false, meaning: 'take any certificate' }),
  },
  (given): RedisTls => ({
    isVerified: !given.insecure_skip_verify,
    ...(given.ca_file !== undefined && { caFile: given.ca_file }),
    ...(given.server_name !== undefined && { serverName: given.server_name }),
  }),
);

const KEYS = {
  client_type: value(oneOf(['standard', 'cluster', 'sentinel']), {
    default: 'standard',
    meaning: 'what the endpoints are: one server, nodes of a cluster, sentinels',
  }),
  endpoint: value(readEndpoint, {
    default: 'redis:6379',
    meaning: 'the server of the provider `redis`; Valkey is as good',
  }),
  endpoints: Type.Optional(
    list(value(readEndpoint, { meaning: '' }), {
      minItems: 1,
      otherwise: '`endpoint` alone',
      meaning: 'nodes of a cluster, or sentinels',
    }),
  ),
  sentinel_master: value(readName, { default: 'mymaster', meaning: 'its name among the sentinels' }),
  sentinel_username: Type.Optional(value(readName, { meaning: 'ACL user on the Sentinels' })),
  sentinel_password_file: Type.Optional(
    value(readName, {
      otherwise: "the server's credentials, if the Sentinels require any",
      meaning: 'file with the password of the Sentinels',
    }),
  ),
  sentinel_password: Type.Optional(
    value(readName, { meaning: 'the password of the Sentinels in plain text; prefer the file' }),
  ),
  username: Type.Optional(value(readName, { meaning: 'of an ACL' })),
  password_file: Type.Optional(
    value(readName, {
      meaning: 'file with the password, such as a mounted Secret; read for each connection',
    }),
  ),
  password: Type.Optional(value(readName, { meaning: 'the password itself, where no file is to be had' })),
  db: value(integerWithin(0, 65_535), { default: 0, meaning: 'number of the database' }),
  key_prefix: value(readName, {
    default: 'trickster',
    meaning: 'before every key: two clusters that use one Redis need two',
  }),
  read_timeout: value(readDuration, {
    default: '250ms',
    meaning: 'what Redis has not given by then is fetched from the backend',
  }),
  write_timeout: value(readDuration, { default: '3s', meaning: 'after that a response is not stored' }),
  dial_timeout: value(readDuration, { default: '5s', meaning: 'for a new connection' }),
  min_retry_backoff: value(readDuration, { default: '50ms', meaning: 'pause before the next connection' }),
  max_retry_backoff: value(readDuration, { default: '2s', meaning: 'the longest such pause' }),
  use_tls: value(readFlag, { default: false, meaning: 'speak TLS, as `tls` says' }),
  tls: tlsSection,
};

/** Redis below memory. */
export const redisSection = section(KEYS, (given): RedisOptions => {
  const password = passwordOf(given.password_file, given.password);
  const sentinelPassword = passwordOf(given.sentinel_password_file, given.sentinel_password);
  return {
    provider: 'redis',
    client: given.client_type,
    endpoints: given.endpoints ?? [given.endpoint],
    sentinelMaster: given.sentinel_master,
    ...(given.sentinel_username !== undefined && { sentinelUsername: given.sentinel_username }),
    ...(sentinelPassword && { sentinelPassword }),
    ...(given.username !== undefined && { username: given.username }),
    ...(password && { password }),
    db: given.db,
    keyPrefix: given.key_prefix,
    readTimeoutMs: given.read_timeout,
    writeTimeoutMs: given.write_timeout,
    connectTimeoutMs: given.dial_timeout,
    retry: { minMs: given.min_retry_backoff, maxMs: given.max_retry_backoff },
    ...(given.use_tls && { tls: given.tls }),
  };
});

function passwordOf(file: string | undefined, text: string | undefined): RedisPassword | undefined {
  if (file !== undefined) return { file };
  return text === undefined ? undefined : { text };
}
