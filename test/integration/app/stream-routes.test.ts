import { expect } from 'chai';

import { TestAuthority } from '../../support/certificates.js';
import { echo, StreamOrigin, StreamPeer } from '../../support/engine/stream-peer.js';
import { UdpPeer } from '../../support/engine/udp-peer.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const authority = new TestAuthority();
const behind = authority.server(['through.example.test']);
const atGateway = authority.server(['ended.example.test']);
const CLIENTS = 64;

describe('GatewayProcess on files with TCPRoute, TLSRoute and UDPRoute, two workers', function () {
  this.timeout(30_000);

  let gateway: TestGateway;
  let ports: { readonly stream: number; readonly tls: number };
  const origins: { stop?: () => Promise<void>; close?: () => Promise<void> }[] = [];
  const clients: StreamPeer[] = [];

  before(async () => {
    const [plain, secret] = [
      await StreamOrigin.echo('plain '),
      await StreamOrigin.startTls(behind, echo('secret ')),
    ];
    const udp = await UdpPeer.responding((datagram) => Buffer.concat([Buffer.from('udp '), datagram]));
    origins.push(plain, secret, udp);
    ports = { stream: await freePort(), tls: await freePort() };
    const endpoints = { plain: plain.port, secret: secret.port, udp: udp.port };
    gateway = await startGateway({ objects: objects(ports, endpoints), config: { engine: { workers: 2 } } });
  });

  after(async () => {
    for (const { socket } of clients) socket.destroy();
    await gateway.stop();
    for (const origin of origins) await (origin.stop?.() ?? origin.close?.());
  });

  const kept = (peer: StreamPeer): StreamPeer => {
    clients.push(peer);
    return peer;
  };

  it('serves TCP and UDP on one port number', async () => {
    const one = kept(StreamPeer.connect(ports.stream));
    one.socket.write('hello');
    await one.receives('plain hello');
    const datagrams = await UdpPeer.silent();
    datagrams.send('hello', ports.stream);
    await until(() => datagrams.datagrams.length === 1);
    expect(datagrams.datagrams[0]).to.deep.equal({ bytes: Buffer.from('udp hello'), from: ports.stream });
    await datagrams.close();
  });

  it('passthrough and termination on one port', async () => {
    for (const [name, output] of [
      ['through.example.test', 'secret PING'],
      ['ended.example.test', 'plain PING'],
    ] as const) {
      const options = { ca: authority.certificate, servername: name };
      const one = kept(StreamPeer.connectTls(ports.tls, options));
      one.socket.write('PING');
      await one.receives(output);
    }
  });

  it('offers the ALPN protocols of a terminating listener, and relays whichever is chosen', async () => {
    for (const [offered, chosen] of [
      [['h2', 'postgresql'], 'postgresql'],
      [['h2'], 'h2'],
    ] as const) {
      const options = {
        ca: authority.certificate,
        servername: 'ended.example.test',
        ALPNProtocols: [...offered],
      };
      const one = kept(StreamPeer.connectTls(ports.tls, options));
      one.socket.write('PING');
      await one.receives('plain PING');
      expect(one.socket).to.have.property('alpnProtocol', chosen);
    }
  });

  it('every datagram of a client reaches the worker that has its session', async () => {
    const udp = origins[2] as UdpPeer;
    udp.datagrams.length = 0;
    const peers = await Promise.all(Array.from({ length: CLIENTS }, () => UdpPeer.silent()));
    for (let round = 1; round <= 3; round++) {
      for (const [index, peer] of peers.entries()) peer.send(String(index), ports.stream);
      await until(() => peers.every(({ datagrams }) => datagrams.length === round));
    }
    const sessions = new Map<string, Set<number>>();
    for (const { bytes, from } of udp.datagrams) {
      const client = bytes.toString();
      sessions.set(client, (sessions.get(client) ?? new Set()).add(from));
    }
    expect([...sessions.values()].map(({ size }) => size)).to.deep.equal(Array(CLIENTS).fill(1));
    for (const peer of peers) await peer.close();
  });
});

function objects(
  ports: { readonly stream: number; readonly tls: number },
  endpoints: { readonly plain: number; readonly secret: number; readonly udp: number },
): string {
  const gateway = 'gateway.networking.k8s.io';
  const route = (kind: string, name: string, spec: object): object =>
    k8s.manifest(`${kind} ${gateway}/${kind === 'TLSRoute' ? 'v1' : 'v1alpha2'}`, `shop/${name}`, spec);
  const to = (name: string, sectionName: string): object => ({
    parentRefs: [{ name: 'gw', sectionName }],
    rules: [{ backendRefs: [{ name, port: 80 }] }],
  });
  return k8s.yamlOf([
    ...BASIC_OBJECTS,
    k8s.tlsSecret('shop/listener', atGateway),
    k8s.gateway('shop/gw', [
      { name: 'tcp', port: ports.stream, protocol: 'TCP' },
      { name: 'udp', port: ports.stream, protocol: 'UDP' },
      {
        name: 'through',
        port: ports.tls,
        protocol: 'TLS',
        hostname: 'through.example.test',
        tls: { mode: 'Passthrough' },
      },
      {
        name: 'ended',
        port: ports.tls,
        protocol: 'TLS',
        hostname: 'ended.example.test',
        tls: {
          mode: 'Terminate',
          certificateRefs: [{ name: 'listener' }],
          options: { 'trickstercache.org/alpn': 'postgresql, h2' },
        },
      },
    ]),
    route('TCPRoute', 'tcp', to('plain', 'tcp')),
    route('UDPRoute', 'udp', to('udp', 'udp')),
    route('TLSRoute', 'through', { ...to('secret', 'through'), hostnames: ['through.example.test'] }),
    route('TLSRoute', 'ended', { ...to('plain', 'ended'), hostnames: ['ended.example.test'] }),
    k8s.serviceAt('shop/plain', endpoints.plain, { protocol: 'TCP' }),
    k8s.serviceAt('shop/secret', endpoints.secret, { protocol: 'TCP' }),
    k8s.serviceAt('shop/udp', endpoints.udp, { protocol: 'UDP' }),
  ]);
}
