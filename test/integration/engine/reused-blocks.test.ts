import { randomBytes } from 'node:crypto';
import { connect } from 'node:http2';
import type { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { expect } from 'chai';

import { ENCODERS } from '../../../src/engine/pipeline/exchange/compression/encoders.js';
import { output, startApplication } from '../../support/fastcgi-application.js';
import * as k8s from '../../support/manifests.js';
import { openResponse } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const CODINGS = ['identity', 'gzip', 'br', 'zstd'] as const;
/** The largest exceeds the buffers of a socket, so its writes stay pending. */
const SIZES = [3_000, 60_000, 65_536, 200_000, 6_000_000];

async function readSlowly(stream: Readable, start: Promise<unknown>): Promise<Buffer> {
  const parts: Buffer[] = [];
  await start;
  for await (const part of stream) {
    parts.push(part as Buffer);
    await nextTurn();
  }
  return Buffer.concat(parts);
}

for (const isChecking of ['0', '1'])
  describe(`FastCGI and compression, with TRICKSTER_DEBUG_BUFFERS=${isChecking}`, function () {
    this.timeout(180_000);
    let gateway: TestGateway;
    let application: Awaited<ReturnType<typeof startApplication>>;

    before(async () => {
      application = await startApplication(({ body }) =>
        output(`Content-Type: text/plain\r\n\r\n${body.toString('latin1')}`),
      );
      gateway = await startGateway({
        objects: ({ http }) => [
          k8s.gatewayClass(),
          k8s.addressPool(),
          k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: http }]),
          k8s.httpRoute('shop/php', 'gw', [k8s.ruleTo('php')]),
          k8s.serviceAt('shop/php', application.port),
          k8s.trafficPolicy(
            'shop/php',
            { kind: 'Service', name: 'php' },
            { backends: { protocol: 'fastcgi' } },
          ),
          k8s.trafficPolicy('shop/text', 'php', { compression: { codings: ['zstd', 'br', 'gzip'] } }),
        ],
        child: { env: { TRICKSTER_DEBUG_BUFFERS: isChecking } },
      });
    });
    after(async () => {
      await gateway.stop();
      application.stop();
    });

    it('return each upload to its own client, while others stall, read slowly and leave', async () => {
      const session = connect(`http://127.0.0.1:${gateway.ports.http}`, { maxSessionMemory: 1000 });
      const echo = async (size: number, index: number, start: Promise<unknown>): Promise<void> => {
        const coding = CODINGS[index % CODINGS.length]!;
        const body = randomBytes(size);
        const headers = { host: 'php.test', 'accept-encoding': coding, 'content-length': String(size) };
        const stream =
          index < CODINGS.length
            ? await openResponse(gateway.ports, { method: 'POST', headers, body })
            : session.request({ ':method': 'POST', ':authority': 'php.test', ...headers }).end(body);
        const bytes = await readSlowly(stream, start);
        const decoded = coding === 'identity' ? bytes : ENCODERS[coding].decode(bytes);
        expect(decoded.equals(body), `${size} bytes for client ${index}`).to.equal(true);
      };
      const leave = async (): Promise<void> => {
        const headers = { host: 'php.test', 'accept-encoding': 'gzip' };
        (
          await openResponse(gateway.ports, { method: 'POST', headers, body: randomBytes(6_000_000) })
        ).destroy();
      };
      const all = (sizes: readonly number[], start: Promise<unknown>): Promise<void>[] =>
        sizes.flatMap((size) => Array.from({ length: 8 }, (_, index) => echo(size, index, start)));
      const { promise: othersDone, resolve } = Promise.withResolvers<unknown>();
      try {
        const stalled = all(SIZES.slice(-2), othersDone);
        resolve(Promise.all([leave(), leave()]).then(() => Promise.all(all(SIZES.slice(0, -1), nextTurn()))));
        await Promise.all(stalled);
      } finally {
        session.destroy();
      }
    });
  });
