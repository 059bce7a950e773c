/** Sends spans and the access log to a real OpenTelemetry Collector, which also scrapes the metrics. Both use the guide's settings. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

import { parse, stringify } from 'yaml';

import { listAt, textAt } from '../../src/control-plane/kube/client/json.js';
import { recordOf } from '../../src/shared/util/is-record.js';
import { freePort } from '../../test/support/free-port.js';
import * as k8s from '../../test/support/manifests.js';
import { sendRequest } from '../../test/support/send-request.js';
import { TestGateway } from '../../test/support/start-gateway.js';
import { until } from '../../test/support/until.js';
import type { Checklist } from '../testing/checklist.js';

const COLLECTOR = 'build/collector/collector';
const TRACE_ID = '0af7651916cd43dd8448eb211c80319c';
const WAIT_MS = 60_000;

function guideBlock(pattern: RegExp): string {
  const blocks = readFileSync('docs/guides/tracing.md', 'utf8').match(/(?<=```yaml\n)[^`]*/g) ?? [];
  return blocks.find((block) => pattern.test(block)) ?? assert.fail(`no block has ${pattern.source}`);
}

/** The guide's receivers and pipelines, with a file in place of the user's exporter, and one target in place of the pods. */
function collectorConfig(port: number, metricsPort: number, path: string): string {
  const text = guideBlock(/^receivers:/m)
    .replace('0.0.0.0:4318', `127.0.0.1:${port}`)
    .replace(
      /kubernetes_sd_configs:[^]*?(?=^exporters:)/m,
      `static_configs: [{ targets: ['127.0.0.1:${metricsPort}'] }]\n`,
    )
    .replace('30s', '1s')
    .replaceAll('[debug]', '[file]');
  const config = recordOf(parse(text));
  const service = { ...recordOf(config['service']), telemetry: { metrics: { level: 'none' } } };
  return stringify({ ...config, exporters: { file: { path, flush_interval: '100ms' } }, service });
}

function attributeOf(item: unknown, key: string): string | undefined {
  const attribute = listAt(item, 'attributes').find((one) => textAt(one, 'key') === key);
  return textAt(attribute, 'value', 'stringValue') ?? textAt(attribute, 'value', 'intValue');
}

async function checkProtocol(list: Checklist, protocol: string): Promise<void> {
  const [gateway, port] = [new TestGateway(), await freePort()];
  const file = gateway.directory.at('received.json');
  const received = (signal: string, items: string): readonly unknown[] =>
    (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [])
      .flatMap((line) => listAt(JSON.parse(line), `resource${signal}`))
      .flatMap((resource) => listAt(resource, `scope${signal}`))
      .flatMap((scope) => listAt(scope, items));
  const settings = [/^tracing:/m, /^access_log:/m]
    .map(guideBlock)
    .join('')
    .replace('otel-collector.observability:4318', `127.0.0.1:${port}`)
    .replace('http/protobuf', protocol);
  await gateway.start({
    objects: ({ http, metrics }) => [
      k8s.gatewayClass(),
      k8s.addressPool(),
      k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: http }]),
      k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
      k8s.serviceAt('shop/web', metrics),
    ],
    config: recordOf(parse(settings)),
    child: {},
  });
  const config = gateway.directory.write(
    'collector.yaml',
    collectorConfig(port, gateway.ports.metrics, file),
  );
  const collector = spawn(COLLECTOR, ['--config', `file:${config}`], { stdio: 'ignore' });
  const send = (path: string): Promise<unknown> =>
    sendRequest(gateway.ports, { path, headers: { traceparent: `00-${TRACE_ID}-b7ad6b7169203331-01` } });
  const logOf = (path: string): unknown =>
    received('Logs', 'logRecords').find((one) =>
      textAt(one, 'body', 'stringValue')?.includes(`"path":"${path}"`),
    );
  try {
    await send('/missing');
    await list.check(`the collector gets a request's span and log record over ${protocol}`, async () => {
      const span = (): unknown => received('Spans', 'spans').find((one) => textAt(one, 'name') === 'GET /');
      await until(() => span() !== undefined && logOf('/missing') !== undefined, 200, WAIT_MS);
      const log = logOf('/missing');
      assert.equal(textAt(span(), 'traceId'), TRACE_ID);
      assert.deepEqual([textAt(log, 'traceId'), textAt(log, 'spanId')], [TRACE_ID, textAt(span(), 'spanId')]);
      assert.deepEqual(
        [attributeOf(log, 'http.response.status_code'), attributeOf(log, 'route.namespace')],
        ['404', 'shop'],
      );
      assert(
        Math.abs(Number(textAt(log, 'timeUnixNano')) - Number(textAt(span(), 'endTimeUnixNano'))) < 60e9,
      );
    });
    await list.check(`the collector scrapes the metrics of a route beside ${protocol}`, async () => {
      const point = (name: string, type: string): unknown =>
        listAt(
          received('Metrics', 'metrics').find((one) => textAt(one, 'name') === name),
          type,
          'dataPoints',
        )[0];
      await until(() => point('trickster_route_responses_total', 'sum') !== undefined, 200, WAIT_MS);
      assert.equal(attributeOf(point('trickster_route_responses_total', 'sum'), 'code'), '404');
      assert.equal(textAt(point('trickster_route_response_duration_seconds', 'histogram'), 'count'), '1');
    });
    await list.check(
      `the collector gets the last log record before a shutdown over ${protocol}`,
      async () => {
        await send('/last');
        await gateway.halt('SIGTERM');
        await until(() => logOf('/last') !== undefined, 200, WAIT_MS);
      },
    );
  } finally {
    collector.kill('SIGKILL');
    await gateway.stop();
  }
}

export async function checkCollector(list: Checklist): Promise<void> {
  for (const protocol of ['http', 'http/protobuf']) await checkProtocol(list, protocol);
}
