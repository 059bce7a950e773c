import { Type } from '@sinclair/typebox';

import type { ListenerSettings } from '../../ir/listener.js';
import { list, named, section, value } from '../fields.js';
import {
  integerWithin,
  readAddressRange,
  readDuration,
  readFlag,
  readTimeLimit,
  sizeFrom,
  type Reader,
} from '../readers.js';

const PORT = '[1-9]\\d{0,3}|[1-5]\\d{4}|6[0-4]\\d{3}|65[0-4]\\d{2}|655[0-2]\\d|6553[0-5]';

const readHeaderName: Reader<string> = (given) =>
  typeof given === 'string' && /^[\w-]+$/.test(given)
    ? { value: given.toLowerCase() }
    : { problem: 'must be a header name, such as CF-Connecting-IP' };

const listenerSection = section(
  {
    connections_limit: value(integerWithin(0, Number.MAX_SAFE_INTEGER), {
      default: 0,
      meaning: 'open connections; 0 is no limit',
    }),
    read_header_timeout: value(readTimeLimit, {
      default: '10s',
      meaning:
        'time for a whole request head; `0s` is no limit. With `0s` or from `10s` on, and no `connections_limit`, the `epoll` transport accepts an HTTP or TLS client with its first bytes, a silent one after a second',
    }),
    keep_alive_timeout: value(readTimeLimit, {
      default: '75s',
      meaning:
        'time that a client may keep a connection open without a request; `0s` is no limit. A load balancer in front must close first: set it higher than its own',
    }),
    stream_idle_timeout: value(readDuration, {
      default: '0s',
      meaning:
        'WebSockets, answers that have begun (such as server-sent events) and TCP connections end after so long without a byte; `0s` is no limit. Peers that are gone are noticed without it',
    }),
    udp_sessions_limit: value(integerWithin(1, 1_000_000), {
      default: 1024,
      meaning:
        'clients of a UDPRoute that a worker knows at a time, each with a socket of its own; one more ends a [session](../concepts/streams.md#udp) that is quiet',
    }),
    udp_idle_timeout: value(readTimeLimit, {
      default: '60s',
      meaning:
        'such a session ends after so long without a datagram; `0s` is no limit. A few seconds are enough for DNS',
    }),
    max_request_body_size_bytes: value(sizeFrom(-1), {
      default: 10_485_760,
      meaning: 'larger bodies are 413; -1 is no limit',
    }),
    proxy_protocol: value(readFlag, {
      default: false,
      meaning: 'connections begin with a PROXY protocol header, v1 or v2',
    }),
    trusted_proxies: list(value(readAddressRange, { meaning: '' }), {
      default: [],
      meaning: 'addresses and ranges whose `Forwarded` and `X-Forwarded-*` are believed',
    }),
    client_address_header: Type.Optional(
      value(readHeaderName, {
        meaning: 'header in which trusted proxies send the client address, such as `CF-Connecting-IP`',
        otherwise: '`X-Forwarded-For`, then `Forwarded`',
      }),
    ),
  },
  (given): ListenerSettings => ({
    connectionsLimit: given.connections_limit,
    readHeaderTimeoutMs: given.read_header_timeout,
    keepAliveTimeoutMs: given.keep_alive_timeout,
    streamIdleTimeoutMs: given.stream_idle_timeout,
    udpSessionsLimit: given.udp_sessions_limit,
    udpIdleTimeoutMs: given.udp_idle_timeout,
    maxRequestBodyBytes: given.max_request_body_size_bytes,
    proxyProtocol: given.proxy_protocol,
    trustedProxies: given.trusted_proxies,
    ...(given.client_address_header !== undefined && { clientAddressHeader: given.client_address_header }),
  }),
);

/** Tuning of sockets: `default`, and by port for what differs there. */
export const listenersSection = named(listenerSection, {
  named: 'default or port',
  pattern: `^(?:default|${PORT})$`,
  mustBe: 'default or a port, such as 443',
  likely: ['default'],
  isLive: true,
  default: { default: {} },
});
