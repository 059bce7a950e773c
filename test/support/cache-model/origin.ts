/** The backend of every route, and the authentication service. Each response names its user, variant and version. */
import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

import { freePort } from '../free-port.js';
import {
  bodyOf,
  boundsOf,
  type Exchange,
  type Fetch,
  type History,
  type Representation,
  STEP_SECONDS,
} from './history.js';
import { hasOriginTokens, type Resource, USERS, type Wave } from './plan.js';
import { once } from '../until.js';

/** VictoriaMetrics selects a tenant with this header. */
export const TENANT_HEADER = 'accountid';

/** A header that the cache knows to be irrelevant, so that only the rules keep the sites apart. */
export const SITE_HEADER = 'x-plugin-id';

export function variantHeader({ route }: Resource, variant: number): readonly [string, string] {
  if (route.isSeries) return ['accept', variant === 0 ? 'application/json' : '*/*'];
  return ['accept-language', variant === 0 ? 'en' : 'de'];
}

export function representationOf(
  resource: Resource,
  { user, variant, site }: { readonly user: string; readonly site: string; readonly variant: number },
  version: number,
  pod = 0,
): Representation {
  const owner = resource.isPersonal ? user : '';
  const label = `${resource.id}${site}:${owner || 'anonymous'}/${variant}:v${version}`;
  // Without a lifetime, all users' files can have one validator. Otherwise the origin never confirms another user's.
  const { freshness, step } = resource.route;
  const mayCollide =
    freshness === 'none' &&
    step !== 'filter-sets-ttl' &&
    !/max-?age=[1-9]|stale-while/.test(resource.cacheControl);
  const seconds = version * 100 + (mayCollide ? 0 : USERS.findIndex((name) => name === owner) * 2) + variant;
  const validators = {
    none: '',
    etag: `"${label}"`,
    'etag-per-pod': `"${label}:${pod}"`,
    'etag-for-all': mayCollide ? `"${variant}:v${version}"` : `"${label}"`,
    date: new Date(1_600_000_000_000 + seconds * 1000).toUTCString(),
  };
  return { label, validator: validators[resource.validator] };
}

export class Origin {
  readonly port: number;
  /** Requests that no client has caused. */
  readonly faults: string[] = [];
  readonly #expected = new Map<string, readonly [History, Exchange]>();
  readonly #states = new Map<History, Wave['origin']>();
  readonly #server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    request.resume();
    if (request.url === '/authenticate') authenticate(request, response);
    else void this.#serve(request, response);
  });
  #lastId = 0;

  private constructor(port: number) {
    this.port = port;
  }

  static async start(): Promise<Origin> {
    const origin = new Origin(await freePort());
    await once(origin.#server.listen({ port: origin.port, host: '127.0.0.1', backlog: 4096 }), 'listening');
    return origin;
  }

  expect(history: History, exchange: Exchange): void {
    this.#expected.set(String(exchange.id), [history, exchange]);
  }

  setState(history: History, state: Wave['origin']): void {
    this.#states.set(history, state);
    if (state === 'changed') history.changes.push(performance.now());
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [history, cause] = this.#expected.get(String(request.headers['x-request-id'])) ?? [];
    if (!history || !cause) {
      this.faults.push(`the origin got ${request.url} without the ID of a request`);
      response.writeHead(400).end();
      return;
    }
    const fetch = this.#decide(request, history, cause);
    history.fetches.push(fetch);
    cause.fetches.push(fetch);
    response.on('close', () => (fetch.endedAt = performance.now()));
    const { resource } = history;
    if (resource.delayMs > 0) await sleep(resource.delayMs);
    if (fetch.status === 0) request.socket.destroy();
    else if (fetch.status === 503 || fetch.status === 204) response.writeHead(fetch.status).end();
    else if (resource.route.isSeries) sendSeries(request, response, resource, fetch);
    else await sendObject(request, response, resource, fetch);
  }

  #decide(request: IncomingMessage, history: History, cause: Exchange): Fetch {
    const { resource, changes, fetches } = history;
    const { method = '', headers } = request;
    const state = this.#states.get(history);
    const failure = state === 'unavailable' ? 503 : state === 'resetting' ? 0 : undefined;
    const arrivedAt = performance.now();
    if (method === 'PUT' && failure === undefined) changes.push(arrivedAt);
    const user = userOf(request, resource);
    const [name, second] = variantHeader(resource, 1);
    const variant = headers[name] === second ? 1 : 0;
    const site = /^([abc])\./.exec(String(headers.host))?.[1] ?? '';
    const current = representationOf(resource, { user, variant, site }, changes.length, fetches.length % 2);
    const status = failure ?? statusOf(request, resource, current);
    const setsCookie = { never: false, always: true, 'on-304': status === 304, 'for-users': user !== '' }[
      resource.setsCookie
    ];
    return {
      ...current,
      id: ++this.#lastId,
      cause,
      method,
      user,
      status,
      setsCookie,
      arrivedAt,
      endedAt: Infinity,
    };
  }
}

function authenticate({ headers }: IncomingMessage, response: ServerResponse): void {
  const user = USERS.find((name) => headers.cookie?.endsWith(`sid=${name}`));
  const isAllowed = user !== undefined || headers.cookie?.endsWith('login=ok') === true;
  response.writeHead(isAllowed ? 200 : 401, user ? { 'x-user': user } : {}).end();
}

/** The header in which the identity arrives, after the route's authenticator or step. */
export function userHeaderOf({ route, carrier }: Resource): string {
  if (route.authenticator !== 'none') return hasOriginTokens(route) ? carrier : 'x-user';
  if (route.step.includes('hides')) return 'x-session';
  if (route.step === 'filter-turns-tenant-into-cookie') return 'cookie';
  return carrier === 'tenant' ? TENANT_HEADER : carrier;
}

function userOf({ headers }: IncomingMessage, resource: Resource): string {
  return USERS.find((name) => String(headers[userHeaderOf(resource)]).endsWith(name)) ?? '';
}

function statusOf(
  { method, headers }: IncomingMessage,
  resource: Resource,
  { validator }: Representation,
): number {
  if (method === 'PUT') return 204;
  const held = headers['if-none-match']?.split(/, */) ?? [headers['if-modified-since']];
  if (validator !== '' && held.includes(validator)) return 304;
  const isPartial = method === 'GET' && resource.hasRanges && headers.range !== undefined;
  return isPartial && (headers['if-range'] ?? validator) === validator ? 206 : 200;
}

function headersOf(resource: Resource, fetch: Fetch): OutgoingHttpHeaders {
  const [user, [variant]] = [userHeaderOf(resource), variantHeader(resource, 0)];
  const vary = { none: '', user, variant, both: `${variant}, ${user}`, '*': '*' }[resource.vary];
  const headers = {
    'x-label': fetch.label,
    'x-fetch': fetch.id,
    'cache-control': resource.cacheControl,
    age: resource.age,
    vary,
    [resource.validator === 'date' ? 'last-modified' : 'etag']: fetch.validator,
    'set-cookie': fetch.setsCookie ? `for=${fetch.cause.id}` : '',
  };
  return Object.fromEntries(Object.entries(headers).filter(([, value]) => Boolean(value)));
}

async function sendObject(
  request: IncomingMessage,
  response: ServerResponse,
  resource: Resource,
  fetch: Fetch,
): Promise<void> {
  const { size, isChunked, hasRanges, delayMs } = resource;
  const headers = headersOf(resource, fetch);
  if (fetch.status === 304) {
    response.writeHead(304, headers).end();
    return;
  }
  const [first, last] = fetch.status === 206 ? boundsOf(request.headers.range ?? '', size) : [0, size - 1];
  const body = bodyOf(fetch.label, size).subarray(first, last + 1);
  response.writeHead(fetch.status, {
    ...headers,
    ...(hasRanges && { 'accept-ranges': 'bytes' }),
    ...(fetch.status === 206 && { 'content-range': `bytes ${first}-${last}/${size}` }),
    ...((fetch.status === 206 || !isChunked) && { 'content-length': body.length }),
  });
  // The pause lets other requests arrive in the middle of the body.
  const sent = delayMs > 0 ? body.length >> 1 : 0;
  if (sent > 0) {
    response.write(body.subarray(0, sent));
    await sleep(delayMs);
  }
  response.end(body.subarray(sent));
}

/** The value of each point is the ID of the fetch, so a merged response shows where each point came from. */
function sendSeries(
  request: IncomingMessage,
  response: ServerResponse,
  resource: Resource,
  fetch: Fetch,
): void {
  const query = new URL(request.url ?? '', 'http://origin').searchParams;
  const pointAt = (time: number): readonly [number, string] => [time, String(fetch.id)];
  const metric = { label: fetch.label };
  const start = Number(query.get('start'));
  const length = Math.floor((Number(query.get('end')) - start) / STEP_SECONDS) + 1;
  const values = Array.from({ length }, (_, step) => pointAt(start + step * STEP_SECONDS));
  const data = query.has('time')
    ? { resultType: 'vector', result: [{ metric, value: pointAt(Number(query.get('time'))) }] }
    : { resultType: 'matrix', result: [{ metric, values }] };
  response.writeHead(200, { ...headersOf(resource, fetch), 'content-type': 'application/json' });
  response.end(JSON.stringify({ status: 'success', data }));
}
