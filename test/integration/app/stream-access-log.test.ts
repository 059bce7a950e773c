import { expect } from 'chai';

import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { StreamOrigin, StreamPeer } from '../../support/engine/stream-peer.js';
import { UdpPeer } from '../../support/engine/udp-peer.js';
import { freePorts } from '../../support/free-ports.js';
import * as k8s from '../../support/manifests.js';
import { TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

type Entry = Readonly<Record<string, unknown>>;

describe('connections in the access log of a running gateway', () => {
  const gateway = new TestGateway();
  let origin: StreamOrigin;
  let udpOrigin: UdpPeer;
  let [detecting, denying, servicePort] = [0, 0, 0];

  const route = (kind: string, name: string, service: string): object =>
    k8s.manifest(kind, `shop/${name}`, {
      parentRefs: [{ name: 'gw', sectionName: name }],
      rules: [k8s.ruleTo(service)],
    });
  const policy = (sectionName: string, mode = {}): object =>
    k8s.trafficPolicy(
      `shop/${sectionName}`,
      { kind: 'Gateway', name: 'gw', sectionName },
      { ipACL: { allow: ['192.0.2.1'], ...mode } },
    );

  before(async () => {
    [origin, udpOrigin] = [await StreamOrigin.echo('hi'), await UdpPeer.responding((datagram) => datagram)];
    [detecting = 0, denying = 0, servicePort = 0] = await freePorts(3);
    await gateway.start({
      objects: [
        ...BASIC_OBJECTS,
        k8s.gateway('shop/gw', [
          { name: 'detecting', port: detecting, protocol: 'TCP' },
          { name: 'udp', port: detecting, protocol: 'UDP' },
          { name: 'denying', port: denying, protocol: 'TCP' },
        ]),
        route('TCPRoute', 'detecting', 'db'),
        route('TCPRoute', 'denying', 'db'),
        route('UDPRoute', 'udp', 'dns'),
        policy('detecting', { mode: 'detect' }),
        policy('udp', { mode: 'detect' }),
        policy('denying'),
        k8s.serviceAt('shop/db', origin.port),
        k8s.serviceAt('shop/dns', udpOrigin.port, { protocol: 'UDP' }),
      ],
      config: { access_log: { enabled: true }, mgmt: { shutdown_drain_timeout: '100ms' } },
      child: {},
    });
  });

  after(() => Promise.all([gateway.stop(), origin.stop(), udpOrigin.close()]));

  function entriesOf(listener: string): readonly Entry[] {
    const lines = gateway.child!.output.split('\n').slice(0, -1);
    return lines
      .filter((line) => line.includes('"termination"') && line.includes(`"listener":"${listener}"`))
      .map((line) => JSON.parse(line) as Entry);
  }

  async function entryOfConnection(port: number): Promise<Entry> {
    StreamPeer.connect(port).socket.end();
    await until(() => entriesOf(`tcp/127.0.0.1:${port}`).length > 0);
    return entriesOf(`tcp/127.0.0.1:${port}`)[0]!;
  }

  it('names the rule in detect mode that would have refused a connection', async () => {
    expect(await entryOfConnection(detecting)).to.deep.include({
      status: 200,
      route: 'TCPRoute/shop/detecting',
      backend: 'Service/shop/db/80',
      wouldDeny: ['shop/detecting:ipACL'],
    });
  });

  it('has a denied connection with its route', async () => {
    expect(await entryOfConnection(denying))
      .to.include({ status: 403, cause: 'address-denied', route: 'TCPRoute/shop/denying', attempts: 0 })
      .and.not.to.have.property('wouldDeny');
  });

  it('has the connections and sessions that a shutdown ends', async () => {
    const [open, session] = [StreamPeer.connect(detecting), await UdpPeer.silent()];
    session.send('?', detecting);
    await until(() => open.text === 'hi' && session.datagrams.length === 1);
    await gateway.halt('SIGTERM');
    open.socket.destroy();
    await session.close();
    expect(entriesOf(`tcp/127.0.0.1:${detecting}`).at(-1)).to.include({ cause: 'shutdown-timeout' });
    expect(entriesOf(`udp/127.0.0.1:${detecting}`).map(({ wouldDeny }) => wouldDeny)).to.deep.equal([
      ['shop/udp:ipACL'],
    ]);
  });

  it('gives an entry of tcp-services the namespace of its Service', async () => {
    await gateway.start({
      objects: [
        ...BASIC_OBJECTS,
        k8s.ingressClass('nginx', 'trickstercache.org/gateway-controller'),
        k8s.configMap('infra/tcp', { [servicePort]: 'shop/db:80' }),
        k8s.serviceAt('shop/db', origin.port),
      ],
      config: ({ http, https }) => ({
        access_log: { enabled: true, fields: { namespace: '%{namespace}x', name: '%{route-name}x' } },
        kubernetes: { ingress: { tcp_services_configmap: 'infra/tcp', http_port: http, https_port: https } },
      }),
      child: {},
    });
    expect(await entryOfConnection(servicePort)).to.include({
      namespace: 'shop',
      name: 'tcp-services',
      backend: 'Service/shop/db/80',
    });
  });
});
