import { createServer, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer as createTcpServer, type Server } from 'node:net';
import type { Readable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';

import { expect } from 'chai';

import {
  type Endpoint,
  gatewayOf,
  policyOf,
  requestSite,
  routeOf,
  serviceOf,
} from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { type IssuedCertificate, selfSigned } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { silentPort } from '../../support/silent-port.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const PROTOCOLS = { http1: undefined, h2c: 'kubernetes.io/h2c' };
const SIZES = [70_000, 1_000_000];
const BROKEN_HEADS = { cut: 'HTTP/1.1 200 OK\r\nContent-Ty', invalid: 'no status line\r\n\r\n' };

const BROKEN_DENIALS = {
  body: 'HTTP/1.1 401 No\r\nContent-Length: 100\r\n\r\nno',
  chunk: 'HTTP/1.1 401 No\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n',
  head: 'HTTP/1.1 401 No\r\nContent-Ty',
  field: 'HTTP/1.1 401 No\r\nnot a field\r\n\r\n',
};

const pemOf = ({ certificate, privateKey }: IssuedCertificate) => ({ cert: certificate, key: privateKey });

describe('failover of a route without retries', () => {
  const servers: Server[] = [];
  let silent: Awaited<ReturnType<typeof silentPort>>;
  let gateway: TestGateway;
  let port: number;
  const uploads: ServerHttp2Stream[] = [];
  const held: ServerResponse[] = [];
  const seen = { resets: 0, mirrored: 0, broken: 0 };

  const at = (podPort: number): Endpoint => ({ address: '127.0.0.1', port: podPort });

  async function listen(server: Server): Promise<Endpoint> {
    const endpoint = at(await freePort());
    servers.push(server);
    await once(server.listen(endpoint.port, endpoint.address), 'listening');
    return endpoint;
  }

  function countBytes(request: Readable, response: { end(text: string): unknown }): void {
    let bytes = 0;
    request
      .on('data', (chunk: Buffer) => (bytes += chunk.length))
      .on('end', () => response.end(String(bytes)));
  }

  /** One of two requests in a row begins at each of two endpoints. */
  async function sendTwice(name: string, bytes?: number): Promise<void> {
    for (let turn = 0; turn < 2; turn++) {
      const response = await requestSite({
        port,
        name,
        ...(bytes !== undefined && { body: 'x'.repeat(bytes) }),
      });
      expect(response).to.deep.equal({ status: 200, body: String(bytes ?? 0) });
    }
  }

  before(async () => {
    port = await freePort();
    silent = await silentPort();
    const good = await listen(createServer(countBytes));
    const goodHttp2 = await listen(createHttp2Server(countBytes));
    const refusing = at(await freePort());
    const site = (name: string, pods: Endpoint[], rule?: object, protocol?: string): object[] => [
      ...serviceOf(name, pods, protocol),
      routeOf(name, name, rule),
    ];
    const brief = { timeouts: { backendRequest: '2s' } };
    const trusted = selfSigned(['app.test']);
    const secure = await listen(createHttpsServer(pemOf(trusted), countBytes));
    const verified = (name: string, bad: Endpoint): object[] => [
      ...site(name, [bad, secure]),
      k8s.manifest('BackendTLSPolicy', `shop/${name}`, {
        targetRefs: [{ group: '', kind: 'Service', name }],
        validation: {
          hostname: 'app.test',
          caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }],
        },
      }),
    ];
    const sending = (bytes: string): Promise<Endpoint> =>
      listen(
        createTcpServer((socket) => {
          socket.on('error', () => undefined);
          socket.once('data', () => {
            seen.broken++;
            socket.end(bytes);
          });
        }),
      );
    const denying = (ms: number): Promise<Endpoint> =>
      listen(createServer((_, response) => setTimeout(() => response.writeHead(401).end(), ms)));
    const guarded = (name: string, pods: Endpoint[], timeout: string, protocol?: string): object[] => [
      ...serviceOf(name, pods, protocol),
      routeOf(name, 'app'),
      policyOf('HTTPRoute', name, {
        authentication: { service: { backendRef: { name, port: 80 }, failOpen: true, timeout } },
      }),
    ];
    const resetting = createServer(({ socket }) => {
      seen.resets++;
      socket.resetAndDestroy();
    });
    const mirror = createServer((_, response) => response.end(String(seen.mirrored++)));
    const brokenDenials = [];
    for (const [name, bytes] of Object.entries(BROKEN_DENIALS))
      brokenDenials.push(...guarded(`denial-${name}`, [await sending(bytes)], '30s'));
    const stalling = createServer((_, response) =>
      response.writeHead(401, { 'content-length': 9 }).write('no'),
    );
    // One write carries the settings, a 401 and RST_STREAM.
    const frames = '000000040000000000' + '0000050104000000010803343031' + '00000403000000000100000002';
    const resettingHttp2 = createTcpServer((socket) => {
      socket.on('error', () => undefined);
      socket.on('data', (bytes: Buffer) => {
        if (bytes.includes(Buffer.from('010500000001', 'hex'))) socket.write(Buffer.from(frames, 'hex'));
      });
    });
    const objects = [
      ...brokenDenials,
      ...guarded('denial-stall', [await listen(stalling)], '3s'),
      ...guarded('denial-http2', [await listen(resettingHttp2)], '30s', PROTOCOLS.h2c),
      ...BASIC_OBJECTS,
      gatewayOf(port),
      ...Object.entries(PROTOCOLS).flatMap(([name, protocol]) => {
        const pod = protocol ? goodHttp2 : good;
        return [
          ...SIZES.flatMap((bytes) => site(`${name}-${bytes}`, [refusing, pod], {}, protocol)),
          ...site(`${name}-silent`, [at(silent.port), pod], brief, protocol),
        ];
      }),
      ...site('reset', [await listen(createServer(({ socket }) => socket.resetAndDestroy())), good]),
      k8s.configMap('shop/ca', { 'ca.crt': pemOf(trusted).cert }),
      ...verified('plain', good),
      ...verified('untrusted', await listen(createHttpsServer(pemOf(selfSigned(['app.test']))))),
      ...site('cut', [await sending(BROKEN_HEADS.cut), good]),
      ...site('invalid', [await sending(BROKEN_HEADS.invalid), good]),
      ...site('cut-post', [await sending(BROKEN_HEADS.cut), await sending(BROKEN_HEADS.cut)]),
      ...serviceOf('app', [good]),
      ...guarded('auth-hangs', [await listen(createServer(() => undefined)), await denying(0)], '3s'),
      ...guarded('auth-silent', [at(silent.port), await denying(0)], '3s'),
      ...guarded('auth-slow', [await denying(2_000), await denying(2_000), await denying(2_000)], '5s'),
      ...serviceOf('mirror', [await listen(resetting), await listen(mirror)]),
      routeOf('mirrored', 'app', {
        filters: [{ type: 'RequestMirror', requestMirror: { backendRef: { name: 'mirror', port: 80 } } }],
      }),
      ...site(
        'upload',
        [
          await listen(
            createHttp2Server().on('stream', (stream: ServerHttp2Stream) => uploads.push(stream.resume())),
          ),
        ],
        {},
        PROTOCOLS.h2c,
      ),
      ...site('queued', [await listen(createServer((_, response) => void held.push(response)))]),
      policyOf('Service', 'queued', {
        backends: { concurrency: { maxRequests: 1 }, retry: { attempts: 1, statuses: [503], within: '2s' } },
      }),
      ...site('hang', [await listen(createServer(() => undefined)), good], brief),
    ];
    gateway = await startGateway({ objects });
  });

  after(async () => {
    await gateway.stop();
    await silent.close();
    for (const server of servers) server.close();
  });

  for (const name of Object.keys(PROTOCOLS)) {
    for (const bytes of SIZES)
      it(`takes a POST of ${bytes} bytes past a refusing ${name} endpoint`, () =>
        sendTwice(`${name}-${bytes}`, bytes));

    it(`takes a POST past an ${name} endpoint that ignores connections for longer than an attempt may take`, () =>
      sendTwice(`${name}-silent`, 1_000_000));
  }

  it('takes a GET past an endpoint that resets it', () => sendTwice('reset'));

  for (const name of ['plain', 'untrusted'])
    it(`takes a POST past an endpoint whose TLS handshake fails: ${name}`, () => sendTwice(name, 10));

  for (const name of Object.keys(BROKEN_HEADS))
    it(`takes a GET past an endpoint whose response head is ${name}`, () => sendTwice(name));

  it('does not repeat a POST whose response head is cut', async () => {
    seen.broken = 0;
    const { status } = await requestSite({ port, name: 'cut-post', body: 'x' });
    expect([status, seen.broken]).to.deep.equal([502, 1]);
  });

  it('does not fail open while an authentication endpoint responds within the timeout', async () => {
    const names = ['auth-hangs', 'auth-silent', 'auth-slow'].flatMap((name) => [name, name]);
    const responses = await Promise.all(names.map((name) => requestSite({ port, name })));
    expect(responses.map(({ status }) => status)).to.deep.equal(names.map(() => 401));
  });

  for (const name of [...Object.keys(BROKEN_DENIALS), 'stall', 'http2'])
    it(`does not fail open after a denial that is broken: ${name}`, async () => {
      expect(await requestSite({ port, name: `denial-${name}` })).to.include({ status: 401 });
    });

  it('avoids a mirror endpoint that resets requests, and repeats no POST', async () => {
    let sent = 0;
    let mirroredInARow = 0;
    await until(async () => {
      const { mirrored } = seen;
      await requestSite({ port, name: 'mirrored', body: 'x' });
      sent++;
      await until(() => seen.resets + seen.mirrored >= sent);
      mirroredInARow = seen.mirrored > mirrored ? mirroredInARow + 1 : 0;
      return mirroredInARow === 4;
    });
    expect(seen.resets + seen.mirrored).to.equal(sent);
  });

  it('gives an HTTP/2 backend time for an upload whose client has closed, and then cancels it', async () => {
    const client = connect(port, '127.0.0.1').on('error', () => undefined);
    client.write('PUT / HTTP/1.1\r\nHost: upload.test\r\nContent-Length: 3\r\n\r\nabc');
    await until(() => uploads[0]?.readableEnded === true);
    const closedAt = performance.now();
    client.destroy();
    await until(() => uploads[0]!.closed);
    expect(performance.now() - closedAt).to.be.above(4_000);
  });

  it('does not count the time in the queue against `retry.within`', async () => {
    const responses = Promise.all([0, 1].map(() => requestSite({ port, name: 'queued' })));
    await until(() => held.length === 1);
    await wait(2_200);
    for (const [index, status] of [200, 503, 200].entries()) {
      await until(() => held.length > index);
      held[index]!.writeHead(status).end();
    }
    expect((await responses).map(({ status }) => status)).to.deep.equal([200, 200]);
  });

  it('avoids a hanging endpoint although every client leaves before the deadline', async () => {
    let servedInARow = 0;
    await until(async () => {
      const { status } = await requestSite({ port, name: 'hang', patienceMs: 300 });
      servedInARow = status === 200 ? servedInARow + 1 : 0;
      return servedInARow === 4;
    });
  });
});
