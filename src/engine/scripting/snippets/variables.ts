import { type ObjectKey, parseObjectKey } from '../../../shared/formats/object-keys.js';
import { escapeHighBytes } from '../../../shared/formats/http/paths.js';
import { authorityOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import { X509Certificate } from 'node:crypto';
import { hostname } from 'node:os';

import { VARIABLE_FAMILIES, type VariableFamily, type VariableName } from '../../../shared/ir/snippet.js';
import { GEO_VARIABLES, type GeoField } from '../../../shared/ir/geoip.js';
import { locate } from '../../pipeline/exchange/client-address/client-location.js';
import { directivesOf } from '../../pipeline/exchange/caching/cache-directives.js';
import { isVerifiedHeader } from '../../pipeline/exchange/authentication/caller.js';
import type { SnippetExchange } from '../../pipeline/exchange/exchange.js';
import { cookiePairsOf } from '../../pipeline/exchange/message/cookies.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { hostnameOf } from '../../pipeline/exchange/message/heads.js';
import { newRequestId } from '../../pipeline/exchange/message/request-id.js';
import { canonicalName } from '../../../shared/formats/http/header-names.js';
import { guardHeader } from '../../pipeline/exchange/message/field-spellings.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { interned } from '../../base/text/interned.js';

/** What the variables are read from. */
export interface VariableSources {
  readonly exchange: SnippetExchange;
  /** The `Host` header by which the request was routed. */
  readonly authority: string;
  /** The decoded path, after rewrites. */
  readonly uri: string;
  readonly args: string;
  /** The request headers before authentication removed any credentials. */
  readonly requestFields: Fields;
  /** Whether access control has run. */
  readonly isAdmitted: boolean;
  /** `received` has the headers before snippets changed them. */
  readonly response:
    { readonly status: number; readonly received: Fields; readonly sent: Fields } | undefined;
}

type Read = (sources: VariableSources) => string | undefined;

const CACHE_STATUSES: Readonly<Record<string, string>> = {
  '': '',
  hit: 'HIT',
  nchit: 'HIT',
  'proxy-hit': 'HIT',
  rhit: 'REVALIDATED',
  'proxy-only': 'BYPASS',
};

const args: Read = (sources) => sources.args;
const uri: Read = (sources) => sources.uri;
const host: Read = ({ authority }) => hostnameOf(authority);
const clientAddress: Read = ({ exchange }) => exchange.client.address;
const clientPort: Read = ({ exchange }) => String(exchange.client.port);

/** Backends get the same ID in `X-Request-ID`. */
const requestId: Read = ({ exchange: { request } }) => {
  if (!request.fields.has('x-request-id')) request.fields.set('x-request-id', newRequestId());
  return request.fields.get('x-request-id');
};

/** The one table of nginx variables, for conditions, redirects, and request and response headers alike. */
const VARIABLES: Readonly<Record<VariableName, Read>> = {
  args,
  best_http_host: ({ exchange }) => exchange.client.authority,
  connection_upgrade: ({ exchange }) => (exchange.request.upgrade === '' ? '' : 'upgrade'),
  content_length: ({ requestFields }) => requestFields.get('content-length'),
  content_type: ({ requestFields }) => requestFields.get('content-type'),
  document_uri: uri,
  escaped_request_uri: ({ exchange }) => encodeURIComponent(escapeHighBytes(exchange.originalPath)),
  host,
  hostname: () => hostname(),
  https: ({ exchange }) => (exchange.client.scheme === 'https' ? 'on' : ''),
  is_args: (sources) => (sources.args === '' ? '' : '?'),
  literal_dollar: () => '$',
  msec: () => (Date.now() / 1000).toFixed(3),
  namespace: ({ exchange }) => exchange.rule?.namespace,
  pass_access_scheme: ({ exchange }) => exchange.client.scheme,
  pass_port: clientPort,
  pass_server_port: clientPort,
  // The gateway has already appended the peer.
  proxy_add_x_forwarded_for: ({ requestFields }) => requestFields.getAll('x-forwarded-for').join(', '),
  proxy_protocol_addr: ({ exchange: { context } }) =>
    context.settings.proxyProtocol ? context.remoteAddress : '',
  query_string: args,
  realip_remote_addr: ({ exchange }) => exchange.context.remoteAddress,
  remote_addr: clientAddress,
  remote_port: ({ exchange }) => String(exchange.context.remotePort),
  // nginx would also pass on a name whose password nobody has checked.
  remote_user: (sources) => (sources.isAdmitted ? sources.exchange.caller?.user : claimedUser(sources)),
  req_id: requestId,
  request: ({ exchange }) =>
    `${exchange.originalMethod} ${exchange.originalPath} HTTP/${exchange.request.protocol}`,
  request_id: requestId,
  request_method: ({ exchange }) => exchange.originalMethod,
  request_time: ({ exchange }) => ((performance.now() - exchange.startedAt) / 1000).toFixed(3),
  request_uri: ({ exchange }) => exchange.originalPath,
  scheme: ({ exchange }) => exchange.client.scheme,
  server_addr: ({ exchange }) => exchange.context.localAddress,
  server_name: host,
  server_port: clientPort,
  server_protocol: ({ exchange }) => `HTTP/${exchange.request.protocol}`,
  service_name: ({ exchange }) => serviceOf(exchange)?.name,
  service_port: ({ exchange }) => /^\d+/.exec(serviceOf(exchange)?.section ?? '')?.[0],
  ssl_client_escaped_cert: ({ exchange }) => encodeURIComponent(certificateOf(exchange)?.toString() ?? ''),
  ssl_client_fingerprint: ({ exchange }) =>
    certificateOf(exchange)?.fingerprint.replaceAll(':', '').toLowerCase(),
  ssl_client_i_dn: ({ exchange }) => identityHeader(exchange, 'ssl-client-issuer-dn'),
  ssl_client_s_dn: ({ exchange }) => identityHeader(exchange, 'ssl-client-subject-dn'),
  ssl_client_serial: ({ exchange }) => certificateOf(exchange)?.serialNumber,
  ssl_client_verify: ({ exchange }) => identityHeader(exchange, 'ssl-client-verify') ?? 'NONE',
  status: ({ response }) => response && String(response.status),
  the_real_ip: clientAddress,
  time_iso8601: () => `${new Date().toISOString().slice(0, 19)}+00:00`,
  upstream_addr: ({ exchange: { endpoint } }) => endpoint && authorityOf(endpoint),
  upstream_cache_status: ({ exchange: { cacheResult, cacheDirectives } }) => {
    if (cacheDirectives?.bypass === 'proxy-cache-off') return '';
    return cacheDirectives?.isRefresh === true ? 'BYPASS' : (CACHE_STATUSES[cacheResult] ?? 'MISS');
  },
  upstream_status: ({ response }) => response && String(response.status),
  uri,
};

const FAMILIES: Readonly<
  Record<VariableFamily, (name: string, sources: VariableSources, canonical: string) => string | undefined>
> = {
  arg_: (name, sources) =>
    sources.args
      .split('&')
      .find((pair) => pair.toLowerCase().startsWith(`${name}=`))
      ?.slice(name.length + 1),
  cookie_: (name, { requestFields }) => cookieIn(requestFields.getAll('cookie'), name),
  http_: (name, { exchange, authority, requestFields, isAdmitted }, canonical) => {
    if (name === 'host') return authority;
    // nginx compares the name with hyphens replaced, so one that has a hyphen matches no header.
    if (name.includes('-')) return undefined;
    if (name === 'upgrade') return exchange.request.upgrade;
    const { fields } = exchange.request;
    // `requestFields` may be the copy that an earlier snippet made before the login.
    const isSettled = isAdmitted || isVerifiedHeader(exchange.caller, canonical);
    const source = isSettled && isIdentity(exchange, canonical) ? fields : requestFields;
    const spelling = spellingIn(source, name, canonical);
    guardHeader(fields, spelling);
    return headerIn(source, spelling);
  },
  sent_http_: (name, { response }, canonical) =>
    response && headerIn(response.sent, spellingIn(response.sent, name, canonical)),
  upstream_cookie_: (name, { response }) =>
    cookieIn(response?.received.getAll('set-cookie').map((line) => line.split(';', 1).join()) ?? [], name),
  upstream_http_: (name, { response }, canonical) =>
    response && headerIn(response.received, spellingIn(response.received, name, canonical)),
};

const BY_NAME: ReadonlyMap<string, Read> = new Map(Object.entries(VARIABLES));

/** The value of a built-in variable; `''` if it has none. */
export function readVariable(name: string, sources: VariableSources): string {
  const read = BY_NAME.get(name) ?? derived.get(name) ?? derived.getOrAdd(name, readerOf(name));
  return read(sources) ?? '';
}

/** The readers of the other variables that programs have used. */
const derived = new BoundedMap<Read>(4096);

function readerOf(name: string): Read {
  const geoField = GEO_VARIABLES.get(name);
  if (geoField) return (sources) => readLocation(name, geoField, sources);
  const family = VARIABLE_FAMILIES.find((prefix) => name.startsWith(prefix));
  if (!family) return () => undefined;
  const member = name.slice(family.length);
  const canonical = interned(canonicalName(member));
  return (sources) => FAMILIES[family](member, sources, canonical);
}

/** A condition must not take a missing database for an unknown country, so the request fails instead. */
function readLocation(name: string, field: GeoField, { exchange, response }: VariableSources): string {
  const value = locate(exchange.client, field);
  if (value === undefined) throw new Error(`$${name} has no usable GeoIP database`);
  if (!response) directivesOf(exchange).addLocation(name, value);
  return value;
}

function headerIn(fields: Fields, name: string): string | undefined {
  if (name === 'set-cookie') return fields.get(name);
  return fields.getAll(name).join(name === 'cookie' ? '; ' : ', ');
}

/** A variable stands for the header with hyphens, or else for the one with underscores. */
function spellingIn(fields: Fields, variable: string, name: string): string {
  return !fields.has(name) && fields.has(variable) ? variable : name;
}

/** Variable names are not case-sensitive, so cookie names are not either. */
function cookieIn(lines: readonly string[], name: string): string | undefined {
  return cookiePairsOf(lines)
    .find((pair) => pair.toLowerCase().startsWith(`${name}=`))
    ?.slice(name.length + 1);
}

/** A header that an authenticator has written, never one that the client has sent. */
function identityHeader({ caller }: SnippetExchange, name: string): string | undefined {
  return caller?.identity.find((_, index, flat) => index % 2 === 1 && flat[index - 1] === name);
}

/** A port requests certificates on behalf of all its hosts, so one counts only where `auth-tls-secret` has checked it. */
function certificateOf(exchange: SnippetExchange): X509Certificate | undefined {
  const raw = exchange.context.clientCertificate?.raw;
  return raw && identityHeader(exchange, 'ssl-client-verify') !== undefined
    ? new X509Certificate(raw)
    : undefined;
}

/** The client's value of such a header must not replace the verified one. Its credentials stay readable, as in nginx. */
function isIdentity({ caller, rule }: SnippetExchange, name: string): boolean {
  if (name === 'authorization' || name === 'cookie') return false;
  return isVerifiedHeader(caller, name) || rule?.guards?.isIdentityHeader(name) === true;
}

function claimedUser({ requestFields }: VariableSources): string | undefined {
  const credentials = /^basic (\S+)$/i.exec(requestFields.get('authorization') ?? '')?.[1] ?? '';
  return Buffer.from(credentials, 'base64').toString('latin1').split(':', 1)[0];
}

/** The section of an upstream key is the port. */
function serviceOf({ backend, rule }: SnippetExchange): ObjectKey | undefined {
  const upstream = (backend ?? rule?.backends.entries[0])?.upstream;
  return upstream && parseObjectKey(upstream.key);
}
