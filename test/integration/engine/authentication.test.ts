import {
  type ClientRequest,
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type Server,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import { hashSync } from 'bcryptjs';
import { expect } from 'chai';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';

import type { Authentication } from '../../../src/controls/authentication/config.js';
import type { DataPlaneOptions } from '../../../src/engine/runtime/data-plane/data-plane-options.js';
import { WorkerHandle } from '../../../src/engine/runtime/workers/worker-handle.js';
import { WorkerPool } from '../../../src/engine/runtime/workers/worker-pool.js';
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import type { Upstream } from '../../../src/shared/ir/upstream.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../../src/shared/telemetry/metrics.js';
import { SecretBytes } from '../../../src/shared/util/secret-bytes.js';
import { TestAuthority } from '../../support/certificates.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { toCertificate } from '../../support/engine/stream-fixture.js';
import { freePort } from '../../support/free-port.js';
import { openResponse } from '../../support/send-request.js';
import {
  authenticationOf,
  type MethodSettings as Settings,
} from '../../support/translation/authentication.js';
import { ruleControls } from '../../support/engine/rule-controls.js';
import { WORKER_COMPOSITION } from '../../../src/app/workers/worker-composition.js';
import { once } from '../../support/until.js';

const OPTIONS: DataPlaneOptions = {
  transport: 'auto',
  logLevel: 'silent',
  reusePort: false,
  caches: {},
  negativeCaches: {},
  tracers: {},
  accessLog: { enabled: false, format: 'json', sampleRate: 1 },
};
const KEY = 'authentication/ns/p';
const SERVICE = { namespace: 'ns', service: 'auth', port: 80, portName: '' } as const;
const TARGET = { ...SERVICE, transport: 'TCP', protocol: 'http' } as const;

/** Its body is read and forgotten. */
function responseTo(outgoing: ClientRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    outgoing.on('error', reject).on('response', (response) => {
      response.resume().on('end', () => {
        resolve(response);
      });
    });
  });
}

describe('authentication, through the whole engine', () => {
  const authority = new TestAuthority();
  const clients = new TestAuthority('Clients');
  let pool: WorkerPool;
  let origin: Server;
  let service: Server;
  let port: number;
  /** What the origin was sent. */
  let reached: IncomingHttpHeaders[];

  beforeEach(async () => {
    reached = [];
    origin = createServer((incoming, response) => {
      reached.push(incoming.headers);
      response.end('served');
    }).listen(0, '127.0.0.1');
    service = createServer().listen(0, '127.0.0.1');
    await Promise.all([once(origin, 'listening'), once(service, 'listening')]);
    port = await freePort();
    pool = new WorkerPool({
      composition: WORKER_COMPOSITION,
      workers: 1,
      dataPlane: OPTIONS,
      logger: createLogger('silent'),
      metrics: new PrometheusMetrics(),
      spawn: (start, onLost) => new WorkerHandle(start, onLost),
    });
  });

  afterEach(async () => {
    await pool.close();
    for (const server of [origin, service]) {
      server.closeAllConnections();
      server.close();
    }
  });

  function portOf(server: Server): number {
    return (server.address() as AddressInfo).port;
  }

  /** Everything asks the origin, behind what the settings want. */
  function configurationOf(settings: Settings): ProxyConfiguration {
    const simple = simpleConfiguration({
      port,
      origins: [{ address: '127.0.0.1', port: portOf(origin) }],
    });
    const control: Authentication = authenticationOf(KEY, settings);
    const upstream: Upstream = {
      key: 'auth',
      protocol: 'http',
      endpoints: [{ address: '127.0.0.1', port: portOf(service) }],
      connectTimeoutMs: 1_000,
    };
    return {
      ...simple,
      routes: simple.routes.map((route) => ({
        ...route,
        rules: route.rules.map((rule) => ({ ...rule, ...ruleControls(rule, [control]) })),
      })),
      upstreams: [...simple.upstreams, upstream],
      accessControls: [control],
    };
  }

  async function sendRequest(
    headers: Readonly<Record<string, string>> = {},
  ): Promise<{ readonly status: number | undefined; readonly headers: IncomingHttpHeaders }> {
    const outgoing = request({ host: '127.0.0.1', port, path: '/a?b=1', headers, agent: false }).end();
    const response = await responseTo(outgoing);
    return { status: response.statusCode, headers: response.headers };
  }

  const basic = (user: string, password: string) => ({
    authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
  });

  it('lets users with their password in, and the backend learns who they are and not how', async () => {
    const users = new SecretBytes(JSON.stringify({ alice: hashSync('geheim', 5) }));
    await pool.apply(configurationOf({ basic: { users, userHeader: 'X-Remote-User' } }));
    const forged = { 'x-remote-user': 'admin', x_remote_user: 'admin' };
    expect((await sendRequest({ ...basic('alice', 'geheim'), ...forged })).status).to.equal(200);
    expect(reached).to.have.length(1);
    expect(reached[0]).to.include({ 'x-remote-user': 'alice' });
    expect(reached[0]).to.not.have.any.keys('authorization', 'x_remote_user');
    const refused = await sendRequest(basic('alice', 'guess'));
    expect(refused.status).to.equal(401);
    expect(refused.headers['www-authenticate']).to.equal('Basic realm="Restricted", charset="UTF-8"');
    expect((await sendRequest(forged)).status).to.equal(401);
    expect(reached).to.have.length(1);
  });

  it('has a changed password hold at once', async () => {
    const settingsFor = (password: string) => ({
      basic: { users: new SecretBytes(JSON.stringify({ alice: password })) },
    });
    await pool.apply(configurationOf(settingsFor('first')));
    expect((await sendRequest(basic('alice', 'first'))).status).to.equal(200);
    await pool.apply(configurationOf(settingsFor('second')));
    expect((await sendRequest(basic('alice', 'first'))).status).to.equal(401);
    expect((await sendRequest(basic('alice', 'second'))).status).to.equal(200);
  });

  it('takes tokens that are signed with a key that the issuer publishes', async () => {
    const { publicKey, privateKey } = await generateKeyPair('ES256');
    const keys = JSON.stringify({ keys: [await exportJWK(publicKey)] });
    service.on('request', (_request, response) => response.end(keys));
    await pool.apply(
      configurationOf({
        jwt: { keys: { target: TARGET, path: '/keys' }, claimHeaders: { email: 'X-Email' } },
      }),
    );
    const token = await new SignJWT({ email: 'a@b.test' })
      .setProtectedHeader({ alg: 'ES256' })
      .setExpirationTime('1m')
      .sign(privateKey);
    expect((await sendRequest({ authorization: `Bearer ${token}` })).status).to.equal(200);
    expect(reached[0]).to.include({ 'x-email': 'a@b.test' });
    expect((await sendRequest({ authorization: `Bearer ${token}x` })).status).to.equal(401);
  });

  it('denies gRPC calls with a gRPC status', async () => {
    await pool.apply(configurationOf({ jwt: { keys: { target: TARGET } } }));
    const response = await sendRequest({ 'content-type': 'application/grpc' });
    expect(response.status).to.equal(200);
    expect(response.headers['grpc-status']).to.equal('16');
  });

  it('sends users to sign in and back, and gives them their cookie', async () => {
    service.on('request', (query, response) => {
      const isKnown = query.headers.cookie === 'session=1';
      response.writeHead(isKnown ? 202 : 401, { 'x-user': 'alice', 'set-cookie': 'session=1; HttpOnly' });
      response.end('not for the client');
    });
    await pool.apply(
      configurationOf({
        service: { address: { target: TARGET }, responseHeaders: ['X-User'], signIn: { url: '/start' } },
      }),
    );
    const sent = await sendRequest();
    expect([sent.status, sent.headers.location]).to.deep.equal([
      302,
      `/start?rd=${encodeURIComponent(`http://127.0.0.1:${String(port)}/a?b=1`)}`,
    ]);
    const known = await sendRequest({ cookie: 'session=1' });
    expect([known.status, known.headers['set-cookie']]).to.deep.equal([200, ['session=1; HttpOnly']]);
    expect(reached).to.have.length(1);
    expect(reached[0]).to.include({ 'x-user': 'alice' });
  });

  it('invariant 6: denies every client while the service is gone', async () => {
    await pool.apply(configurationOf({ service: { address: { target: TARGET } } }));
    service.close();
    expect((await sendRequest()).status).to.equal(503);
    expect(reached).to.deep.equal([]);
  });

  it('tells the backend of the certificate of the connection', async () => {
    const settings = { clientCertificate: { headers: { subject: 'X-Subject', verification: 'X-Verify' } } };
    const plain = configurationOf(settings);
    const server = authority.server(['localhost']);
    await pool.apply({
      ...plain,
      listeners: plain.listeners.map((listener) => ({
        ...listener,
        protocol: 'tls',
        servers: listener.servers.map((one) => ({
          ...one,
          tls: {
            certificates: ['server'],
            clientValidation: { mode: 'require', caBundle: clients.certificate },
          },
        })),
      })),
      certificates: [toCertificate('server', server)],
    });
    const me = clients.client('me');
    const tls = {
      servername: 'localhost',
      ca: authority.certificate,
      cert: me.certificate,
      key: me.privateKey,
    };
    const response = await openResponse(port, { isSecure: true, tls, headers: { 'x-subject': 'CN=admin' } });
    expect(response.resume().statusCode).to.equal(200);
    expect(reached[0]).to.include({ 'x-subject': 'CN=me', 'x-verify': 'SUCCESS' });
  });
});
