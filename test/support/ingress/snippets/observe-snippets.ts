import type { IncomingMessage, ServerResponse } from 'node:http';
import { stringify } from 'yaml';
import { IngressFixture } from '../ingress-fixture.js';
import { SNIPPET_CASES } from './snippet-cases.js';
import * as k8s from '../../manifests.js';
import { sendRequest } from '../../send-request.js';

/** What a client sees of each response, by case and request. */
export type Observations = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** Headers that the gateway or ingress-nginx add by themselves. */
const OWN = /^x-(forwarded-|real-ip|request-id|scheme|status)/;
const COMPARED =
  /^(x-(?!accel-|trickster-).*|location|www-authenticate|set-cookie|cache-control|content-type|expires|etag)$/;
const PAGE = ['<html><head></HE', 'AD><body>word, Wo', 'rd and w', 'ord</head>wor'];

/** Responds with the target and the `X-` headers of the request. `X-Reply: name=value` adds a response header. */
export function snippetBackend({ url = '', headers }: IncomingMessage, response: ServerResponse): void {
  response.writeHead(Number(headers['x-status'] ?? 200), {
    'content-type': url.endsWith('.json') ? 'application/json' : 'text/html',
    etag: '"1"',
    'x-backend': 'old',
    'x-other': 'first',
    'x-powered-by': 'test',
    ...Object.fromEntries(new URLSearchParams(String(headers['x-reply'] ?? ''))),
    ...(url === '/cookies' && {
      'set-cookie': ['session=1; Path=/app; SameSite=Lax', 'theme=2; Secure', 'x=3'],
    }),
  });
  if (url.startsWith('/page')) {
    for (const part of PAGE) response.write(part);
    response.end();
    return;
  }
  const received = Object.entries(headers).filter(([name]) => /^x[-_]/.test(name) && !OWN.test(name));
  response.end([url, ...received.map((header) => header.join(': ')).sort()].join(' | '));
}

/** The Service `other`, for `proxy_pass` and `auth_request`. `X-Decision` is the status of `/check`. */
export function otherBackend(
  { url = '', method = '', headers }: IncomingMessage,
  response: ServerResponse,
): void {
  const isCheck = url.startsWith('/check');
  const seen =
    `other ${method} ${headers.host ?? ''} ${url} ${String(headers['x-original-uri'] ?? '')}`.trim();
  const location = headers['x-redirect'];
  response.writeHead(isCheck ? Number(headers['x-decision'] ?? 401) : location ? 302 : 200, {
    'content-type': 'text/plain',
    'x-other': 'second',
    ...(isCheck && { 'x-user': seen, 'www-authenticate': 'Bearer' }),
    ...(location && { location: String(location) }),
  });
  response.end(seen);
}

/** Sends the requests of all cases to a port. */
export async function observeSnippets(port: number): Promise<Observations> {
  const all: Record<string, Record<string, unknown>> = {};
  for (const [name, { requests }] of Object.entries(SNIPPET_CASES))
    for (const request of requests)
      (all[name] ??= {})[request] = await observe(port, `${name}.test`, request);
  return all;
}

async function observe(port: number, host: string, request: string): Promise<unknown> {
  const [line = '', ...lines] = request.split(' | ');
  const [path = '', method = 'GET'] = line.split(' ').reverse();
  const sent = Object.fromEntries(
    lines.map((header) => header.split(': ')).map(([name = '', value]) => [name, value]),
  );
  const { status, headers, body } = await sendRequest(port, { host, path, method, headers: sent });
  // Each server has error and redirect pages of its own.
  const isBuiltIn =
    !headers['x-other'] && (headers.location !== undefined || /^\d{3} .*\n$|<center>nginx/.test(body));
  const compared = Object.entries(headers)
    .filter(([name]) => COMPARED.test(name) && !(isBuiltIn && /^(content-type|cache-control)$/.test(name)))
    .map(([name, value]) => `${name}: ${name === 'expires' ? relativeDate(String(value)) : String(value)}`);
  return { status, headers: compared.sort(), ...(!isBuiltIn && { body }) };
}

function relativeDate(text: string): string {
  const hours = Math.round((Date.parse(text) - Date.now()) / 3_600_000);
  return /1970|2037/.test(text) ? text : `in ${String(Math.abs(hours))} h`;
}

/** A fixture with an Ingress for each case. `httpSnippet` of the cases goes to the ConfigMap. */
export async function startSnippetFixture(): Promise<IngressFixture> {
  const fixture = new IngressFixture();
  const service = fixture.service('backend', snippetBackend);
  fixture.service('other', otherBackend);
  const cases = Object.entries(SNIPPET_CASES);
  const data = { 'http-snippet': cases.map(([, { http = '' }]) => http).join('') };
  fixture.add(k8s.configMap('shop/nginx', data));
  for (const [name, { server = '', location = '', path = '/' }] of cases) {
    const annotations = stringify({ 'server-snippet': server, 'configuration-snippet': location });
    fixture.ingress(name, annotations, { service, paths: { [path]: 'Prefix' } });
  }
  await fixture.start({ ingress: { nginx_configmap: 'shop/nginx' } });
  return fixture;
}
