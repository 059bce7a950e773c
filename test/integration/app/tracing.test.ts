import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gunzipSync } from 'node:zlib';

import { expect } from 'chai';

import { listAt, textAt } from '../../../src/control-plane/kube/client/json.js';
import { siteOn } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const PARENT = '00f067aa0ba902b7';

interface ReceivedSpan {
  readonly name: string;
  readonly trace: string;
  readonly id: string;
  readonly parent: string;
}

describeOverProtocols('tracing', function (protocol) {
  this.timeout(30_000);

  let port: number;
  let gateway: TestGateway;
  let origin: Server;
  let collector: Server;
  let requests: IncomingHttpHeaders[];
  let spans: ReceivedSpan[];

  async function serve(reply: (headers: IncomingHttpHeaders, body: Buffer) => void): Promise<Server> {
    const server = createServer((request, response) => {
      const parts: Buffer[] = [];
      request.on('data', (part: Buffer) => parts.push(part));
      request.on('end', () => {
        reply(request.headers, Buffer.concat(parts));
        response.end('{}');
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return server;
  }

  const portOf = (server: Server): number => (server.address() as AddressInfo).port;

  function readSpans(body: Buffer): void {
    const sent: unknown = JSON.parse(gunzipSync(body).toString());
    for (const resource of listAt(sent, 'resourceSpans'))
      for (const scope of listAt(resource, 'scopeSpans'))
        for (const span of listAt(scope, 'spans'))
          spans.push({
            name: textAt(span, 'name') ?? '',
            trace: textAt(span, 'traceId') ?? '',
            id: textAt(span, 'spanId') ?? '',
            parent: textAt(span, 'parentSpanId') ?? '',
          });
  }

  const send = async (traceparent?: string): Promise<string> => {
    const headers = traceparent === undefined ? {} : { traceparent };
    await sendRequest(port, { host: 'site.test', headers, protocol });
    return String(requests.at(-1)?.['traceparent']);
  };

  before(async () => {
    [requests, spans] = [[], []];
    origin = await serve((headers) => requests.push(headers));
    collector = await serve((_headers, body) => {
      readSpans(body);
    });
    port = await freePort();
    const config = {
      kubernetes: { defaults: { tracing_name: 'otel' } },
      tracing: { otel: { provider: 'otlp', endpoint: `127.0.0.1:${String(portOf(collector))}` } },
    };
    gateway = await startGateway({ objects: siteOn(port, portOf(origin), protocol), config });
  });

  after(async () => {
    await gateway.stop();
    for (const server of [origin, collector]) server.close();
  });

  it('goes on with the trace of a client: its span, ours, then that of the backend', async () => {
    const seen = await send(`00-${TRACE}-${PARENT}-01`);
    await until(() => spans.filter(({ trace }) => trace === TRACE).length === 2);
    const [request, backend] = spans.filter(({ trace }) => trace === TRACE);
    expect(request).to.include({ name: 'GET /', parent: PARENT });
    expect(backend).to.include({ name: 'GET', parent: request?.id });
    expect(seen).to.equal(`00-${TRACE}-${String(backend?.id)}-01`);
  });

  it('leaves a trace alone that its client does not record', async () => {
    const given = `00-${'a'.repeat(32)}-${PARENT}-00`;
    expect(await send(given)).to.equal(given);
  });

  it('begins a trace where there is none', async () => {
    const [, trace, id] = (await send()).split('-');
    await until(() => spans.some((span) => span.id === id));
    expect(spans.find((span) => span.id === id)?.trace).to.equal(trace);
  });

  it('shows the passes of the control plane with their parts', async () => {
    await until(() => spans.some(({ name }) => name === 'kgw.reconcile'));
    const pass = spans.find(({ name }) => name === 'kgw.reconcile');
    const parts = spans.filter(({ parent }) => parent === pass?.id);
    expect(parts.map(({ name }) => name)).to.deep.equal(['kgw.translate', 'kgw.apply']);
  });
});
