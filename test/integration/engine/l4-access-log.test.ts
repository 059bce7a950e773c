import { expect } from 'chai';

import type { ListenerSettings, Server, StreamApplication } from '../../../src/shared/ir/listener.js';
import { TestAuthority } from '../../support/certificates.js';
import {
  STREAM_OPTIONS,
  streamListener,
  streamServer,
  streamSuite,
  streamUpstream,
  toCertificate,
} from '../../support/engine/stream-fixture.js';
import { echo, StreamOrigin, StreamPeer } from '../../support/engine/stream-peer.js';
import { UdpPeer } from '../../support/engine/udp-peer.js';
import { freePort } from '../../support/free-port.js';
import { reportedCauses } from '../../support/reported-causes.js';
import { until } from '../../support/until.js';

const MAIN = 'Service/shop/db/80/relay';
const STANDBY = 'Service/shop/standby/80/relay';
const ROUTE = 'TCPRoute/shop/db';
const CERTIFICATE = 'Secret/shop/db';
const authority = new TestAuthority();
const credentials = authority.server(['db.test']);

type Entry = Readonly<Record<string, unknown>>;

interface Site {
  /** The ports of the main backend, and of the standby. */
  readonly endpoints?: readonly number[];
  readonly standby?: readonly number[];
  readonly settings?: Partial<ListenerSettings>;
  readonly application?: Partial<StreamApplication>;
  readonly server?: Partial<Server>;
}

const TERMINATING: Partial<Server> = {
  tls: { certificates: [CERTIFICATE], parameters: { maxVersion: 'TLSv1.2' } },
};

streamSuite('the access log of TCP, TLS and UDP routes', ({ fixture, cleanUp }) => {
  const causes = reportedCauses();
  let port: number;

  beforeEach(async () => {
    port = await freePort();
    fixture().dataPlane.adjust({
      ...STREAM_OPTIONS,
      accessLog: { enabled: true, format: 'json', sampleRate: 1 },
    });
  });

  async function serve(protocol: 'tcp' | 'tls' | 'udp', site: Site): Promise<void> {
    const backends = [{ weight: 1, upstream: MAIN, filters: [] }];
    const application = { type: 'stream', route: ROUTE, backends, ...site.application } as const;
    const listener = streamListener({
      protocol,
      port,
      servers: [{ ...streamServer([]), application, ...site.server }],
    });
    await fixture().serve({
      listeners: [{ ...listener, settings: { ...listener.settings, ...site.settings } }],
      upstreams: [streamUpstream(MAIN, site.endpoints ?? []), streamUpstream(STANDBY, site.standby ?? [])],
      certificates: [toCertificate(CERTIFICATE, credentials)],
    });
  }

  async function origin(starting = StreamOrigin.echo('hi')): Promise<StreamOrigin> {
    const started = await starting;
    cleanUp(() => started.stop());
    return started;
  }

  function client(peer = StreamPeer.connect(port)): StreamPeer {
    cleanUp(() => peer.socket.destroy());
    return peer;
  }

  const tlsClient = (options = {}): StreamPeer =>
    client(StreamPeer.connectTls(port, { ca: authority.certificate, servername: 'db.test', ...options }));

  async function udp(starting: Promise<UdpPeer>): Promise<UdpPeer> {
    const peer = await starting;
    cleanUp(() => peer.close());
    return peer;
  }

  async function converse(peer: StreamPeer): Promise<void> {
    await peer.receives('hi');
    peer.socket.write('hello');
    await peer.receives('hihello');
    peer.socket.end();
  }

  const entries = (): readonly Entry[] => fixture().logLines.map((line) => JSON.parse(line) as Entry);

  /** Waits until the sockets have closed, so that a second line would be there. */
  async function onlyEntry(): Promise<Entry> {
    await until(() => entries().length > 0 && fixture().dataPlane.connections === 0);
    expect(entries()).to.have.length(1);
    return entries()[0]!;
  }

  it('has a TCP connection once both sides have closed', async () => {
    const { port: backend } = await origin();
    await serve('tcp', { endpoints: [backend] });
    await converse(client());
    const { time, durationMs, ...entry } = await onlyEntry();
    expect(time).to.be.a('string');
    expect(durationMs).to.be.above(0);
    expect(entry).to.deep.equal({
      listener: `tcp/127.0.0.1:${port}`,
      client: '127.0.0.1',
      method: '',
      authority: '',
      path: '',
      protocol: 'TCP',
      status: 200,
      requestBytes: 5,
      responseBytes: 7,
      route: ROUTE,
      backend: 'Service/shop/db/80',
      endpoint: `127.0.0.1:${backend}`,
      attempts: 1,
      termination: 'complete',
    });
  });

  it('counts every byte of a large transfer', async () => {
    await serve('tcp', { endpoints: [(await origin()).port] });
    client().socket.end(Buffer.alloc(3_000_000));
    expect(await onlyEntry()).to.include({ requestBytes: 3_000_000, responseBytes: 3_000_002 });
  });

  it('takes the client from a PROXY header, whose bytes do not count', async () => {
    await serve('tcp', { endpoints: [(await origin()).port], settings: { proxyProtocol: true } });
    client().socket.end('PROXY TCP4 192.0.2.1 127.0.0.1 1234 80\r\nhello');
    expect(await onlyEntry()).to.include({ client: '192.0.2.1', requestBytes: 5, responseBytes: 7 });
  });

  it('has a connection with an invalid PROXY header', async () => {
    await serve('tcp', { settings: { proxyProtocol: true } });
    client().socket.write('GET / HTTP/1.1\r\n\r\n');
    expect(await onlyEntry()).to.include({ status: 400, cause: 'proxy-header-invalid', route: ROUTE });
    expect(causes).to.deep.equal(['proxy-header-invalid']);
  });

  it('has a connection beyond the limit', async () => {
    await serve('tcp', { endpoints: [(await origin()).port], settings: { connectionsLimit: 1 } });
    await client().receives('hi');
    client();
    await until(() => entries().length > 0);
    expect(entries()[0]).to.include({ status: 503, cause: 'connections-limit', route: ROUTE });
  });

  for (const side of ['client', 'upstream'] as const)
    it(`names the ${side} if it resets the connection`, async () => {
      const backend = await origin();
      await serve('tcp', { endpoints: [backend.port] });
      const peer = client();
      await peer.receives('hi');
      (side === 'client' ? peer : backend.peers[0]!).socket.resetAndDestroy();
      expect(await onlyEntry()).to.include({ termination: side, detail: 'ECONNRESET', responseBytes: 2 });
    });

  it('has a connection that no endpoint accepts, and reports its cause once', async () => {
    const closed = await freePort();
    await serve('tcp', { endpoints: [closed] });
    client();
    expect(await onlyEntry()).to.include({
      status: 502,
      cause: 'tcp-connect-failed',
      detail: 'ECONNREFUSED',
      endpoint: `127.0.0.1:${closed}`,
    });
    expect(causes).to.deep.equal(['tcp-connect-failed']);
  });

  it('names the standby that has served a connection', async () => {
    const { port: standby } = await origin();
    const backends = [MAIN, STANDBY].map((upstream, index) => ({ weight: 1 - index, upstream, filters: [] }));
    const application = { backends, failover: { standbys: [1] } };
    await serve('tcp', { endpoints: [await freePort()], standby: [standby], application });
    await converse(client());
    const entry = await onlyEntry();
    expect(entry).to.include({
      status: 200,
      backend: 'Service/shop/standby/80',
      endpoint: `127.0.0.1:${standby}`,
    });
    expect(entry['attempts']).to.be.above(1);
  });

  it('has a connection that was idle for too long', async () => {
    await serve('tcp', { endpoints: [(await origin()).port], settings: { streamIdleTimeoutMs: 100 } });
    client();
    expect(await onlyEntry()).to.include({ status: 200, cause: 'tcp-idle-timeout', termination: 'timeout' });
  });

  it('has an open connection by the time that a shutdown ends', async () => {
    await serve('tcp', { endpoints: [(await origin()).port] });
    await client().receives('hi');
    await fixture().dataPlane.drain(0);
    expect(entries()).to.have.length(1);
    expect(await onlyEntry()).to.include({
      cause: 'shutdown-timeout',
      termination: 'shutdown',
      responseBytes: 2,
    });
  });

  it('has the server name and the encrypted bytes of TLS passthrough', async () => {
    await serve('tls', { endpoints: [(await origin(StreamOrigin.startTls(credentials, echo('hi')))).port] });
    await converse(tlsClient());
    const entry = await onlyEntry();
    expect(entry).to.include({ protocol: 'TLS', authority: 'db.test', status: 200 });
    expect(entry['requestBytes']).to.be.above(200);
  });

  it('has the decrypted bytes of terminated TLS', async () => {
    await serve('tls', { endpoints: [(await origin()).port], server: TERMINATING });
    await converse(tlsClient());
    expect(await onlyEntry()).to.include({
      protocol: 'TLS',
      authority: 'db.test',
      requestBytes: 5,
      responseBytes: 7,
      termination: 'complete',
    });
  });

  it('has a failed handshake of a terminated route', async () => {
    await serve('tls', { server: TERMINATING });
    tlsClient({ minVersion: 'TLSv1.3' });
    expect(await onlyEntry()).to.include({
      status: 400,
      cause: 'tls-handshake-failed',
      authority: 'db.test',
      client: '127.0.0.1',
    });
  });

  it('lacks a server name that matches no listener, whose cause is reported', async () => {
    await serve('tls', { server: { hostname: 'other.test' } });
    const peer = tlsClient();
    await until(() => peer.closed);
    expect([causes, entries()]).to.deep.equal([['tls-no-listener'], []]);
  });

  it('has one line for all datagrams of a UDP session', async () => {
    const backend = await udp(UdpPeer.responding(() => Buffer.from('answer')));
    await serve('udp', { endpoints: [backend.port] });
    const peer = await udp(UdpPeer.silent());
    for (const text of ['a', 'bc', 'def']) peer.send(text, port);
    await until(() => peer.datagrams.length === 3);
    await fixture().dataPlane.drain(0);
    expect(await onlyEntry()).to.include({
      protocol: 'UDP',
      status: 200,
      requestBytes: 6,
      responseBytes: 18,
      endpoint: `127.0.0.1:${backend.port}`,
    });
  });

  it('has an idle UDP session as complete', async () => {
    const backend = await udp(UdpPeer.silent());
    await serve('udp', { endpoints: [backend.port], settings: { udpIdleTimeoutMs: 50 } });
    backend.send('a', port);
    await until(() => entries().length > 0);
    expect(entries()[0]).to.include({ status: 200, cause: 'udp-idle-timeout', termination: 'complete' });
  });
});
