import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import { pino } from 'pino';

import { createLogger } from '../../../../../src/shared/telemetry/logger.js';
import { BatchWriter } from '../../../../../src/shared/telemetry/tracing/batch-writer.js';
import { postBatch } from '../../../../../src/shared/telemetry/tracing/otlp-client.js';
import { Exporter, type ExporterContext } from '../../../../../src/shared/telemetry/tracing/exporter.js';
import { LOG_SIGNAL, SPAN_SIGNAL } from '../../../../../src/shared/telemetry/tracing/signals.js';
import type { Span, TracerOptions } from '../../../../../src/shared/telemetry/tracing/span.js';
import { freePort } from '../../../../support/free-port.js';
import { once, until } from '../../../../support/until.js';

const SPAN: Span = {
  traceId: 'a',
  spanId: 'b',
  name: 'GET',
  kind: 'server',
  startMs: 1,
  endMs: 2,
  attributes: {},
};
const FULL_BATCH = Array.from({ length: 512 }, () => SPAN);

describe('the export of spans and log records', function () {
  this.timeout(20_000);

  let collector: Server;
  let options: TracerOptions;
  let script: { status: number; headers?: Record<string, string>; body?: string }[];
  let arrivals: number[];
  let counts: Record<string, number>;
  let exporter: Exporter<Span>;
  let context: ExporterContext;
  let paths: string[];
  let delayMs: number;

  beforeEach(async () => {
    [script, arrivals, paths, counts] = [[], [], [], {}];
    delayMs = 0;
    collector = createServer((request, response) => {
      const { status, headers, body } = script.shift() ?? { status: 200 };
      paths.push(request.url!);
      arrivals.push(performance.now());
      request
        .resume()
        .on('end', () => setTimeout(() => response.writeHead(status, headers).end(body), delayMs));
    }).listen(0, '127.0.0.1');
    await once(collector, 'listening');
    options = {
      provider: 'otlp',
      endpoint: `http://127.0.0.1:${(collector.address() as AddressInfo).port}/v1/traces`,
      encoding: 'json',
      serviceName: 'test',
      timeoutMs: 10_000,
      headers: {},
      isCompressed: false,
      sampleRate: 1,
      tags: {},
      omittedTags: [],
    };
    context = {
      tracer: 'test',
      version: '1',
      logger: createLogger('silent'),
      print: () => undefined,
      count: (_signal, result, items) => (counts[result] = (counts[result] ?? 0) + items),
    };
    exporter = new Exporter(SPAN_SIGNAL, options, context);
  });

  afterEach(() => {
    collector.closeAllConnections();
    collector.close();
  });

  it('retries exactly the statuses that OTLP calls retryable, and connection failures', async () => {
    const retried: number[] = [];
    for (const status of [302, 400, 401, 413, 429, 500, 502, 503, 504]) {
      script.push({ status });
      if ((await postBatch('{}', options)).type === 'retryable') retried.push(status);
    }
    expect(retried).to.deep.equal([429, 502, 503, 504]);
    const endpoint = `http://127.0.0.1:${await freePort()}/`;
    expect((await postBatch('{}', { ...options, endpoint })).type).to.equal('retryable');
  });

  it('waits for Retry-After, however many spans arrive meanwhile, and loses none', async () => {
    const warnings: unknown[] = [];
    const logger = pino({ level: 'warn' }, { write: (line) => warnings.push(line) });
    exporter = new Exporter(SPAN_SIGNAL, options, { ...context, logger });
    script.push({ status: 503, headers: { 'retry-after': '1' } });
    exporter.add(FULL_BATCH);
    await until(() => warnings.length > 0);
    exporter.add(FULL_BATCH);
    await until(() => counts['sent'] === 1024);
    expect(counts).to.deep.equal({ sent: 1024 });
    expect(arrivals[1]! - arrivals[0]!).to.be.at.least(990);
  });

  it('loses none of 5,000 lines per second if the collector needs 500 ms [extended]', async () => {
    delayMs = 500;
    const logs = new Exporter(LOG_SIGNAL, options, context);
    const lines = Array.from({ length: 250 }, () => ({ timeMs: 1, body: 'a'.repeat(500), attributes: {} }));
    const startMs = performance.now();
    for (let turn = 1; turn <= 80; turn++) {
      logs.add(lines);
      await sleep(Math.max(0, startMs + 50 * turn - performance.now()));
    }
    await logs.close();
    expect(counts).to.deep.equal({ sent: 20_000 });
  });

  it('has at most 8 exports in flight', async () => {
    delayMs = 500;
    for (let batch = 0; batch < 9; batch++) exporter.add(FULL_BATCH);
    let atFirstResponse: number | undefined;
    collector.on('request', (_request, response) =>
      response.on('finish', () => (atFirstResponse ??= arrivals.length)),
    );
    await until(() => counts['sent'] === 9 * 512);
    expect(atFirstResponse).to.equal(8);
  });

  it('sends a batch that waits for its retry once more when it closes', async () => {
    script.push({ status: 503, headers: { 'retry-after': '60' } });
    exporter.add([...FULL_BATCH, SPAN]);
    await until(() => arrivals.length > 0);
    await exporter.close();
    expect(counts).to.deep.equal({ sent: 513 });
  });

  it("exports a worker's batch in the encoding that the tracer had before a change", async () => {
    const types: unknown[] = [];
    collector.on('request', ({ headers }) => types.push(headers['content-type']));
    const writer = new BatchWriter(SPAN_SIGNAL, 'protobuf');
    writer.add(SPAN);
    exporter.addBatch(writer.take());
    exporter.add([SPAN, SPAN]);
    await exporter.close();
    expect(types).to.deep.equal(['application/x-protobuf', 'application/json']);
    expect(counts).to.deep.equal({ sent: 3 });
  });

  it('drops the spans that do not fit in the queue', async () => {
    for (let batch = 0; batch < 17; batch++) exporter.add(FULL_BATCH);
    await exporter.close();
    expect(counts).to.deep.equal({ sent: 8192, dropped: 512 });
  });

  it('counts what a collector rejects in a protobuf response', async () => {
    script.push({ status: 200, body: '\x0a\x02\x08\x02' });
    exporter = new Exporter(SPAN_SIGNAL, { ...options, encoding: 'protobuf' }, context);
    exporter.add([SPAN, SPAN, SPAN]);
    await exporter.close();
    expect(counts).to.deep.equal({ sent: 1, rejected: 2 });
  });

  it('limits the length of queued log records, and sends them beside the path of spans', async () => {
    script.push({ status: 200, body: '{"partialSuccess":{"rejectedLogRecords":"1"}}' });
    const endpoint = options.endpoint.replace('/v1/traces', '/otlp/v1/traces?team=a');
    const logs = new Exporter(LOG_SIGNAL, { ...options, endpoint }, context);
    const record = { timeMs: 1, body: 'a'.repeat(1024 * 1024), attributes: {} };
    logs.add(Array.from({ length: 10 }, () => record));
    await until(() => counts['sent'] === 7);
    logs.add([record]);
    await logs.close();
    expect(counts).to.deep.equal({ sent: 8, rejected: 1, dropped: 2 });
    expect(paths[0]).to.equal('/otlp/v1/logs?team=a');
  });

  for (const [response, expected] of [
    [
      { status: 200, body: '{"partialSuccess":{"rejectedSpans":"2"}}' },
      { sent: 1, rejected: 2 },
    ],
    [{ status: 200, body: '{"partialSuccess":{"rejectedSpans":99}}' }, { rejected: 3 }],
    [{ status: 200, body: '{"partialSuccess":{"errorMessage":"a warning"}}' }, { sent: 3 }],
    [{ status: 200, body: 'not JSON' }, { sent: 3 }],
    [{ status: 400, body: '' }, { rejected: 3 }],
    [{ status: 503, body: '' }, { dropped: 3 }],
  ] as const) {
    it(`counts the last spans after ${response.status} ${response.body}`, async () => {
      script.push(response);
      exporter.add([SPAN, SPAN, SPAN]);
      await exporter.close();
      expect(counts).to.deep.equal(expected);
    });
  }
});
