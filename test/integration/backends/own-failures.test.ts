import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import {
  connect as connectHttp2,
  createServer as createHttp2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from 'chai';

import {
  type Endpoint,
  gatewayOf,
  policyOf,
  requestSite,
  routeOf,
  serviceOf,
  type SiteRequest,
} from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { StreamPeer } from '../../support/engine/stream-peer.js';
import { freePort } from '../../support/free-port.js';
import { MANAGEMENT_TOKEN, startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const TIMEOUT = { timeouts: { request: '3s' } };
/** More than half of the timeout. */
const MOST_MS = 1_800;
const EJECTION = { consecutiveErrors: 1 };
const H2C = 'kubernetes.io/h2c';
const UPGRADE =
  'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: a\r\n';

describe('what counts against an endpoint [extended]', () => {
  const servers: Server[] = [];
  /** The responses to `/hold`, by host. */
  const held = new Map<string | undefined, ServerResponse[]>();
  let gateway: TestGateway;

  async function listen(server: Server): Promise<Endpoint> {
    const endpoint = { address: '127.0.0.1', port: await freePort() };
    servers.push(server);
    await once(server.listen(endpoint.port, endpoint.address), 'listening');
    return endpoint;
  }

  const respond = (pod: string) => (request: IncomingMessage, response: ServerResponse) => {
    const { url, headers, socket } = request.on('error', () => undefined).resume();
    if (url === '/hold') held.set(headers.host, [...(held.get(headers.host) ?? []), response]);
    else if (url === '/drop') socket.destroy();
    else if (url === '/large') response.writeHead(200, { 'x-large': 'x'.repeat(200_000) }).end();
    else request.on('end', () => response.end(pod));
  };

  const http2Pod = (pod: string, enableConnectProtocol = false): Promise<Endpoint> =>
    listen(
      createHttp2Server({ settings: { enableConnectProtocol } }).on(
        'stream',
        (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
          stream.on('error', () => undefined).resume();
          if (headers[':path'] === '/hold') return;
          stream.respond({ ':status': 200 });
          stream.end(pod);
        },
      ),
    );

  const send = (name: string, options: Partial<SiteRequest> = {}) =>
    requestSite({ port: gateway.ports.http, name, ...options });

  function write(name: string, line: string, rest: string): StreamPeer {
    const peer = StreamPeer.connect(gateway.ports.http);
    peer.socket.write(`${line} HTTP/1.1\r\nHost: ${name}.test\r\n${rest}`);
    return peer;
  }

  async function statusOf(peer: StreamPeer): Promise<number> {
    await until(() => peer.text.includes('\r\n\r\n'));
    peer.socket.destroy();
    return Number(peer.text.slice(9, 12));
  }

  const heldFor = (name: string, count: number) => until(() => held.get(`${name}.test`)?.length === count);

  async function ejections(name: string): Promise<number> {
    const text = await (await fetch(`${gateway.metrics}/metrics`)).text();
    const rows = text.matchAll(
      new RegExp(`^trickster_alb_member_ejections_total.*/shop/${name}/.* (\\d+)$`, 'gm'),
    );
    return [...rows].reduce((sum, [, count]) => sum + Number(count), 0);
  }

  async function isInStatus(name: string): Promise<boolean> {
    const headers = { authorization: `Bearer ${MANAGEMENT_TOKEN}` };
    const problems = await (await fetch(`${gateway.mgmt}/trickster/problems`, { headers })).text();
    return problems.includes(`shop/${name}`);
  }

  /** Neither `status`, ejection nor failover holds anything against the two pods. */
  async function expectBlameless(name: string): Promise<void> {
    // Requests without a response make an endpoint silent after 100 ms.
    await sleep(150);
    const seen = {
      isInStatus: await isInStatus(name),
      ejections: await ejections(name),
      pods: [] as string[],
    };
    for (let count = 0; count < 6; count++) seen.pods.push((await send(name, { body: 'order' })).body);
    expect({ ...seen, pods: seen.pods.sort().join('') }).to.deep.equal({
      isInStatus: false,
      ejections: 0,
      pods: 'aaabbb',
    });
  }

  before(async () => {
    const pods = await Promise.all(['a', 'b'].map((pod) => listen(createServer(respond(pod)))));
    const http2 = [await http2Pod('a'), await http2Pod('b')];
    const service = await listen(
      createServer(({ url }, response) => setTimeout(() => response.end(), url === '/hold' ? MOST_MS : 0)),
    );
    const site = (name: string, rule: object = {}, backends: object = {}, endpoints = pods): object[] => [
      ...serviceOf(name, endpoints, endpoints === pods ? undefined : H2C),
      routeOf(name, name, rule),
      policyOf('Service', name, { backends: { ejection: EJECTION, ...backends } }),
    ];
    const externalAuth = { protocol: 'HTTP', http: {}, backendRef: { name: 'service', port: 80 } };
    const objects = [
      ...serviceOf('service', [service]),
      ...site('hanging', TIMEOUT),
      ...site('queued', TIMEOUT, { concurrency: { maxRequests: 1 } }),
      routeOf('patient', 'queued'),
      ...site('login', { ...TIMEOUT, filters: [{ type: 'ExternalAuth', externalAuth }] }),
      ...site('upload', TIMEOUT),
      ...site('attempt', { timeouts: { backendRequest: '3s' } }),
      ...['cancelled', 'malformed', 'oversized', 'dropped', 'large'].flatMap((name) => site(name)),
      policyOf('HTTPRoute', 'oversized', { requestBody: { maxSize: '1Ki' } }),
      ...site('stalled', TIMEOUT),
      ...site('brief', { timeouts: { request: '50ms' } }),
      ...site('slow', {}, { ejection: { ...EJECTION, slowerThan: '3s' } }),
      ...['sockets', 'tiny', 'quiet'].flatMap((name) => site(name, {}, {}, http2)),
      ...site('mixed', {}, {}, [...http2, await http2Pod('c'), await http2Pod('d', true)]),
    ];
    gateway = await startGateway({
      objects: ({ http }) => [...BASIC_OBJECTS, gatewayOf(http), ...objects],
      child: {},
    });
  });

  after(async () => {
    await gateway.stop();
    for (const server of servers) server.close();
  });

  it('counts a timeout that the endpoint had to itself', async () => {
    // A busy machine can stall the gateway.
    await until(
      async () =>
        (await send('hanging', { path: '/hold' })).status === 504 && (await ejections('hanging')) > 0,
    );
    await until(() => isInStatus('hanging'));
  });

  it('forgets a timeout that the queue has used up', async () => {
    const first = send('patient', { path: '/hold' });
    await heldFor('patient', 1);
    const second = send('queued', { path: '/hold' });
    await sleep(MOST_MS + 500);
    held.get('patient.test')?.[0]?.end();
    expect([(await first).status, (await second).status]).to.deep.equal([200, 504]);
    await expectBlameless('queued');
  });

  it('forgets a timeout that an authentication service has used up', async () => {
    expect((await send('login', { path: '/hold' })).status).to.equal(504);
    await expectBlameless('login');
  });

  for (const name of ['upload', 'attempt'])
    it(`forgets a timeout of the ${name === 'upload' ? 'request' : name} that an upload has used up`, async () => {
      const peer = write(name, 'POST /hold', 'Content-Length: 2\r\n\r\na');
      await heldFor(name, 1);
      await sleep(MOST_MS);
      peer.socket.write('b');
      expect(await statusOf(peer)).to.equal(504);
      await expectBlameless(name);
    });

  for (const [name, rest] of [
    ['cancelled', undefined],
    ['malformed', 'zz\r\n'],
    ['oversized', `800\r\n${'x'.repeat(0x800)}\r\n`],
  ] as const)
    it(`forgets uploads that are ${name}`, async () => {
      // Three, so that one pod gets more than the other.
      for (let count = 1; count <= 3; count++) {
        const peer = write(name, 'POST /hold', 'Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n');
        await heldFor(name, count);
        if (rest === undefined) peer.socket.destroy();
        else peer.socket.write(rest);
        await until(() => held.get(`${name}.test`)?.at(-1)?.destroyed === true);
        peer.socket.destroy();
      }
      await expectBlameless(name);
    });

  it('forgets WebSocket handshakes that no HTTP/2 endpoint supports', async () => {
    for (let count = 0; count < 3; count++)
      expect(await statusOf(write('sockets', 'GET /', `${UPGRADE}\r\n`))).to.equal(502);
    await expectBlameless('sockets');
  });

  it('takes each WebSocket handshake to the one HTTP/2 endpoint that supports it', async () => {
    for (let count = 0; count < 8; count++)
      expect(await statusOf(write('mixed', 'GET /', `${UPGRADE}\r\n`))).to.equal(101);
    expect(await ejections('mixed')).to.equal(0);
  });

  it('forgets the time for which the gateway has stalled', async () => {
    const names = ['stalled', 'slow'];
    const responses = names.map((name) => send(name, { path: '/hold' }));
    for (const name of names) await heldFor(name, 1);
    // A timer that is set just before a stall starts afterward. A later timeout shows that this moment has passed.
    expect((await send('brief', { path: '/hold' })).status).to.equal(504);
    const pid = gateway.child!.pid;
    process.kill(pid, 'SIGSTOP');
    await sleep(4_000);
    process.kill(pid, 'SIGCONT');
    expect((await responses[0])?.status).to.equal(504);
    held.get('slow.test')?.[0]?.end();
    await responses[1];
    for (const name of names) await expectBlameless(name);
  });

  async function call(name: string, timeout: string): Promise<void> {
    const session = connectHttp2(`http://127.0.0.1:${gateway.ports.http}`);
    const headers = { 'content-type': 'application/grpc', te: 'trailers', 'grpc-timeout': timeout };
    const stream = session.request({
      ':method': 'POST',
      ':authority': `${name}.test`,
      ':path': '/hold',
      ...headers,
    });
    await once(stream.end().resume(), 'close');
    session.close();
  }

  it('ejects no endpoint for a gRPC deadline under 1 s', async () => {
    await call('tiny', '300m');
    await expectBlameless('tiny');
  });

  for (const [what, name, provoke] of [
    ['a longer gRPC deadline', 'quiet', () => call('quiet', '1100m')],
    ['a URL that every pod drops', 'dropped', () => send('dropped', { path: '/drop' })],
    ['oversized response headers', 'large', () => send('large', { path: '/large' })],
  ] as const)
    it(`counts ${what}, which cannot be told from a broken endpoint`, () =>
      until(async () => {
        await provoke();
        return (await ejections(name)) > 0;
      }));
});
