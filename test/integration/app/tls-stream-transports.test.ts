import { expect } from 'chai';

import { hasEpoll } from '../../../src/engine/transport/epoll/system-calls.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { TestAuthority } from '../../support/certificates.js';
import { StreamOrigin, StreamPeer } from '../../support/engine/stream-peer.js';
import * as k8s from '../../support/manifests.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const BYTES = 1_000_000;
const OPTIONS = {
  default: {},
  older: { 'trickstercache.org/max-version': '1.2' },
  resuming: { 'trickstercache.org/session-resumption': 'true' },
} as const;
const authority = new TestAuthority();

/** One port has a terminating listener for each of the options. */
function site(port: number, backend: number): readonly object[] {
  const listeners = Object.entries(OPTIONS).map(([name, options]) => ({
    name,
    port,
    protocol: 'TLS',
    hostname: `${name}.example.test`,
    tls: { mode: 'Terminate', certificateRefs: [{ name: 'logs' }], options },
  }));
  return [
    ...BASIC_OBJECTS,
    k8s.tlsSecret('shop/logs', authority.server(['*.example.test'])),
    k8s.gateway('shop/gw', listeners),
    k8s.manifest('TLSRoute', 'shop/logs', {
      parentRefs: [{ name: 'gw' }],
      hostnames: ['*.example.test'],
      rules: [{ backendRefs: [{ name: 'logs', port: 80 }] }],
    }),
    k8s.serviceAt('shop/logs', backend, { protocol: 'TCP' }),
  ];
}

for (const transport of [...(hasEpoll() ? ['epoll'] : []), 'handle', 'net'])
  describe(`Terminating TLS listeners on the ${transport} transport`, function () {
    this.timeout(60_000);
    let origin: StreamOrigin;
    let gateway: TestGateway;

    before(async () => {
      origin = await StreamOrigin.start();
      gateway = await startGateway({
        objects: ({ https }) => site(https, origin.port),
        config: { engine: { transport } },
      });
    });

    after(async () => {
      await origin.stop();
      await gateway.stop();
    });

    const connect = (listener: keyof typeof OPTIONS): StreamPeer =>
      StreamPeer.connectTls(gateway.ports.https, {
        ca: authority.certificate,
        servername: `${listener}.example.test`,
      });

    function programmed(listener: keyof typeof OPTIONS): string {
      const conditions = gateway.outcome?.statuses
        .flatMap(({ status }) => (status.shape === 'gateway' ? status.listeners : []))
        .find(({ name }) => name === listener)?.conditions;
      const condition = conditions?.find(({ type }) => type === 'Programmed');
      return `${condition?.status}: ${condition?.message}`;
    }

    /** Sends like a log shipper, which closes without ever reading. Returns the bytes that reached the backend. */
    async function sendAndClose(listener: keyof typeof OPTIONS): Promise<number> {
      const { length } = origin.peers;
      const { socket } = connect(listener);
      await once(socket, 'secureConnect');
      // A paused socket would still read from the kernel.
      (socket as unknown as { _handle: { readStop(): void } })._handle.readStop();
      socket.write(Buffer.alloc(BYTES), () => socket.destroy());
      await until(() => origin.peers[length]?.ended === true || origin.peers[length]?.closed === true);
      return origin.peers[length]!.bytes;
    }

    if (transport === 'epoll')
      it('deliver all data of a client that closes without reading', async () => {
        expect(programmed('default')).to.match(/^True/);
        expect(await sendAndClose('default')).to.equal(BYTES);
      });
    else
      it('refuse handshakes if they would have to send session tickets, and say why', async () => {
        expect(programmed('default')).to.match(
          new RegExp(`^False: .*the ${transport} transport .* loses data.*max-version`),
        );
        const peer = connect('default');
        await until(() => peer.closed);
        expect(peer.error?.message).to.include('before secure TLS connection was established');
      });

    it('deliver all data of such a client with TLS 1.2', async () => {
      expect(programmed('older')).to.match(/^True/);
      expect(await sendAndClose('older')).to.equal(BYTES);
    });

    it('are served if they ask for session tickets', async () => {
      expect(programmed('resuming')).to.match(/^True/);
      const { socket } = connect('resuming');
      await once(socket, 'session');
      socket.destroy();
    });
  });
