/** Reduces a response to the fields that a client acts on, in a form that does not depend on the proxy. */
import { hash } from 'node:crypto';
import { unescape } from 'node:querystring';

import type { ProbeRequest } from './requests.js';
import type { ProbeFailure, ProbeResponse } from './send-request.js';

export interface Observation {
  /** A status code below 500, `5xx` or `no response`. */
  readonly status: string;
  /** By name, including the status. */
  readonly fields: Readonly<Record<string, string | undefined>>;
  /** `Proxy-Status` says that the proxy generated the response. */
  readonly isFromProxy: boolean;
  /** A redirect to the same URL over HTTPS. */
  readonly isHttpsRedirect?: boolean;
  /** A redirect to another path of the same host, other than the sign-in page of the proxy. */
  readonly isLocalRedirect?: boolean;
  /** An earlier attempt got a 503. */
  readonly followsFailure?: boolean;
  readonly requestsCertificate?: boolean;
  /** `Strict-Transport-Security` over HTTPS, whatever the status. */
  readonly hsts?: string | undefined;
}

/** Starts the name of a field that holds one value of a JSON body. */
export const JSON_FIELD = 'body.';
const MAX_JSON_FIELDS = 200;
const EXPOSE_HEADERS = 'access-control-expose-headers';

const CORS_HEADERS = ['origin', 'credentials', 'methods', 'headers'].map(
  (name) => `access-control-allow-${name}`,
);
const PAGE_HEADERS = [
  'content-disposition',
  'content-security-policy',
  'cross-origin-embedder-policy',
  'cross-origin-opener-policy',
  'cross-origin-resource-policy',
  'permissions-policy',
  'referrer-policy',
  'x-content-type-options',
  'x-frame-options',
  'x-robots-tag',
];
/** Each proxy has short error pages of its own. A longer one is a custom page. */
const MAX_DEFAULT_PAGE_BYTES = 1000;

/** Proxies differ in whether they compress smaller bodies. */
const MIN_COMPRESSED_BYTES = 256;

export function observe(request: ProbeRequest, response: ProbeResponse | ProbeFailure): Observation {
  const { requestsCertificate = false } = response;
  if ('error' in response)
    return {
      status: 'no response',
      fields: { status: 'no response' },
      isFromProxy: true,
      requestsCertificate,
    };
  const { headers, certificate, followsFailure = false } = response;
  const status = response.status >= 500 ? '5xx' : String(response.status);
  const { fields: location, ...redirect } = redirectOf(request.url, headers.location);
  const fields = {
    status,
    certificate,
    ...location,
    ...headerFields(request, response),
    ...bodyFields(request, response),
  };
  return {
    status,
    fields: comparedFields(request, fields),
    isFromProxy: String(headers['proxy-status']).includes('error='),
    ...redirect,
    followsFailure,
    requestsCertificate,
    hsts: request.url.protocol === 'https:' ? listIn(headers, 'strict-transport-security') : undefined,
  };
}

function redirectOf(
  url: URL,
  location: string | undefined,
): Pick<Observation, 'fields' | 'isHttpsRedirect' | 'isLocalRedirect'> {
  const target = location === undefined ? null : URL.parse(location, url.href);
  if (!target) return { fields: {} };
  const isHttpsRedirect =
    url.protocol === 'http:' && target.protocol === 'https:' && resourceOf(target) === resourceOf(url);
  return {
    // The query is a field of its own, so that a random `state` does not hide a changed target.
    fields: {
      location: target.origin + unescape((isHttpsRedirect ? url : target).pathname),
      'location query': unescape(target.search),
    },
    isHttpsRedirect,
    // `rd` marks the redirect of `auth-signin`, which is a refusal on any host.
    isLocalRedirect: !isHttpsRedirect && target.hostname === url.hostname && !target.searchParams.has('rd'),
  };
}

/** The plain GET of a URL compares what its handshake and its cross-origin requests leave out. */
function comparedFields(request: ProbeRequest, fields: Observation['fields']): Observation['fields'] {
  if (request.isHandshake) return { status: fields['status'] };
  return request.origin === undefined ? fields : corsFields(request, fields);
}

/** What a browser reads before it lets a script of another origin proceed (Fetch, "CORS check"). */
function corsFields({ method }: ProbeRequest, fields: Observation['fields']): Observation['fields'] {
  const { status = '' } = fields;
  const isSuccess = status.startsWith('2');
  const isAllowed = isSuccess && fields['access-control-allow-origin'] !== undefined;
  const names = method === 'OPTIONS' ? CORS_HEADERS : [...CORS_HEADERS.slice(0, 2), EXPOSE_HEADERS];
  return {
    status: isSuccess ? '2xx' : status,
    ...(isAllowed && Object.fromEntries(names.map((name) => [name, fields[name]]))),
  };
}

/** The host and path. ingress-nginx drops a trailing slash when it redirects to HTTPS. */
export function resourceOf({ hostname, pathname }: URL): string {
  return hostname + unescape(pathname).replace(/\/$/, '');
}

function listIn(headers: ProbeResponse['headers'], name: string): string | undefined {
  return headers[name]
    ?.toString()
    .toLowerCase()
    .split(/[\s,;]+/)
    .sort()
    .join(',');
}

function headerFields(
  { url, method }: ProbeRequest,
  { status, headers }: ProbeResponse,
): Observation['fields'] {
  const listOf = (name: string): string | undefined => listIn(headers, name);
  return {
    // Without `auth-realm`, the realm is empty in ingress-nginx and `Restricted` in the gateway.
    challenge: headers['www-authenticate']
      ?.replace(/, ?charset="?utf-8"?/i, '')
      .replace('realm=""', 'realm="Restricted"'),
    cookies: headers['set-cookie']?.map(withoutValue).sort().join(' | '),
    ...Object.fromEntries(PAGE_HEADERS.map((name) => [name, headers[name]?.toString()])),
    ...Object.fromEntries(CORS_HEADERS.map((name) => [name, listOf(name)])),
    ...(method === 'GET' &&
      'access-control-allow-origin' in headers && { [EXPOSE_HEADERS]: listOf(EXPOSE_HEADERS) }),
    // Browsers ignore this header beside a wildcard origin.
    ...(headers['access-control-allow-origin'] === '*' && { 'access-control-allow-credentials': undefined }),
    // Browsers ignore HSTS over HTTP, and learn it from any one response of a host.
    ...(status < 300 &&
      url.protocol === 'https:' && { 'strict-transport-security': listOf('strict-transport-security') }),
  };
}

/** A cookie's name and attributes. Dates and the browser's defaults are left out. */
function withoutValue(setCookie: string): string {
  const [pair = '', ...rest] = setCookie.split(';');
  const attributes = rest
    .map((text) =>
      text
        .trim()
        .toLowerCase()
        .replace(/^domain=\./, 'domain='),
    )
    .map((text) => (/^(?:expires|max-age)=/.test(text) ? 'persistent' : text))
    .filter((text) =>
      /^(?:persistent$|secure$|httponly$|partitioned$|domain=|path=|samesite=(?!lax))/.test(text),
    );
  return [pair.slice(0, Math.max(0, pair.indexOf('='))), ...new Set(attributes.sort())].join('; ');
}

function bodyFields(
  { method }: ProbeRequest,
  { status, headers, body }: ProbeResponse,
): Observation['fields'] {
  // Go adds `nosniff` to the default error pages of Traefik.
  if (status >= 400)
    return (body?.length ?? 0) > MAX_DEFAULT_PAGE_BYTES
      ? { 'error page': 'custom' }
      : { 'x-content-type-options': undefined };
  if (status >= 300 || status === 204) return {};
  return {
    ...(method === 'GET' && deliveryFields(headers, body)),
    'content-type': headers['content-type']?.split(';', 1).join().trim().toLowerCase(),
    ...(body !== undefined && {
      title: /<title[^<>]{0,200}>([^<]{0,200})/i.exec(body)?.[1],
      body: hash('sha256', body),
      ...jsonFields(body),
    }),
  };
}

/** Each JSON value is compared separately, so that a timestamp hides no other change. Echoed request headers are skipped. */
function jsonFields(body: string): Observation['fields'] {
  const values: [string, unknown][] = [];
  try {
    values.push([JSON_FIELD, JSON.parse(body)]);
  } catch {
    // Any other body, and a truncated one, is compared only as a whole.
  }
  // The loop also visits the values that it appends.
  for (const [path, value] of values) {
    if (typeof value !== 'object' || value === null) continue;
    for (const [key, member] of Object.entries(value).slice(0, MAX_JSON_FIELDS - values.length))
      if (!/^headers$/i.test(key)) values.push([`${path}/${key}`, member]);
  }
  return Object.fromEntries(
    values.flatMap(([path, value]) => (typeof value === 'object' ? [] : [[path, JSON.stringify(value)]])),
  );
}

function deliveryFields(headers: ProbeResponse['headers'], body = ''): Observation['fields'] {
  // Every browser accepts several codings, so only whether there is one counts.
  const isCompressed = (headers['content-encoding'] ?? 'identity') !== 'identity';
  return {
    'cache-control': headers['cache-control']
      ?.toLowerCase()
      .split(/[\s,]+/)
      .sort()
      .join(', '),
    ...(isCompressed && body.length >= MIN_COMPRESSED_BYTES && { compression: 'on' }),
  };
}
