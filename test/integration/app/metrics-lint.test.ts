import { spawnSync } from 'node:child_process';

import { expect } from 'chai';

import { METRICS } from '../../../src/shared/telemetry/metrics-catalog.js';
import * as k8s from '../../support/manifests.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

/** prom-client gives these gauges the suffix of a counter. They have been released, so they keep their names. */
const EXEMPT = ['handles', 'requests', 'resources'].map(
  (name) => `nodejs_active_${name}_total non-counter metrics should not have "_total" suffix`,
);

function findingsOf(exposition: string): readonly string[] {
  const { stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
    input: exposition,
    encoding: 'utf8',
  });
  return `${stdout}${stderr}`.split('\n').filter(Boolean).sort();
}

const hasPromtool = (): boolean => spawnSync('promtool', ['--version']).status === 0;

describeNeeding('promtool', hasPromtool)('promtool check metrics [extended]', () => {
  let gateway: TestGateway;

  before(async () => {
    gateway = await startGateway({
      objects: ({ http, metrics }) => [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: http }]),
        k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
        k8s.serviceAt('shop/web', metrics),
      ],
    });
  });
  after(() => gateway.stop());

  it('accepts what a gateway publishes, except three gauges of prom-client', async () => {
    const { body } = await sendRequest(gateway.ports, { path: '/metrics' });
    expect(findingsOf(body)).to.deep.equal(EXEMPT);
  });

  // promtool ignores a metric that has no sample, and many get their first sample only after a failure.
  it('accepts the name, type, labels and help text of every metric in the catalog', () => {
    const families = Object.values(METRICS).map(({ name, type, labels, help }) => {
      const sample = `${name}${type === 'histogram' ? '_count' : ''}{${labels.map((label) => `${label}="a"`).join()}}`;
      return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${sample} 1\n`;
    });
    expect(findingsOf(families.join(''))).to.deep.equal([]);
  });
});
