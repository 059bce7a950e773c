import { createServer } from 'node:http';

import { expect } from 'chai';

import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { streamSuite } from '../../support/engine/stream-fixture.js';
import { StreamPeer } from '../../support/engine/stream-peer.js';
import { freePorts } from '../../support/free-ports.js';
import { reportedCauses } from '../../support/reported-causes.js';
import { once, until } from '../../support/until.js';

streamSuite(
  'An HTTP/1.1 client that connects during the shutdown delay [extended]',
  ({ fixture, cleanUp }) => {
    const causes = reportedCauses();

    it('is told to close shortly before its end', async function () {
      this.timeout(30_000);
      const [port = 0, backend = 0] = await freePorts(2);
      const origin = createServer((_request, response) => response.end('done'));
      await once(origin.listen(backend, '127.0.0.1'), 'listening');
      cleanUp(() => origin.close());
      await fixture().serve(
        simpleConfiguration({ port, origins: [{ address: '127.0.0.1', port: backend }] }),
      );
      fixture().dataPlane.handOver({ delayMs: 3_000 });
      const client = StreamPeer.connect(port);
      cleanUp(() => client.socket.destroy());
      await until(() => causes.includes('connection-drained'));
      client.socket.write('GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n');
      await until(() => client.text.endsWith('done'));
      expect(client.text).to.include('connection: close');
    });
  },
);
