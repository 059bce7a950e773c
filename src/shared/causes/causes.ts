/**
 * Every cause with which the gateway refuses a request or ends a stream or connection. Responses, `tail`, the logs,
 * `trickster_failures_total` and the manual's error tables all read this table. A name that has been released stays.
 */
import type { Cause, CauseTable, ProxyError } from './cause.js';
import { CONNECTION_CAUSES } from './connection-causes.js';
import { HTTP2_CAUSES } from './http2-causes.js';
import { HTTP3_CAUSES } from './http3-causes.js';
import { MESSAGE_CAUSES } from './message-causes.js';
import { REQUEST_CAUSES } from './request-causes.js';
import { UDP_FASTCGI_CAUSES } from './udp-fastcgi-causes.js';

/** The parts of the table, by their heading in the manual. */
export const CAUSE_AREAS: Readonly<Record<string, CauseTable>> = {
  Requests: REQUEST_CAUSES,
  'Invalid messages': MESSAGE_CAUSES,
  'HTTP/1.1, TCP and TLS connections': CONNECTION_CAUSES,
  'HTTP/2': HTTP2_CAUSES,
  'HTTP/3 and QUIC': HTTP3_CAUSES,
  'UDP and FastCGI': UDP_FASTCGI_CAUSES,
};

const TABLE = {
  ...REQUEST_CAUSES,
  ...MESSAGE_CAUSES,
  ...CONNECTION_CAUSES,
  ...HTTP2_CAUSES,
  ...HTTP3_CAUSES,
  ...UDP_FASTCGI_CAUSES,
} as const;

export type CauseId = keyof typeof TABLE;

/** The causes that have a response. */
export type RefusalId = {
  [Id in CauseId]: (typeof TABLE)[Id] extends { status: number } ? Id : never;
}[CauseId];

export const CAUSES: Readonly<Record<CauseId, Cause>> = TABLE;

export const CAUSE_IDS: readonly CauseId[] = Object.keys(TABLE).filter(isCauseId);

export function isCauseId(name: string): name is CauseId {
  return Object.hasOwn(TABLE, name);
}

export function statusOfCause(cause: RefusalId): number {
  return TABLE[cause].status;
}

/** The error type in `Proxy-Status`. `status` is the one that is sent, which some settings can change. */
export function proxyErrorOf(cause: CauseId, status: number): ProxyError {
  if (status === 500) return 'proxy_configuration_error';
  const { error, status: usual } = CAUSES[cause];
  if (error !== undefined) return error;
  if (usual === 502) return 'http_protocol_error';
  if (status === 401 || status === 403) return 'http_request_denied';
  return status >= 400 && status < 500 ? 'http_request_error' : 'proxy_internal_response';
}
