import { createServer } from 'node:http';
import {
  type ClientHttp2Session,
  connect,
  createServer as createHttp2Server,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Server } from 'node:net';

import { expect } from 'chai';

import { BASICS } from '../../support/basic-objects.js';
import { portOf } from '../../support/engine/http2-bench.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const GRPC = {
  ':method': 'POST',
  ':path': '/echo.Echo/Talk',
  'content-type': 'application/grpc',
  te: 'trailers',
};

describe('protocol behavior of a running gateway', function () {
  this.timeout(60_000);
  const streams: ServerHttp2Stream[] = [];
  const grpcBackend = createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
    streams.push(stream);
    stream.on('error', () => undefined).respond({ ':status': 200, 'content-type': 'application/grpc' });
    stream.resume().write('first');
  });
  const pods = Array.from({ length: 4 }, (_, index) =>
    createServer((request, response) => {
      const headers = { 'content-type': 'text/html', 'content-length': 2000, etag: '"1"', 'x-pod': index };
      request.resume().on('end', () => response.writeHead(200, headers).end('x'.repeat(2000)));
    }),
  );
  const servers: readonly Server[] = [grpcBackend, ...pods];
  let gateway: TestGateway | undefined;
  let client: ClientHttp2Session | undefined;
  let port = 0;

  before(() => Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))));
  afterEach(async () => {
    client?.destroy();
    await gateway?.stop();
    streams.length = 0;
  });
  after(() => {
    for (const server of servers) server.close();
  });

  async function serve(rules: string, policy = 'compression: {}', options: object = {}): Promise<void> {
    port = await freePort();
    const endpoints = (all: readonly Server[]): string => all.map((one) => `127.0.0.1:${portOf(one)}`).join();
    const objects = `${BASICS}---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw}
spec: {gatewayClassName: trickster, listeners: [{name: http, port: ${port}, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec: {parentRefs: [{name: gw}], rules: [${rules}]}
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: {name: web}
spec: {targetRefs: [{kind: HTTPRoute, name: web}], ${policy}}
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {trickstercache.org/endpoint: "${endpoints(pods)}"}}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: grpc, annotations: {trickstercache.org/endpoint: "${endpoints([grpcBackend])}"}}
spec: {ports: [{port: 80, appProtocol: kubernetes.io/h2c}]}
`;
    gateway = await startGateway({ objects, config: options });
  }

  const WEB = '{backendRefs: [{name: web, port: 80}]}';
  const CALLS = '{backendRefs: [{name: grpc, port: 80}]}';
  const send = (init: RequestInit = {}): Promise<Response> => fetch(`http://127.0.0.1:${port}/`, init);
  const status = async (): Promise<string> => (await fetch(`${gateway?.mgmt}/trickster/status`)).text();

  /** Resolves when the response has begun. */
  async function call(headers: object = {}) {
    client = client?.destroyed === false ? client : connect(`http://127.0.0.1:${port}`);
    const stream = client.request({ ...GRPC, ...headers }).on('error', () => undefined);
    let trailers: object | undefined;
    stream.on('trailers', (fields: object) => (trailers = fields));
    await once(stream, 'data');
    const end = async () => {
      await until(() => stream.closed || trailers !== undefined);
      return trailers;
    };
    return { stream, end };
  }

  it('has no body limit on Gateway API routes', async () => {
    await serve(WEB);
    expect((await send({ method: 'POST', body: Buffer.alloc(12 * 2 ** 20) })).status).to.equal(200);
  });

  it("warns a policy that allows more than the operator's limit for its port", async () => {
    await serve(WEB, 'requestBody: {maxSize: 1Mi}', {
      listeners: { default: { max_request_body_size_bytes: 10 } },
    });
    expect(await (await send({ method: 'POST', body: 'x'.repeat(11) })).text()).to.contain(
      'exceeds max_request_body_size_bytes (10 bytes)',
    );
    await until(async () => (await status()).includes('listeners.default.max_request_body_size_bytes'));
  });

  it('does not warn about the limit of another port', async () => {
    await serve(WEB, 'requestBody: {maxSize: 1Mi}', {
      listeners: { 1: { max_request_body_size_bytes: 10 } },
    });
    await until(async () => (await status()).includes('The policy is in effect'));
    expect(await status()).not.to.contain('BodyLimitCapped');
  });

  it('ends a gRPC stream with RESOURCE_EXHAUSTED at the body limit', async () => {
    await serve(CALLS, 'requestBody: {maxSize: 1Ki}');
    const { stream, end } = await call();
    stream.write(Buffer.alloc(2000));
    expect(await end()).to.include({
      'grpc-status': '8',
      'grpc-message': 'the request body exceeds requestBody.maxSize (1024 bytes)',
    });
  });

  it('ends a gRPC stream with UNAVAILABLE when its backend is lost, and resets any other', async () => {
    await serve(CALLS);
    const [grpc, web] = [await call(), await call({ 'content-type': 'application/grpc-web' })];
    streams[0]?.session?.destroy();
    expect(await grpc.end()).to.include({ 'grpc-status': '14' });
    expect([await web.end(), web.stream.rstCode]).to.deep.equal([undefined, 2]);
  });

  it('serves as many streams on one connection as the listener allows', async () => {
    await serve(CALLS, undefined, { listeners: { default: { max_concurrent_streams: 150 } } });
    await call();
    await Promise.all(Array.from({ length: 149 }, () => call()));
    expect([streams.length, client?.remoteSettings.maxConcurrentStreams]).to.deep.equal([150, 150]);
  });

  it('gives HEAD the headers of GET under compression', async () => {
    await serve(WEB);
    const headersOf = async (method: string, coding: string) => {
      const { headers } = await send({ method, headers: { 'accept-encoding': coding } });
      return ['content-encoding', 'etag', 'vary', 'content-length'].map((name) => headers.get(name));
    };
    expect(await headersOf('HEAD', 'gzip')).to.deep.equal([
      ...(await headersOf('GET', 'gzip')).slice(0, 3),
      null,
    ]);
    expect(await headersOf('HEAD', 'identity')).to.deep.equal(await headersOf('GET', 'identity'));
  });

  for (const persistence of ['{type: Cookie}', '{type: Cookie, cookie: {name: sid}}'])
    it(`keeps the sessions of a rule with ${persistence} when a rule is added above it`, async () => {
      const sticky = `{backendRefs: [{name: web, port: 80}], sessionPersistence: ${persistence}}`;
      await serve(sticky);
      const { headers } = await send();
      const cookie = headers.get('set-cookie')?.split(';')[0] ?? '';
      const added =
        '{matches: [{path: {value: /new}}], filters: [{type: RequestRedirect, requestRedirect: {}}]}';
      await gateway?.edit((objects) => objects.replace('rules: [', `rules: [${added}, `));
      expect((await sendRequest(port, { path: '/new', headers: { cookie } })).status).to.equal(302);
      for (let count = 0; count < 4; count++)
        expect((await send({ headers: { cookie } })).headers.get('x-pod')).to.equal(headers.get('x-pod'));
    });
});
