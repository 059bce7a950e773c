/**
 * What the access log writes for a TCP or TLS connection or a UDP session. The line has the format of the requests' lines,
 * so each value keeps the shape that parsers expect: a status has three digits, and a request line has three words.
 */
import { parseObjectKey, routeObjectOf } from '../../../shared/formats/object-keys.js';
import { ASN, COUNTRY, type GeoField } from '../../../shared/ir/geoip.js';
import { authorityOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import { locate } from '../../pipeline/exchange/client-address/client-location.js';
import { type ConnectionRecord, statusOfConnection } from '../../pipeline/exchange/connection-record.js';
import { clfTime, durationIn, isoTime } from './access-log-tokens.js';
import { type JsonEntry, known, rounded } from './json-entry.js';

type Value = (record: ConnectionRecord, time: Date, argument: string) => string | number | undefined;

const milliseconds = ({ startedAt, endedAt }: ConnectionRecord): number => endedAt - startedAt;
const seconds = (record: ConnectionRecord): string => (milliseconds(record) / 1000).toFixed(3);
const client: Value = (record) => record.client;
const serverName: Value = (record) => record.serverName || undefined;
const received: Value = ({ bytesReceived }) => bytesReceived;
const sent: Value = ({ bytesSent }) => bytesSent;

function endpointOf({ endpoint }: ConnectionRecord): string | undefined {
  return endpoint && `${endpoint.address}:${String(endpoint.port)}`;
}

function locationOf(record: ConnectionRecord, field: GeoField): string | undefined {
  return known(locate({ address: record.client }, field));
}

function upstreamNameOf({ upstream }: ConnectionRecord): string | undefined {
  if (upstream === undefined) return undefined;
  const { namespace, name, section = '' } = parseObjectKey(upstream);
  return `${namespace}-${name}-${section}`;
}

/** By the letter of a token, or by the name in `%{name}x`. A token that is missing here, or has no value, is `-`. */
export const CONNECTION_TOKENS: ReadonlyMap<string, Value> = new Map(
  Object.entries<Value>({
    h: client,
    a: client,
    A: ({ local }) => local.address || undefined,
    p: ({ local }) => local.port,
    t: (_record, time) => clfTime(time),
    r: ({ protocol }) => `${protocol} - -`,
    q: () => '',
    H: ({ protocol }) => protocol,
    v: serverName,
    V: serverName,
    s: statusOfConnection,
    // Parsers of nginx's combined format reject Apache's `-` for no bytes.
    b: sent,
    B: sent,
    I: received,
    D: (record) => Math.round(milliseconds(record) * 1000),
    T: (record, _time, unit) => durationIn(unit, milliseconds(record)),
    backend: ({ backend }) => backend,
    endpoint: endpointOf,
    'path-config': ({ route }) => route,
    listener: ({ listener }) => listener,
    peer: client,
    country: (record) => locationOf(record, COUNTRY),
    asn: (record) => locationOf(record, ASN),
    'would-deny': ({ wouldDeny }) => wouldDeny?.join(','),
    attempts: ({ attempts }) => attempts,
    termination: ({ termination }) => termination,
    cause: ({ cause }) => cause,
    detail: ({ detail }) => detail || undefined,
    namespace: ({ namespace }) => namespace,
    'route-name': ({ route }) => route && routeObjectOf(route).name,
    time_iso8601: (_record, time) => isoTime(time),
    status: statusOfConnection,
    request_length: received,
    request_time: seconds,
    body_bytes_sent: sent,
    proxy_upstream_name: upstreamNameOf,
    proxy_alternative_upstream_name: () => '',
    upstream_addr: ({ endpoint }) => endpoint && authorityOf(endpoint),
    upstream_status: (record) => record.endpoint && statusOfConnection(record),
    upstream_response_length: ({ endpoint, bytesSent }) => endpoint && bytesSent,
    upstream_response_time: (record) => record.endpoint && seconds(record),
  }),
);

/** The members that every request has are present, with the same types. */
export function jsonEntryOfConnection(record: ConnectionRecord, time: Date): Partial<JsonEntry> {
  return {
    time: time.toISOString(),
    listener: record.listener,
    client: record.client,
    country: locationOf(record, COUNTRY),
    asn: locationOf(record, ASN),
    method: '',
    authority: record.serverName,
    path: '',
    protocol: record.protocol,
    status: statusOfConnection(record),
    requestBytes: record.bytesReceived,
    responseBytes: record.bytesSent,
    durationMs: rounded(milliseconds(record)),
    route: record.route,
    backend: record.backend,
    endpoint: endpointOf(record),
    attempts: record.attempts,
    termination: record.termination,
    cause: record.cause,
    wouldDeny: record.wouldDeny,
    detail: record.detail || undefined,
  };
}
