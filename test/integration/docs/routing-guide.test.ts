/** What docs/guides/routing.md says beyond its `curl` sessions, with its manifests in front of real backends. */
import { createServer, request, type IncomingMessage, type RequestOptions } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { json, text } from 'node:stream/consumers';

import * as grpc from '@grpc/grpc-js';
import { expect } from 'chai';

import { ENDPOINT_ANNOTATION } from '../../../src/control-plane/files/service-endpoints.js';
import { ExampleGateway } from '../../support/docs/example-gateway.js';
import { ExampleState } from '../../support/docs/example-state.js';
import { codeBlocks, sectionOf } from '../../support/docs/pages.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once } from '../../support/until.js';

const PAGE = 'docs/guides/routing.md';

interface Echo {
  readonly service: string;
  readonly headers: Readonly<Record<string, string>>;
}

const same = (bytes: Buffer): Buffer => bytes;
const RAW = {
  requestSerialize: same,
  requestDeserialize: same,
  responseSerialize: same,
  responseDeserialize: same,
};

/** Echoes requests and upgraded connections. `/hang` gets no response, and `/events` ends on `finish-events`. */
function createBackend(service: string) {
  const server = createServer((incoming, response) => {
    if (incoming.url === '/hang') return;
    if (incoming.url === '/events') {
      response.writeHead(200, { 'content-type': 'text/event-stream' }).write('first ');
      server.once('finish-events', () => response.end('last'));
      return;
    }
    if (incoming.url === '/cached') response.setHeader('cache-control', 'max-age=60');
    response.setHeader('server', 'backend').end(JSON.stringify({ service, headers: incoming.headers }));
  });
  return server.on('upgrade', (_request, socket: Socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
    socket.on('error', () => undefined).pipe(socket);
  });
}

describe('the guide to everyday routing', function () {
  this.timeout(120_000);

  const backends = { shop: createBackend('shop'), 'shop-next': createBackend('shop-next') };
  const orders = new grpc.Server();
  const ports = new Map<unknown, number>();
  let directory: TemporaryDirectory;
  let gateway: ExampleGateway;

  before(async () => {
    directory = new TemporaryDirectory();
    gateway = await ExampleGateway.create();
    for (const [name, server] of Object.entries(backends)) {
      await once(server.listen(0, '127.0.0.1'), 'listening');
      ports.set(name, (server.address() as AddressInfo).port);
    }
    orders.addService(
      { get: { path: '/shop.Orders/Get', requestStream: false, responseStream: false, ...RAW } },
      {
        get: (call: grpc.ServerUnaryCall<Buffer, Buffer>, done: grpc.sendUnaryData<Buffer>) => {
          done(null, Buffer.from(Number.isFinite(Number(call.getDeadline())) ? 'deadline' : 'none'));
        },
      },
    );
    await new Promise<void>((resolve, reject) => {
      orders.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, port) => {
        ports.set('orders', port);
        if (error) reject(error);
        else resolve();
      });
    });
  });

  after(async () => {
    await gateway.stop();
    orders.forceShutdown();
    for (const server of Object.values(backends)) server.close().closeAllConnections();
    directory.remove();
  });

  /** Serves the sample and the manifests of one section. Only the endpoints of the Services are added. */
  async function follow(heading: string, change = (yaml: string): string => yaml): Promise<void> {
    const state = new ExampleState(directory);
    const section = sectionOf(PAGE, heading);
    for (const block of codeBlocks(PAGE))
      if (block.language === 'yaml' && section.includes(block.text))
        state.addYaml({ ...block, text: change(block.text) });
    for (const service of state.objects.filter((object) => object.get('kind') === 'Service')) {
      const port = ports.get(service.getIn(['metadata', 'name']));
      if (port !== undefined)
        service.setIn(['metadata', 'annotations', ENDPOINT_ANNOTATION], `127.0.0.1:${port}`);
    }
    await gateway.serve(state);
  }

  function open(path: string, headers: object = {}, options: RequestOptions = {}) {
    const url = `http://${gateway.environment['GATEWAY']}${path}`;
    return request(url, {
      agent: false,
      headers: { host: 'shop.example.com', ...headers },
      ...options,
    }).end();
  }

  async function send(...parts: Parameters<typeof open>): Promise<IncomingMessage> {
    const [response] = (await once(open(...parts), 'response')) as [IncomingMessage];
    return response;
  }

  const echo = async (...parts: Parameters<typeof open>): Promise<Echo> =>
    (await json(await send(...parts))) as Echo;

  async function countServices(requests: number, headers: object = {}): Promise<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (let sent = 0; sent < requests; sent += 1) {
      const { service } = await echo('/', headers);
      counts[service] = (counts[service] ?? 0) + 1;
    }
    return counts;
  }

  it('changes the headers of requests, responses and cache hits', async () => {
    await follow('Set and remove headers');
    const { headers } = await echo('/cached', { 'x-environment': 'forged', 'x-debug': '1' });
    expect(headers).to.include({ 'x-environment': 'production' }).and.not.have.property('x-debug');
    const hit = (await send('/cached')).resume();
    expect(hit.headers['x-trickster-result']).to.match(/status=(proxy-)?hit/);
    expect(hit.headers).to.include({ 'x-frame-options': 'DENY' }).and.not.have.property('server');
  });

  it('allows only the listed origin, and still forwards requests from others', async () => {
    await follow('Allow cross-origin requests (CORS)');
    const listed = (await send('/cached', { origin: 'https://app.example.com' })).resume();
    expect(listed.headers).to.include({
      'access-control-allow-origin': 'https://app.example.com',
      'access-control-allow-credentials': 'true',
    });
    for (const path of ['/cached', '/']) {
      const other = await send(path, { origin: 'https://other.example.com' });
      expect(other.headers).not.to.have.property('access-control-allow-origin');
      expect(await json(other)).to.include({ service: 'shop' });
    }
  });

  it('gives the canary a tenth of the requests and all with the header', async () => {
    await follow('Split traffic');
    expect(await countServices(100)).to.deep.equal({ shop: 90, 'shop-next': 10 });
    expect(await countServices(3, { 'x-canary': 'always' })).to.deep.equal({ 'shop-next': 3 });
  });

  it('rolls the canary back with weight 0', async () => {
    await follow('Split traffic', (yaml) => yaml.replace('weight: 10', 'weight: 0'));
    expect(await countServices(20)).to.deep.equal({ shop: 20 });
  });

  it('fails the share of a canary without endpoints', async () => {
    await follow('Split traffic', (yaml) => yaml.replaceAll('shop-next', 'not-started'));
    const statuses = [];
    for (let sent = 0; sent < 100; sent += 1) statuses.push((await send('/')).resume().statusCode);
    expect(statuses.filter((status) => status !== 200)).to.deep.equal(Array(10).fill(503));
  });

  it('times out a slow request, but neither an event stream nor a WebSocket', async () => {
    await follow('Set timeouts');
    const events = await send('/events');
    const upgrade = open('/socket', { connection: 'Upgrade', upgrade: 'websocket' });
    const [, socket] = (await once(upgrade, 'upgrade')) as [IncomingMessage, Socket];

    expect((await send('/hang')).resume().statusCode).to.equal(504);

    backends.shop.emit('finish-events');
    expect(await text(events)).to.equal('first last');
    expect(await text(socket.end('still open'))).to.equal('still open');
  });

  it('routes the calls of one gRPC service with their deadline', async () => {
    await follow('Route gRPC');
    const client = new grpc.Client(gateway.environment['GATEWAY'] ?? '', grpc.credentials.createInsecure(), {
      'grpc.default_authority': 'api.example.com',
      'grpc.enable_http_proxy': 0,
    });
    const call = (path: string): Promise<unknown> =>
      new Promise((resolve) => {
        const options = { deadline: Date.now() + 60_000 };
        client.makeUnaryRequest(path, same, same, Buffer.from('7'), options, (error, response) => {
          resolve(error ? error.code : String(response));
        });
      });
    const results = [await call('/shop.Orders/Get'), await call('/shop.Carts/Get')];
    client.close();
    expect(results).to.deep.equal(['deadline', grpc.status.UNIMPLEMENTED]);
  });
});
