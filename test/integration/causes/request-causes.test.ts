import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, type Server } from 'node:net';
import { resolve } from 'node:path';
import { finished } from 'node:stream/promises';

import { expect } from 'chai';

import { CAUSES, type CauseId, proxyErrorOf } from '../../../src/shared/causes/causes.js';
import { tailCommand } from '../../../src/tools/cli/tail-command.js';
import { ObservedGateway, serviceOf } from '../../support/causes/observed-gateway.js';
import { selfSigned } from '../../support/certificates.js';
import { freePorts } from '../../support/free-ports.js';
import * as k8s from '../../support/manifests.js';
import { hasModSecurity } from '../../support/modsecurity.js';
import { openResponse } from '../../support/send-request.js';
import { silentPort } from '../../support/silent-port.js';
import { once, until } from '../../support/until.js';

interface Sent {
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly listener?: 'tls' | 'idle';
  readonly onHead?: (response: unknown) => unknown;
}

/** A route for the host `CAUSE.test`, with a Service of its own, and the request that fails there. */
interface Case extends Sent {
  readonly rule?: object;
  readonly backend?: 'none' | 'closed' | 'silent' | 'tls' | 'gateway';
  readonly traffic?: object;
  readonly backends?: object;
  readonly cache?: object;
  readonly filter?: string;
  readonly expectsTls?: true;
  /** Runs first. */
  readonly prepare?: (send: (sent?: Sent) => Promise<Received>) => Promise<unknown>;
  /** The client gets this instead of the gateway's own response with the status of the cause. */
  readonly gets?: 'aborted' | number;
}

interface Received {
  readonly status: number | 'aborted';
  readonly proxyStatus?: unknown;
}

const CACHE = { handler: 'proxycache' };
const LOGIN = {
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    backendRef: { name: 'web', port: 80 },
    http: { allowedResponseHeaders: ['X-User'] },
  },
};
const held: ServerResponse[] = [];
const concurrency = (more: object): object => ({ concurrency: { maxRequests: 1, ...more } });

async function hold(send: (sent?: Sent) => Promise<Received>, path = '/hang'): Promise<void> {
  const { length } = held;
  void send({ path });
  await until(() => held.length > length);
}

/** The request joins a response that is being stored, and the backend aborts it. */
function readingAlong(path: string, cache: object): Case {
  const prepare: Case['prepare'] = (send) => new Promise((onHead) => void send({ path, onHead }));
  return { cache, path, prepare, onHead: () => held.at(-1)?.destroy(), gets: 'aborted' };
}

const CASES: Partial<Record<CauseId, Case>> = {
  'no-route': { rule: { matches: [{ path: { value: '/other' } }] } },
  'no-route-after-rewrite': {
    rule: { matches: [{ path: { value: '/old' } }] },
    traffic: { nginx: { locationSnippet: 'rewrite ^/old /new last;' } },
    path: '/old',
  },
  'misdirected-request': { listener: 'tls' },
  'ambiguous-path': {
    rule: {
      matches: [{ path: { value: '/a' } }],
      filters: [
        {
          type: 'URLRewrite',
          urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/b' } },
        },
      ],
    },
    traffic: { denyHeaders: [{ name: 'X-Bot', patterns: ['.*'] }] },
    path: '/a/..%2Fadmin',
  },
  'route-loop': { backend: 'gateway' },
  'invalid-configuration': { rule: { backendRefs: [{ name: 'absent', port: 80 }] } },
  'no-backend': { rule: { backendRefs: [] } },
  'step-order-conflict': {
    rule: { backendRefs: [{ name: 'web', port: 80, filters: [LOGIN] }] },
    filter: "headers.set('x-tenant', headers.get('x-user') ?? 'none');",
  },
  'snippet-failed': {
    traffic: {
      nginx: {
        locationSnippet: 'auth_request /a;',
        serverSnippets: [{ snippet: 'location = /a { return 302 /b; }' }],
      },
    },
  },
  'ip-denied': { traffic: { ipACL: { allow: ['192.0.2.0/24'] } } },
  'location-denied': { traffic: { geoIP: { allowCountries: ['DE'] } } },
  'header-denied': {
    traffic: { denyHeaders: [{ name: 'X-Bot', patterns: ['.*'] }] },
    headers: { 'x-bot': '1' },
  },
  'rate-limited': { traffic: { rateLimits: [{ limit: 1, window: '24h' }] }, prepare: (send) => send() },
  unauthenticated: { traffic: { authentication: { apiKey: { keysFrom: [{ name: 'keys' }] } } } },
  unauthorized: { rule: { filters: [LOGIN] }, path: '/forbidden', gets: 403 },
  'authentication-unavailable': {
    traffic: { authentication: { service: { backendRef: { name: 'backend-refused', port: 80 } } } },
  },
  ...(hasModSecurity() && {
    'firewall-blocked': {
      traffic: {
        waf: { mode: 'block', coreRuleSet: false, rules: 'SecRule ARGS:a "@streq b" "id:1,phase:1,deny"' },
      },
      path: '/?a=b',
    },
    'firewall-failed': {
      traffic: { waf: { coreRuleSet: false, rules: 'SecRule ARGS "*a" "id:1,deny"' } },
      gets: 500,
    },
  }),
  'filter-denied': { filter: 'return new Response(null, { status: 403 });', gets: 403 },
  'filter-failed': { filter: 'for (;;);' },
  'snippet-denied': { traffic: { nginx: { locationSnippet: 'return 403;' } } },
  'body-too-large': { traffic: { requestBody: { maxSize: '1' } }, method: 'POST', body: 'abc' },
  'no-endpoint': { backend: 'none' },
  'endpoint-wait-failed': {
    backend: 'none',
    backends: concurrency({ waitForEndpoints: true, queueTimeout: '50ms' }),
  },
  'backend-queue-full': { backends: concurrency({ queueSize: 0 }), prepare: hold },
  'backend-queue-timeout': { backends: concurrency({ queueTimeout: '50ms' }), prepare: hold },
  'backend-refused': { backend: 'closed' },
  'backend-connect-timeout': { backend: 'silent', backends: { connectTimeout: '50ms' } },
  'backend-certificate': { backend: 'tls', expectsTls: true },
  'backend-tls': { expectsTls: true },
  'backend-closed': { path: '/close' },
  'backend-timeout': { rule: { timeouts: { request: '50ms' } }, path: '/hang' },
  'backend-incomplete-response': { path: '/cut', gets: 'aborted' },
  'stream-idle-timeout': { listener: 'idle', path: '/stall', gets: 'aborted' },
  'only-if-cached': { cache: CACHE, headers: { 'cache-control': 'only-if-cached' } },
  'revalidation-failed': { cache: CACHE, path: '/strict', prepare: (send) => send({ path: '/strict' }) },
  'shared-fetch-failed': readingAlong('/small', { ...CACHE, collapse: { mode: 'progressive' } }),
  'cached-body-lost': readingAlong('/large', { ...CACHE, cacheName: 'disk' }),
  'query-limit': {
    cache: { ...CACHE, provider: 'prometheus', timeSeries: { maxQueryRange: '1m' } },
    path: '/api/v1/query_range?query=up&start=1700000040&end=1700003640&step=60',
    gets: 400,
  },
  'purge-invalid': {
    cache: { ...CACHE, invalidation: { purgeRequests: { allowFrom: ['127.0.0.1'] } } },
    method: 'PURGE',
    body: 'a',
    gets: 400,
  },
  'purge-denied': {
    cache: { ...CACHE, invalidation: { purgeRequests: { allowFrom: ['192.0.2.1'] } } },
    method: 'PURGE',
  },
};

function respond({ url, headers, socket }: IncomingMessage, response: ServerResponse): void {
  if (url === '/hang') held.push(response);
  else if (url === '/close' || headers['if-none-match'] !== undefined) socket.destroy();
  else if (url === '/cut') response.write('a', () => socket.end());
  else if (url === '/stall') response.write('a');
  else if (url === '/small' || url === '/large') {
    const length = url === '/small' ? 100 : 8_000_000;
    response
      .writeHead(200, { 'cache-control': 'max-age=60', 'content-length': length })
      .write(Buffer.alloc(length / 2));
    held.push(response);
  } else if (url === '/strict')
    response
      .writeHead(200, { 'cache-control': 'max-age=1, must-revalidate', age: '1', etag: '"a"' })
      .end('a');
  else response.writeHead(url === '/forbidden' ? 403 : 200, { 'x-user': 'ann' }).end();
}

describe('the cause of a failed request', function () {
  this.timeout(120_000);
  const gateway = new ObservedGateway();
  const { certificate, privateKey } = selfSigned(['*.test']);
  const origin = createServer(respond);
  const secureOrigin = createHttpsServer({ cert: certificate, key: privateKey }, respond);
  let silent: Awaited<ReturnType<typeof silentPort>>;
  let ports: Record<'http' | 'tls' | 'idle' | 'closed', number>;

  const listen = async (server: Server): Promise<number> => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as { port: number }).port;
  };

  function objectsOf(name: string, one: Case, endpoints: Readonly<Record<string, number>>): object[] {
    const { rule, backend = 'web', backends, cache, filter, expectsTls } = one;
    const traffic = filter === undefined ? one.traffic : { filters: [{ name }] };
    const target = (kind: string) => ({
      targetRefs: [{ group: kind === 'Service' ? '' : undefined, kind, name }],
    });
    const source = `export function onRequest({ headers }: FilterRequest) { ${filter} }`;
    const validation = { hostname: 'a.test', wellKnownCACertificates: 'System' };
    return [
      k8s.manifest('HTTPRoute', `shop/${name}`, {
        parentRefs: [{ name: 'gw', sectionName: one.listener === 'idle' ? 'idle' : 'http' }],
        hostnames: [`${name}.test`],
        rules: [{ backendRefs: [{ name, port: 80 }], ...rule }],
      }),
      serviceOf(name, endpoints[backend]),
      traffic &&
        k8s.manifest('TricksterTrafficPolicy', `shop/${name}`, { ...target('HTTPRoute'), ...traffic }),
      backends && k8s.manifest('TricksterTrafficPolicy', `shop/${name}`, { ...target('Service'), backends }),
      cache && k8s.manifest('TricksterCachePolicy', `shop/${name}`, { ...target('HTTPRoute'), ...cache }),
      filter !== undefined && k8s.manifest('TricksterFilter', `shop/${name}`, { source }),
      expectsTls && k8s.manifest('BackendTLSPolicy', `shop/${name}`, { ...target('Service'), validation }),
    ].filter((object) => typeof object === 'object');
  }

  async function send(host: string, { listener, onHead, ...sent }: Sent): Promise<Received> {
    const request = { ...sent, host, isSecure: listener === 'tls', tls: { servername: 'secure.test' } };
    const response = await openResponse(ports[listener ?? 'http'], request).catch(() => undefined);
    if (!response) return { status: 'aborted' };
    onHead?.(response);
    await finished(response.resume()).catch(() => undefined);
    const status = response.complete ? (response.statusCode ?? 0) : 'aborted';
    return { status, proxyStatus: response.headers['proxy-status'] };
  }

  /** A worker learns of the tail a moment after it is opened. */
  async function untilInTail(isShown: () => boolean): Promise<void> {
    await until(() => send('absent.test', {}).then(isShown), 100, 60_000);
  }

  before(async () => {
    const [http = 0, tls = 0, idle = 0, closed = 0] = await freePorts(4);
    ports = { http, tls, idle, closed };
    silent = await silentPort();
    const endpoints = {
      web: await listen(origin),
      tls: await listen(secureOrigin),
      silent: silent.port,
      closed,
      gateway: http,
    };
    const secure = { port: tls, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'certificate' }] } };
    const listeners = [
      { name: 'http', port: http, protocol: 'HTTP' },
      { name: 'idle', port: idle, protocol: 'HTTP' },
      { name: 'secure', hostname: 'secure.test', ...secure },
      { name: 'other', hostname: 'misdirected-request.test', ...secure },
    ];
    await gateway.serve(
      [
        k8s.gateway('shop/gw', listeners),
        k8s.tlsSecret('shop/certificate', { certificate, privateKey }),
        k8s.secret('shop/keys', { ann: 'secret-key' }, 'Opaque'),
        serviceOf('web', endpoints.web),
        ...Object.entries(CASES).flatMap(([name, one]) => objectsOf(name, one, endpoints)),
      ],
      {
        kubernetes: { defaults: { addressing: 'pool', filters: true } },
        geoip: { country_database: resolve('test/support/geoip/city.mmdb') },
        caches: {
          default: {},
          disk: { provider: 'filesystem', filesystem: { cache_path: gateway.directory.at('cache') } },
        },
        listeners: { [idle]: { stream_idle_timeout: '100ms' } },
      },
    );
    await untilInTail(() => gateway.tail.length > 0);
  });

  after(async () => {
    await gateway.stop();
    await silent.close();
    for (const server of [origin, secureOrigin]) server.close().closeAllConnections();
  });

  describe('has the status and Proxy-Status of its row, and the same name in tail, the access log and the metric', () => {
    const received = new Map<string, Received>();

    // All requests come first, because tail and the access log arrive in batches.
    before(async () => {
      for (const [index, [cause, one]] of Object.entries(CASES).entries()) {
        await one.prepare?.((sent = {}) => send(`${cause}.test`, sent));
        received.set(cause, await send(`${cause}.test`, one));
        // Tail drops what exceeds the size of a batch.
        if (index % 8 === 7) await until(() => gateway.tail.some(({ host }) => host === `${cause}.test`));
      }
      await send('last.test', {});
      await until(() => gateway.accessLog.some(({ authority }) => authority === 'last.test'));
    });

    for (const [cause, { gets }] of Object.entries(CASES) as [CauseId, Case][])
      it(cause, async () => {
        const { status = 0 } = CAUSES[cause];
        const host = `${cause}.test`;
        const logged = gateway.accessLog.filter(({ authority }) => authority === host);
        expect(
          logged.map((line) => line['cause']),
          JSON.stringify(logged),
        ).to.include(cause);
        if (gets === undefined)
          expect(received.get(cause)).to.deep.equal({
            status,
            proxyStatus: `trickster-gateway; error=${proxyErrorOf(cause, status)}`,
          });
        else expect(received.get(cause)?.status).to.equal(gets);
        const isShown = () => gateway.tail.some((entry) => entry.host === host && entry.cause === cause);
        await until(isShown);
        expect(await gateway.count('trickster_failures_total', { cause })).to.equal(
          gateway.accessLog.filter((line) => line['cause'] === cause).length,
        );
      });
  });

  it('is shown for a request that is too malformed to route', async () => {
    const socket = connect(ports.http, '127.0.0.1').resume();
    await once(
      socket.end('GET / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n'),
      'close',
    );
    const find = () => [
      gateway.tail.find(({ method }) => method === ''),
      gateway.accessLog.find(({ method }) => method === ''),
    ];
    await until(() => find().every(Boolean));
    const cause = String(find()[0]?.cause);
    for (const line of find()) expect(line).to.include({ status: 400, cause, client: '127.0.0.1' });
    expect(CAUSES).to.have.property(cause);
    expect(await gateway.count('trickster_failures_total', { cause })).to.equal(1);
    expect(gateway.log.filter((line) => line['cause'] === cause && 'msg' in line)).to.have.length(1);
  });

  it('is followed by its fix in the output of tail, once', async () => {
    const lines: string[] = [];
    const output = {
      print: (line: string) => lines.push(line) < 5,
      warn: (line: string) => void lines.push(line),
    };
    const ended = tailCommand({ mgmt: gateway.mgmt, host: 'absent.test' }, output);
    await untilInTail(() => lines.length >= 5);
    await ended;
    expect(lines[1]).to.match(/ 404 .* cause=no-route /);
    expect(lines.filter((line) => line.startsWith('Fix'))).to.deep.equal([
      `Fix for no-route: ${CAUSES['no-route'].fix}`,
    ]);
  });
});
