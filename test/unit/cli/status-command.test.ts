import { once } from 'node:events';
import { createServer, type Server } from 'node:http';

import { expect } from 'chai';

import { statusCommand } from '../../../src/cli/status-command.js';

describe('trickster-gateway status', () => {
  let server: Server;
  let reply: unknown;

  before(async () => {
    server = createServer((_request, response) => response.end(JSON.stringify(reply)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
  });

  after(() => server.close());

  it('shows Ingresses, which have no conditions', async () => {
    const address = server.address();
    if (typeof address !== 'object' || !address) throw new Error('it has no port');
    const ingress = (name: string, status: unknown): unknown => ({
      object: { kind: 'Ingress', namespace: 'shop', name, uid: name },
      status,
    });
    reply = [
      ingress('a', { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } }),
      ingress('b', { loadBalancer: {} }),
    ];
    expect(await statusCommand('ing', { mgmt: `http://127.0.0.1:${String(address.port)}` })).to.equal(
      'ok  Ingress shop/a at 192.0.2.1\nok  Ingress shop/b without an address\n',
    );
  });
});
