/**
 * `record.ts CHECKOUT SCENARIOS OUTCOMES` serves the scenarios with the built gateway of a checkout, and writes the
 * outcome of each request. It runs in a network namespace of its own, so both releases use the manifests' own ports.
 */
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { merged } from '../support/docs/example-state.js';
import { GatewayProcess } from '../support/launch-gateway.js';
import { TemporaryDirectory } from '../support/temporary-directory.js';
import { Backends } from './backends.js';
import {
  CONTROLLER,
  GATEWAY_API,
  type Manifest,
  type Outcome,
  type Probe,
  type Scenario,
} from './scenario.js';

const MANAGEMENT = 'http://127.0.0.1:8484/trickster';
const TOKEN = 'token-of-the-upgrade-test';

const [checkout = '', input = '', output = ''] = process.argv.slice(2);
const log = `${output}.log`;
writeFileSync(log, '');
const backends = new Backends();

class Gateway {
  readonly #directory = new TemporaryDirectory();
  readonly #process: GatewayProcess;
  #revision = 0;

  constructor(configuration: unknown) {
    const file = merged(configuration, {
      engine: { workers: 1 },
      mgmt: { token_file: this.#directory.write('token', TOKEN) },
    });
    this.#directory.write('objects/all.yaml', '');
    const flags = ['--config', this.#directory.write('config.yaml', JSON.stringify(file))];
    this.#process = new GatewayProcess(['run', ...flags, '--source', this.#directory.at('objects')], {
      dist: join(checkout, 'dist'),
      node: [join(checkout, 'node_modules/.bin/node')],
      env: { TRICKSTER_WARM_UP: '0s' },
    });
  }

  /** Leaves nothing of the earlier scenario: no cached response, and no last valid version of an object. */
  async serve(objects: readonly Manifest[]): Promise<void> {
    await this.#apply([]);
    const purge = await fetch(`${MANAGEMENT}/purge`, {
      method: 'POST',
      headers: { authorization: `Bearer ${TOKEN}` },
      body: 'everything=true',
    });
    if (!purge.ok) throw new Error(`the purge failed: ${await purge.text()}`);
    await this.#apply(objects);
  }

  async stop(): Promise<void> {
    await this.#process.stop();
    appendFileSync(log, this.#process.output);
    this.#directory.remove();
  }

  /** Status describes what is served, so the objects are served once a marker among them has a status. */
  async #apply(objects: readonly Manifest[]): Promise<void> {
    const name = `revision-${++this.#revision}-marker`;
    const spec = { controllerName: CONTROLLER };
    const marker = { apiVersion: `${GATEWAY_API}/v1`, kind: 'GatewayClass', metadata: { name }, spec };
    const yaml = [...objects, marker].map((object) => JSON.stringify(object)).join('\n---\n');
    renameSync(this.#directory.write('next', yaml), this.#directory.at('objects/all.yaml'));
    await this.#process.until(`the status of ${name}`, async () => {
      const status = await fetch(`${MANAGEMENT}/status`).catch(() => undefined);
      return (await status?.text())?.includes(name) === true;
    });
  }
}

function cacheOutcomeOf({ headers }: http.IncomingMessage): string {
  const status = String(headers['cache-status']);
  if (/; hit\b/.test(status)) return 'hit';
  if (status.includes('fwd=partial')) return 'partial';
  return status.includes('fwd-status=304') ? 'revalidated' : 'forwarded';
}

async function send(probe: Probe): Promise<Outcome> {
  const { host, path, port = 80, method, headers, body } = probe;
  backends.probe = probe;
  const signal = AbortSignal.timeout(30_000);
  const options = {
    host: '127.0.0.1',
    port,
    path,
    method,
    headers: { host, ...headers },
    agent: false,
    signal,
  };
  try {
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      const request = probe.isTls
        ? https.request({ ...options, servername: host, rejectUnauthorized: false }, resolve)
        : http.request(options, resolve);
      request.on('error', reject).end(body);
    });
    const content = await text(response);
    return {
      status: String(response.statusCode),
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

async function run({ common, sites }: Scenario, gateway: Gateway): Promise<void> {
  await gateway.serve(backends.standInFor([...common, ...sites.flatMap(({ objects }) => objects)]));
  for (const { name, probes } of sites)
    for (const probe of probes) (outcomes[name] ??= []).push(await send(probe));
}

await backends.listen();
for (const group of Map.groupBy(scenarios, ({ configuration }) => JSON.stringify(configuration)).values()) {
  const gateway = new Gateway(group[0]?.configuration);
  try {
    for (const scenario of group) await run(scenario, gateway);
  } finally {
    await gateway.stop();
  }
}
writeFileSync(output, JSON.stringify(outcomes, undefined, 1));
backends.close();
