import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';

import { expect } from 'chai';

import { selfSigned } from '../../support/certificates.js';
import { RawClient } from '../../support/engine/raw-client.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { streamSuite } from '../../support/engine/stream-fixture.js';
import { freePort } from '../../support/free-port.js';
import { once } from '../../support/until.js';

const UPLOAD = Buffer.alloc(8 * 1024 * 1024, 'x');
const REFUSAL = 'HTTP/1.1 401 Unauthorized\r\nContent-Length: 7\r\nConnection: close\r\n\r\nsign in';

/** Closes with unread bytes, which resets the connection. */
function respondAndClose(socket: Socket, response: string): void {
  let received = 0;
  socket.on('error', () => undefined);
  socket.on('data', (bytes: Buffer) => {
    if ((received += bytes.length) < 200_000 || socket.isPaused()) return;
    socket.pause().write(response, () => socket.destroy());
  });
}

streamSuite('a backend that closes during an upload', ({ fixture, cleanUp }) => {
  async function upload(response: string, isSecure: boolean): Promise<string[]> {
    const { certificate: cert, privateKey: key } = selfSigned(['app.test']);
    const respond = (socket: Socket): void => {
      respondAndClose(socket, response);
    };
    const origin = isSecure ? createTlsServer({ cert, key, noDelay: true }, respond) : createServer(respond);
    await once(origin.listen(0, '127.0.0.1'), 'listening');
    cleanUp(() => origin.close());
    const port = await freePort();
    const simple = simpleConfiguration({ port, origins: [origin.address() as AddressInfo] });
    const tls = { serverName: 'app.test', subjectAltNames: [], isUnverified: true };
    const upstreams = simple.upstreams.map((one) => ({
      ...one,
      connectTimeoutMs: 10_000,
      ...(isSecure && { tls }),
    }));
    await fixture().serve({ ...simple, upstreams });
    const outcomes: string[] = [];
    for (let i = 0; i < 5; i++) {
      const client = await RawClient.open(port);
      client
        .send(`PUT / HTTP/1.1\r\nHost: app.test\r\nContent-Length: ${UPLOAD.length}\r\n\r\n`)
        .send(UPLOAD);
      const { status, body } = await client.response();
      outcomes.push(status === 401 ? body : String(status));
      client.destroy();
    }
    return [...new Set(outcomes)];
  }

  for (const isSecure of [false, true]) {
    it(`gets its early response to the client${isSecure ? ', with TLS' : ''}`, async () => {
      expect(await upload(REFUSAL, isSecure)).to.deep.equal(['sign in']);
    }).timeout(20_000);

    it(`causes 503 if it sent no response${isSecure ? ', with TLS' : ''}`, async () => {
      expect(await upload('', isSecure)).to.deep.equal(['503']);
    }).timeout(20_000);
  }
});
