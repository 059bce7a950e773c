/**
 * `record.ts CHECKOUT SCENARIOS OUTCOMES` serves the scenarios with the built gateway of a checkout, and writes the
 * outcome of each request. It runs in a network namespace of its own, so both releases use the manifests' own ports.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { merged } from '../support/merged.js';
import { sendRequest, type TestResponse } from '../support/send-request.js';
import { MANAGEMENT_TOKEN, TestGateway } from '../support/start-gateway.js';
import { Backends } from './backends.js';
import type { Manifest, Outcome, Probe, Scenario } from './scenario.js';

/** No scenario has a listener on the management or metrics port. */
const PORTS = { http: 80, https: 443, mgmt: 8484, metrics: 8481 };

const [checkout = '', input = '', output = ''] = process.argv.slice(2);
const log = `${output}.log`;
writeFileSync(log, '');
const backends = new Backends();

async function start(gateway: TestGateway, configuration: unknown): Promise<void> {
  await gateway.reservePorts(PORTS);
  await gateway.start({
    objects: [],
    config: merged({ kubernetes: { defaults: { addressing: 'shared' } } }, configuration) as object,
    child: {
      dist: join(checkout, 'dist'),
      node: [join(checkout, 'node_modules/.bin/node')],
      env: { TRICKSTER_WARM_UP: '0s' },
    },
  });
}

/** Leaves nothing of the earlier scenario: no cached response, and no last valid version of an object. */
async function serve(gateway: TestGateway, objects: readonly Manifest[]): Promise<void> {
  await gateway.edit([]);
  const purge = await fetch(`${gateway.mgmt}/trickster/purge`, {
    method: 'POST',
    headers: { authorization: `Bearer ${MANAGEMENT_TOKEN}` },
    body: 'everything=true',
  });
  if (!purge.ok) throw new Error(`the purge failed: ${await purge.text()}`);
  await gateway.edit(objects);
}

function cacheOutcomeOf({ headers }: TestResponse): string {
  const status = String(headers['cache-status']);
  if (/; hit\b/.test(status)) return 'hit';
  if (status.includes('fwd=partial')) return 'partial';
  return status.includes('fwd-status=304') ? 'revalidated' : 'forwarded';
}

async function send(probe: Probe): Promise<Outcome> {
  const { host, path, port = 80, method, headers, body } = probe;
  backends.probe = probe;
  const signal = AbortSignal.timeout(30_000);
  try {
    const response = await sendRequest(port, {
      host,
      path,
      method,
      headers,
      body,
      signal,
      isSecure: probe.isTls === true,
    });
    const content = Buffer.from(response.body, 'latin1').toString();
    return {
      status: String(response.status),
      location: response.headers.location,
      'proxy-status': response.headers['proxy-status']?.toString(),
      cache: cacheOutcomeOf(response),
      ...(content.startsWith('{"backend"') && (JSON.parse(content) as Outcome)),
    };
  } catch {
    return { status: signal.aborted ? 'timeout' : 'closed' };
  }
}

const scenarios = JSON.parse(readFileSync(input, 'utf8')) as readonly Scenario[];
const outcomes: Record<string, Outcome[]> = {};

async function run({ common, sites }: Scenario, gateway: TestGateway): Promise<void> {
  await serve(gateway, backends.standInFor([...common, ...sites.flatMap(({ objects }) => objects)]));
  for (const { name, probes } of sites)
    for (const probe of probes) (outcomes[name] ??= []).push(await send(probe));
}

await backends.listen();
for (const group of Map.groupBy(scenarios, ({ configuration }) => JSON.stringify(configuration)).values()) {
  const gateway = new TestGateway();
  try {
    await start(gateway, group[0]?.configuration);
    for (const scenario of group) await run(scenario, gateway);
  } finally {
    await gateway.stop();
    appendFileSync(log, gateway.child?.output ?? '');
  }
}
writeFileSync(output, JSON.stringify(outcomes, undefined, 1));
backends.close();
