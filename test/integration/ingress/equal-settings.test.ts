import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';

import { expect } from 'chai';

import { TestAuthority } from '../../support/certificates.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest, type TestRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const TEAMS = ['red', 'blue'] as const;
const issuer = new TestAuthority('Intermediate', {}, new TestAuthority());
const clientCas = { red: new TestAuthority('Red'), blue: new TestAuthority('Blue') };

/** Workers share what is equal between routes and hosts, which must include nothing that has a state. */
describe('Ingresses of two namespaces with equal settings', () => {
  const servers: Server[] = [];
  const checks: string[] = [];
  let gateway: TestGateway;

  async function listen(name: string): Promise<number> {
    const server = createServer(({ url, headers }, response) => {
      if (url === '/check') checks.push(String(headers['x-original-url']));
      response.end(name);
    });
    servers.push(server.listen(0, '127.0.0.1'));
    await once(server, 'listening');
    return (server.address() as AddressInfo).port;
  }

  async function objectsOf(team: (typeof TEAMS)[number], authPort: number): Promise<readonly object[]> {
    const settings = {
      limited: { 'limit-rpm': '1', 'limit-burst-multiplier': '1' },
      login: { 'auth-url': `http://127.0.0.1:${authPort}/check`, 'auth-cache-key': '$http_authorization' },
      sticky: { affinity: 'cookie', 'session-cookie-name': 'route' },
      counted: {},
      partners: { 'auth-tls-secret': `${team}/ca` },
    };
    const pair = issuer.server([`*.${team}.test`]);
    const ingresses = Object.entries(settings).map(([name, own]) => {
      const host = `${name}.${team}.test`;
      const rules = ['/a', '/b'].map((path) => k8s.ingressRule(host, 'app', path));
      const annotations = k8s.nginxAnnotations({ 'enable-cors': 'true', ...own });
      return k8s.ingress(
        `${team}/${name}`,
        { rules, tls: [{ hosts: [host], secretName: 'tls' }] },
        { annotations },
      );
    });
    return [
      k8s.serviceAt(`${team}/app`, await listen(team)),
      k8s.tlsSecret(`${team}/tls`, { ...pair, certificate: pair.certificate + issuer.certificate }),
      k8s.secret(`${team}/ca`, { 'ca.crt': clientCas[team].certificate }),
      ...ingresses,
    ];
  }

  before(async () => {
    const authPort = await listen('');
    const teams = await Promise.all(TEAMS.map((team) => objectsOf(team, authPort)));
    gateway = await startGateway({
      objects: [k8s.ingressClass(), k8s.addressPool(), ...teams.flat()],
      config: ({ http, https }) => ({
        kubernetes: {
          ingress: { controllers: ['k8s.io/ingress-nginx'], http_port: http, https_port: https },
        },
      }),
    });
  });

  after(async () => {
    await gateway.stop();
    for (const server of servers) server.close();
  });

  const get = (host: string, request?: TestRequest) =>
    sendRequest(gateway.ports, { host: `${host}.test`, path: '/a', isSecure: true, ...request });

  it('have their own counters', async () => {
    const statuses = [];
    for (const team of TEAMS)
      for (const path of ['/a', '/b', '/a']) statuses.push((await get(`limited.${team}`, { path })).status);
    expect(statuses).to.deep.equal([200, 200, 503, 200, 200, 503]);
  });

  it('have their own cached decisions', async () => {
    const headers = { authorization: 'Bearer one' };
    for (const team of [...TEAMS, ...TEAMS])
      expect((await get(`login.${team}`, { headers })).body).to.equal(team);
    expect(checks.map((url) => new URL(url).hostname)).to.deep.equal(['login.red.test', 'login.blue.test']);
  });

  it('have their own sessions', async () => {
    const cookies = [];
    for (const team of TEAMS)
      cookies.push((await get(`sticky.${team}`)).headers['set-cookie']![0]!.split(';')[0]);
    expect(cookies[0]).not.to.equal(cookies[1]);
    for (const cookie of cookies)
      for (const team of TEAMS)
        expect((await get(`sticky.${team}`, { headers: { cookie } })).body).to.equal(team);
  });

  it('have their own metrics', async () => {
    for (const team of ['red', 'red', 'blue']) await get(`counted.${team}`);
    const counts = async () => {
      const { body } = await sendRequest(gateway.ports.metrics, { path: '/metrics' });
      return TEAMS.map(
        (team) =>
          new RegExp(`^trickster_route_requests_total.*${team}/ingress:counted.*2xx.* (\\d+)$`, 'm').exec(
            body,
          )?.[1],
      ).join();
    };
    await until(async () => (await counts()) === '2,1');
  });

  it('have their own client CAs', async () => {
    const statuses = [];
    for (const team of TEAMS) {
      const { certificate, privateKey } = clientCas[team].client('alice');
      const tls = { cert: certificate, key: privateKey };
      for (const host of TEAMS) statuses.push((await get(`partners.${host}`, { tls })).status);
    }
    expect(statuses).to.deep.equal([200, 400, 400, 200]);
  });

  async function handshake(team: string, options: ConnectionOptions) {
    const servername = `counted.${team}.test`;
    const socket = connect(gateway.ports.https, '127.0.0.1', {
      servername,
      rejectUnauthorized: false,
      ...options,
    });
    let session: Buffer | undefined;
    socket.on('session', (ticket: Buffer) => (session = ticket));
    await once(socket, 'secureConnect');
    const seen = [socket.isSessionReused(), socket.getPeerX509Certificate()?.subjectAltName];
    socket.write(`GET /unmatched HTTP/1.0\r\nHost: ${servername}\r\n\r\n`);
    await socket.toArray();
    return { session, seen };
  }

  for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const)
    it(`have their own certificates and TLS sessions (${maxVersion})`, async () => {
      const { session, seen } = await handshake('red', { maxVersion });
      expect(seen).to.deep.equal([false, 'DNS:*.red.test']);
      expect((await handshake('red', { maxVersion, session })).seen[0]).to.equal(true);
      expect((await handshake('blue', { maxVersion, session })).seen).to.deep.equal([
        false,
        'DNS:*.blue.test',
      ]);
    });
});
