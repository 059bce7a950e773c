import {
  connect,
  constants,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import { gatewayOf, policyOf, requestSite, routeOf, serviceOf } from '../../support/app/endpoint-sites.js';
import { ObservedGateway } from '../../support/causes/observed-gateway.js';
import { freePort } from '../../support/free-port.js';
import { once, until } from '../../support/until.js';

describe('HTTP/2 backends of the built gateway', function () {
  this.timeout(120_000);
  const gateway = new ObservedGateway();
  let handle: (stream: ServerHttp2Stream, pod: number) => void;
  const pods = [0, 1, 2].map((pod) =>
    createServer().on('stream', (stream: ServerHttp2Stream) => {
      handle(
        stream.on('error', () => undefined),
        pod,
      );
    }),
  );
  let port = 0;

  before(async () => {
    port = await freePort();
    const endpoints = [];
    for (const pod of pods) {
      const endpoint = { address: '127.0.0.1', port: await freePort() };
      await once(pod.listen(endpoint.port, endpoint.address), 'listening');
      endpoints.push(endpoint);
    }
    const one = endpoints.slice(0, 1);
    const sites = { app: one, two: one, single: one, stopping: endpoints.slice(1) };
    await gateway.serve([
      gatewayOf(port),
      ...Object.entries(sites).flatMap(([name, listed]) => [
        ...serviceOf(name, listed, 'kubernetes.io/h2c'),
        routeOf(name),
      ]),
      policyOf('Service', 'two', { backends: { http2Connections: 2 } }),
      policyOf('Service', 'single', { backends: { keepAlive: false } }),
    ]);
  });

  after(async () => {
    await gateway.stop();
    for (const pod of pods) pod.close();
  });

  /** The tail drops what exceeds a batch. Once it shows a later request, the batch of an earlier burst has ended. */
  function untilTailHasRoom(): Promise<void> {
    return until(async () => {
      await requestSite({ port, name: 'marker' });
      return gateway.tail.some(({ host }) => host === 'marker.test');
    }, 100);
  }

  /** Returns the response headers and trailers of a gRPC call. */
  async function call(headers: object = {}): Promise<IncomingHttpHeaders> {
    const session = connect(`http://127.0.0.1:${port}`);
    const received: IncomingHttpHeaders = {};
    const note = (fields: IncomingHttpHeaders) => Object.assign(received, fields);
    const stream = session.request({
      ':method': 'POST',
      ':authority': 'app.test',
      'content-type': 'application/grpc',
      te: 'trailers',
      ...headers,
    });
    await once(stream.on('response', note).on('trailers', note).end(Buffer.alloc(5)).resume(), 'close');
    session.destroy();
    return received;
  }

  for (const [name, connections] of Object.entries({ app: 8, two: 2, single: 12 }))
    it(`get ${connections} connections for twelve clients of the site ${name}`, async () => {
      const held: ServerHttp2Stream[] = [];
      handle = (stream) => held.push(stream);
      const responses = Array.from({ length: 12 }, () => requestSite({ port, name }));
      await until(() => held.length === 12);
      const sessions = new Set(held.map(({ session }) => session));
      for (const stream of held) stream.end('done');
      for (const { body } of await Promise.all(responses)) expect(body).to.equal('done');
      expect(sessions.size).to.equal(connections);
      if (name === 'single') await until(() => [...sessions].every((session) => session?.destroyed));
    });

  it("take over a POST that a stopping endpoint's GOAWAY excludes", async () => {
    handle = (stream, pod) => {
      if (pod === 1 && stream.id !== 1) {
        pods[1]!.close();
        stream.session?.goaway(constants.NGHTTP2_NO_ERROR, 1);
      } else void text(stream).then((body) => stream.end(body));
    };
    const body = Array.from({ length: 20_000 }, (_, index) => index).join();
    for (let count = 0; count < 4; count++) {
      const response = await requestSite({ port, name: 'stopping', body });
      expect([response.status, response.body === body]).to.eql([200, true]);
    }
    expect(pods[1]!.listening).to.equal(false);
  });

  it("have a GOAWAY's text shown to the operator, and only its code to the client", async () => {
    await untilTailHasRoom();
    handle = ({ session, id }) => {
      session?.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM, id, Buffer.from('Too much\noverhead'));
      setImmediate(() => session?.destroy());
    };
    expect(await call()).to.include({
      'grpc-status': '14',
      'grpc-message': 'the backend sent GOAWAY with ENHANCE_YOUR_CALM',
    });
    const reason = 'GOAWAY ENHANCE_YOUR_CALM: Too much?overhead';
    await until(() =>
      gateway.tail.some(({ cause, error }) => cause === 'http2-backend-goaway' && error === reason),
    );
    await until(() => JSON.stringify(gateway.log).includes(reason));
  });

  for (const [code, status] of [
    ['NO_ERROR', '14'],
    ['INTERNAL_ERROR', '13'],
    ['REFUSED_STREAM', '14'],
    ['CANCEL', '14'],
    ['ENHANCE_YOUR_CALM', '8'],
    ['INADEQUATE_SECURITY', '7'],
  ] as const)
    it(`end a call with status ${status} by a reset with ${code}`, async () => {
      handle = (stream) => {
        stream.close(constants[`NGHTTP2_${code}`]);
      };
      expect(await call({ 'grpc-timeout': '1H' })).to.include({ 'grpc-status': status });
    });

  it('end a call with DEADLINE_EXCEEDED by a reset at its deadline', async () => {
    handle = (stream) =>
      setTimeout(() => {
        stream.close(constants.NGHTTP2_CANCEL);
      }, 52);
    for (let count = 0; count < 5; count++)
      expect(await call({ 'grpc-timeout': '50m' })).to.include({ 'grpc-status': '4' });
  });
});
