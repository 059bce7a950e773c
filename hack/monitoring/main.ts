/**
 * `make check-monitoring`: tests the alert rules with promtool, then runs every query of the Grafana boards and the guides against a
 * Prometheus that scrapes a gateway under load. The gateway reads its objects from a fake API server, because some
 * metrics exist only in a cluster. Last, a real OpenTelemetry Collector receives spans, logs and metrics.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';

import { parse, parseAllDocuments, stringify } from 'yaml';

import { KINDS } from '../../src/control-plane/apis/kinds.js';
import { listAt, textAt } from '../../src/control-plane/kube/client/json.js';
import { apiVersionOf, objectPath } from '../../src/control-plane/kube/client/resource-path.js';
import { METRICS } from '../../src/shared/telemetry/metrics-catalog.js';
import { isRecord } from '../../src/shared/util/is-record.js';
import { FakeApiServer } from '../../test/support/fake-api-server.js';
import { freePort } from '../../test/support/free-port.js';
import { configFor } from '../../test/support/kube/connect.js';
import * as k8s from '../../test/support/manifests.js';
import { until } from '../../test/support/until.js';
import { DemoGateway } from '../demo/demo-gateway.js';
import { httpRoute, rule } from '../demo/shop-objects.js';
import { startTraffic } from '../demo/shop-traffic.js';
import { Checklist } from '../testing/checklist.js';
import { checkCollector } from './collector-check.js';
import { checkGuideQueries, startCanary } from './guide-queries.js';

const RULES_FILE = 'config/chart/generated/alert-rules.yaml';
const TESTS_FILE = 'hack/monitoring/alerts.test.yaml';
const VARIABLES = { $job: 'gateway', $instance: '.*', $namespace: 'default', $__rate_interval: '1m' };
const DATA_MS = 60_000;

/** Stores an object as a cluster would have it: the endpoint annotation of the standalone mode becomes an EndpointSlice. */
function put(api: FakeApiServer, object: unknown): void {
  const kind = KINDS.find((each) => each.kind === textAt(object, 'kind'));
  assert(kind && isRecord(object));
  const [namespace = '', name = ''] = ['namespace', 'name'].map((key) => textAt(object, 'metadata', key));
  api.put(objectPath({ ...kind, version: kind.versions[0] ?? '' }, { namespace, name }), object);
  const [address, port] =
    textAt(object, 'metadata', 'annotations', 'trickstercache.org/endpoint')?.split(':') ?? [];
  if (port === undefined) return;
  put(
    api,
    k8s.endpointSlice(
      `${namespace}/${name}`,
      name,
      [{ name: '', port: Number(port) }],
      [{ addresses: [address] }],
    ),
  );
}

async function startGateway(gateway: DemoGateway, api: FakeApiServer): Promise<void> {
  await gateway.useFreePorts();
  await gateway.addShop();
  for (const { group, versions, plural } of KINDS) {
    const apiVersion = apiVersionOf({ group, version: versions[0] ?? '' });
    api.served.set(apiVersion, [...(api.served.get(apiVersion) ?? []), plural]);
  }
  put(api, k8s.manifest('Namespace', 'default'));
  for (const file of globSync(gateway.directory.at('objects/**/*.yaml')))
    for (const document of parseAllDocuments(readFileSync(file, 'utf8'))) put(api, document.toJS());
  const kubeconfig = gateway.directory.write('kubeconfig', configFor(api.url).exportConfig());
  const caches = {
    default: { provider: 'filesystem', filesystem: { cache_path: gateway.directory.at('cache') } },
  };
  await gateway.start({ caches }, ['--kubeconfig', kubeconfig]);
}

/** Resolves with the result, which is empty until Prometheus has started. */
async function query(port: number, expression: string): Promise<readonly unknown[]> {
  const body = new URLSearchParams({
    query: Object.entries(VARIABLES).reduce(
      (text, [name, value]) => text.replaceAll(name, value),
      expression,
    ),
  });
  const response = await fetch(`http://127.0.0.1:${port}/api/v1/query`, { method: 'POST', body }).catch(
    () => undefined,
  );
  if (!response || response.status === 503) return [];
  const json: unknown = await response.json();
  assert.equal(textAt(json, 'status'), 'success', textAt(json, 'error'));
  return listAt(json, 'data', 'result').filter((series) => listAt(series, 'value')[1] !== 'NaN');
}

const list = new Checklist();
const alerts = listAt(parse(readFileSync(RULES_FILE, 'utf8')), 'groups').flatMap((group) =>
  listAt(group, 'rules'),
);
await list.check('promtool test rules', () =>
  execFileSync('promtool', ['test', 'rules', TESTS_FILE], { stdio: 'inherit' }),
);
for (const alert of alerts) {
  const name = textAt(alert, 'alert') ?? '';
  await list.check(`${name} has a test, a runbook section and only metrics that exist`, () => {
    assert(readFileSync(TESTS_FILE, 'utf8').includes(`alertname: ${name}\n`));
    assert(readFileSync('docs/guides/runbook.md', 'utf8').includes(`\n## ${name}\n`));
    assert.equal(textAt(alert, 'annotations', 'runbook_url'), `docs/guides/runbook.md#${name.toLowerCase()}`);
    for (const metric of textAt(alert, 'expr')?.match(/trickster_\w+/g) ?? [])
      assert(
        Object.values(METRICS).some((each) => each.name === metric),
        metric,
      );
  });
}

const [gateway, api, port] = [new DemoGateway(), await FakeApiServer.start(), await freePort()];
const cleanups: (() => unknown)[] = [() => gateway.stop(), () => api.stop()];
try {
  await startGateway(gateway, api);
  let changes = 0;
  const churn = setInterval(() => {
    put(api, httpRoute(`changing-${changes++}`, 'changing.localhost', [rule('all', `/${changes}`, ['web'])]));
  }, 1_000);
  const scrape = {
    job_name: VARIABLES.$job,
    scrape_interval: '1s',
    static_configs: [{ targets: [`127.0.0.1:${gateway.ports.metrics}`] }],
  };
  const flags = [
    `--config.file=${gateway.directory.write('prometheus.yaml', stringify({ scrape_configs: [scrape] }))}`,
    `--storage.tsdb.path=${gateway.directory.at('tsdb')}`,
    `--web.listen-address=127.0.0.1:${port}`,
  ];
  const prometheus = spawn('prometheus', flags, { stdio: 'ignore' });
  cleanups.unshift(
    startTraffic(gateway.ports.http),
    await startCanary(gateway.ports.http, (object) => {
      put(api, object);
    }),
    () => prometheus.kill('SIGKILL'),
    () => {
      clearInterval(churn);
    },
  );
  const deadline = performance.now() + DATA_MS;
  await checkGuideQueries(list, (expression) => query(port, expression), deadline);
  for (const file of globSync('config/components/grafana-dashboards/*.json')) {
    const board: unknown = JSON.parse(readFileSync(file, 'utf8'));
    for (const panel of listAt(board, 'panels')) {
      await list.check(
        `${textAt(board, 'uid') ?? ''}: ${textAt(panel, 'title') ?? ''} has data`,
        async () => {
          for (const expression of listAt(panel, 'targets').map((target) => textAt(target, 'expr') ?? ''))
            await until(
              async () => (await query(port, expression)).length > 0,
              500,
              deadline - performance.now(),
            );
        },
      );
    }
  }
} finally {
  for (const cleanup of cleanups) await cleanup();
}
await checkCollector(list);
list.finish();
