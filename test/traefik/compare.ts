/**
 * `make test-traefik`: sends the same requests to Traefik and to what `migrate` makes of its objects in the test cluster.
 * No request that Traefik refuses may reach a backend, and the report must explain every other difference.
 */

import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { join } from 'node:path';

import type { MigrateOptions, MigrateOutput } from '../../src/tools/cli/migrate-command.js';
import { Cluster, repository } from '../e2e/runner/cluster.js';
import { eventually, launch, mustRun } from '../e2e/runner/command.js';
import type { Fields } from '../support/app/migrated-site.js';
import type { Probe, Site } from './sites.js';
import { sendRequest, type TestResponse } from '../support/send-request.js';

/** What a client and a backend see of one request. */
interface Outcome {
  readonly status: number;
  readonly location?: string | undefined;
  readonly backend?: number;
  readonly url?: string;
  readonly headers?: Fields;
}

const SEED = Number(process.env['STRESS_SEED'] ?? 1);
/** Of each of the four kinds. A Gateway has at most 64 listeners. */
const SITES = Math.min(Number(process.env['STRESS_SITES'] ?? 30), 57);
const RESULTS = join(repository, 'build', 'traefik');
const API_PORT = 9099;
const COMPARED_HEADERS = ['authorization', 'x-user', 'x-role', 'x-tenant', 'x-forwarded-prefix'];
const OTHER_RULE =
  /takes requests that Traefik sends to|hides .* get 404|no longer matches paths|other clients get 403/;
/** A TCP or TLS listener refuses a client by closing its connection. */
const NO_RESPONSE: TestResponse = { status: 0, headers: {}, body: '' };
const [, , traefik = 'traefik', kubeconfig] = process.argv;

async function inNewCluster(): Promise<number> {
  rmSync(RESULTS, { recursive: true, force: true });
  mkdirSync(RESULTS, { recursive: true });
  const cluster = await Cluster.start(join(RESULTS, 'cluster'), () => undefined);
  try {
    const command = [
      process.execPath,
      ...process.execArgv,
      import.meta.filename,
      traefik,
      cluster.kubeconfig(),
    ];
    return (await cluster.run(command, { cwd: repository, onOutput: (text) => process.stdout.write(text) }))
      .code;
  } finally {
    await cluster.stop();
  }
}

async function compare(config: string): Promise<number> {
  const { generateSites, infrastructureOf, BACKENDS, TRAEFIK_CRDS, ...constants } =
    await import('./sites.js');
  const { generateIngressRouteSites, CRD_CLASS } = await import('./ingress-route-sites.js');
  const [others, ofCrds] = [generateSites(SEED, SITES), generateIngressRouteSites(SEED, SITES)];
  const sites = [...others, ...ofCrds];
  await startBackends();
  await mustRun(['kubectl', 'apply', '--server-side', '-k', 'crds']);
  await create(TRAEFIK_CRDS);
  await mustRun(['kubectl', 'wait', '--for', 'condition=Established', 'crd', '--all', '--timeout', '120s']);
  const infrastructure = infrastructureOf(others);
  const isGateway = ({ kind }: Fields): boolean => kind === 'Gateway';
  const crdObjects = ofCrds.flatMap(({ objects }) => objects);
  await create([...infrastructure.filter((one) => !isGateway(one)), ...BACKENDS, ...crdObjects]);
  // The routes of the other sites would close the IngressRoutes that have no host, so they are created afterwards.
  const entryPoint = new Map(ofCrds.map(({ port }) => [`port-${String(port)}`, port]));
  const outputs = [await convert(config, { gateways: true, class: CRD_CLASS, entryPoint })];
  await create([...infrastructure.filter(isGateway), ...others.flatMap(({ objects }) => objects)]);
  const stopTraefik = await startTraefik(sites, CRD_CLASS, constants.INGRESS_PORT);
  const expected = await probe(sites);
  await stopTraefik();
  outputs.push(await convert(config, { gateways: true }), await convert(config, {}));
  const ofTls = crdObjects.filter(({ kind }) => kind === 'Secret' || kind === 'Service');
  const report = await serveConverted(outputs, [...BACKENDS, ...ofTls]);
  const actual = await probe(sites);

  const totals = { same: 0, refused: 0, closed: 0, explained: 0 };
  const failed = sites.filter((site) => {
    const lines = report
      .filter((line) => line.includes(`apps/${site.name}-`) || line.startsWith('DEFAULT'))
      .join('\n');
    const served = site.probes.filter((one) => expected.get(one)?.backend !== undefined).length;
    if (served !== (site.served ?? served))
      throw new Error(`Traefik served ${String(served)} requests of ${site.name}`);
    const faults = site.probes.flatMap((one) => {
      const [before = { status: 0 }, after = { status: 0 }] = [expected.get(one), actual.get(one)];
      if (before.backend === undefined) totals.refused++;
      const isUnusual = constants.UNUSUAL_PATHS.some((path) => one.path.startsWith(path));
      const needed = explanationOf(
        before,
        after,
        isUnusual ? /repeated slashes are forwarded/ : one.repeats ? /matches see repeated/ : undefined,
      );
      if (typeof needed === 'string' || (needed && !needed.test(lines)))
        return [
          `${needed === 'exposed' ? 'exposed' : 'not reported'}: ${JSON.stringify({ ...one, before, after })}`,
        ];
      totals[needed ? (after.status === 500 ? 'closed' : 'explained') : 'same']++;
      return [];
    });
    if (faults.length > 0)
      console.log(
        `FAIL site ${site.name} of seed ${String(SEED)}, ${String(faults.length)} requests\n${[...faults.slice(0, 2), ...site.objects.map((one) => JSON.stringify([one['metadata'], one['spec']]))].join('\n')}\n`,
      );
    return faults.length > 0;
  });
  console.log(
    `${String(expected.size)} requests, of which Traefik refused ${String(totals.refused)}: ${String(totals.same)} alike, ${String(totals.closed)} closed, ${String(totals.explained)} with a reported difference`,
  );
  // Closing every rule would satisfy both conditions.
  const isUseless = totals.closed > expected.size / 4 || expected.size - totals.refused < expected.size / 4;
  if (isUseless) console.log('FAIL too few requests were served');
  const failures = failed.length + Number(isUseless);
  console.log(`${String(sites.length + 1 - failures)} passed, ${String(failures)} failed`);
  return failures === 0 ? 0 : 1;
}

/** Returns what the report must say about a difference. `ofRequest` explains those of an unusual request. */
function explanationOf(
  before: Outcome,
  after: Outcome,
  ofRequest: RegExp | undefined,
): RegExp | 'exposed' | 'unexplained' | undefined {
  if (JSON.stringify(before) === JSON.stringify(after)) return undefined;
  if (before.backend === undefined && after.backend !== undefined) return 'exposed';
  if (after.status === 0) return 'unexplained';
  if (ofRequest) return ofRequest;
  if (after.status === 500)
    return /^CLOSED|without its restrictions|which would see|would run an auth|earlier authentication may set|combines a regular/m;
  if (before.backend !== after.backend) return OTHER_RULE;
  if (before.backend !== undefined) {
    const withoutPrefix = (one: Outcome): string =>
      JSON.stringify({ ...one, headers: { ...one.headers, 'x-forwarded-prefix': '' } }, [
        'url',
        'headers',
        ...COMPARED_HEADERS,
      ]);
    return withoutPrefix(before) === withoutPrefix(after) ? /sends no X-Forwarded-Prefix/ : 'unexplained';
  }
  return explanationOfRefusals(before, after);
}

function explanationOfRefusals(before: Outcome, after: Outcome): RegExp {
  const redirects = [before, after].filter(({ location }) => location !== undefined).length;
  if (redirects === 2 && before.location === after.location) return /responds to GET with/;
  if (redirects > 0)
    return new RegExp(
      `${OTHER_RULE.source}|before an earlier redirect|redirects to the path that the client sent`,
    );
  return before.status === 404 || after.status === 404 ? OTHER_RULE : /may get the status of another/;
}

async function create(objects: readonly Fields[]): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
  await mustRun(['kubectl', 'create', '--validate=false', '-f', '-'], { input });
}

/** The authentication service decides by everything that an earlier Middleware can change. */
async function startBackends(): Promise<void> {
  const { AUTH_PORT, BACKEND_PORTS, NODE_ADDRESS } = await import('./sites.js');
  const { CERTIFICATE, TLS_BACKEND_PORT } = await import('./ingress-route-sites.js');
  for (const port of [...BACKEND_PORTS, TLS_BACKEND_PORT]) {
    const respond: RequestListener = ({ url, headers }, response) => {
      if (port === AUTH_PORT) {
        const isAllowed =
          headers.cookie === 'session=1' &&
          headers['x-role'] !== 'guest' &&
          String(headers['x-forwarded-host']).endsWith('.test') &&
          !String(headers['x-forwarded-uri']).startsWith('/private');
        response
          .writeHead(isAllowed ? 204 : 401, { 'x-user': `bob as ${String(headers['x-role'] ?? '')}` })
          .end();
        return;
      }
      const seen = Object.fromEntries(COMPARED_HEADERS.map((name) => [name, headers[name]]));
      response.end(JSON.stringify({ backend: port, url, headers: seen }));
    };
    const { certificate: cert, privateKey: key } = CERTIFICATE;
    const server =
      port === TLS_BACKEND_PORT ? createSecureServer({ cert, key }, respond) : createServer(respond);
    // A proxy that reuses a connection while the server closes it would respond with 502.
    server.keepAliveTimeout = 0;
    await once(server.listen(port, NODE_ADDRESS), 'listening');
  }
}

async function startTraefik(
  sites: readonly Site[],
  crdClass: string,
  ingressPort: number,
): Promise<() => Promise<unknown>> {
  const ports = [...new Set(sites.map(({ port }) => port))];
  const child = launch([
    traefik,
    ...ports.map((port) => `--entrypoints.port-${String(port)}.address=127.0.0.1:${String(port)}`),
    `--entrypoints.port-${String(ingressPort)}.asDefault`,
    `--entrypoints.traefik.address=127.0.0.1:${String(API_PORT)}`,
    '--api.insecure',
    '--global.checkNewVersion=false',
    ...['gateway', 'crd', 'ingress'].map((name) => `--providers.kubernetes${name}`),
    '--providers.kubernetescrd.allowCrossNamespace',
    `--providers.kubernetescrd.ingressClass=${crdClass}`,
  ]);
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => (log += String(text)));
  await eventually(
    async () => {
      const response = await fetch(`http://127.0.0.1:${String(API_PORT)}/api/rawdata`);
      const routers = Object.entries(
        ((await response.json()) as { routers: Record<string, { status: string }> }).routers,
      );
      const isLoaded = ['@kubernetesgateway', '@kubernetescrd', '@kubernetes'].every((suffix) =>
        routers.some(([name]) => name.endsWith(suffix)),
      );
      if (!isLoaded || routers.some(([, { status }]) => status === 'disabled'))
        throw new Error(`Traefik has not loaded all routes:\n${log.slice(-3000)}`);
    },
    240_000,
    500,
  );
  return () => (child.kill('SIGKILL'), once(child, 'close'));
}

/** Converts the objects of the cluster. */
async function convert(config: string, flags: Partial<MigrateOptions>): Promise<MigrateOutput> {
  const { migrateCommand } = await import('../../src/tools/cli/migrate-command.js');
  const { INGRESS_PORT } = await import('./sites.js');
  const file = join(RESULTS, 'config.yaml');
  writeFileSync(file, JSON.stringify({ kubernetes: { ingress: { http_port: INGRESS_PORT } } }));
  return migrateCommand([], {
    kubeconfig: config,
    config: file,
    class: 'traefik',
    gatewayClass: 'trickster',
    copyClass: 'trickster',
    gatewayNamespace: 'apps',
    output: 'yaml',
    ...flags,
  });
}

/** Lets the API server check the converted objects, and serves them. Returns the report. */
async function serveConverted(
  outputs: readonly MigrateOutput[],
  backends: readonly Fields[],
): Promise<readonly string[]> {
  const { startGateway } = await import('../support/start-gateway.js');
  const { OUR_CLASS } = await import('../support/translation/manifests.js');
  const [text, report] = [
    outputs.map((one) => one.text).join('---\n'),
    outputs.map((one) => one.report).join(''),
  ];
  writeFileSync(join(RESULTS, 'converted.yaml'), text);
  writeFileSync(join(RESULTS, 'report.txt'), report);
  if (outputs.some(({ exitCode }) => exitCode !== 0)) throw new Error(report);
  await mustRun(['kubectl', 'create', '--dry-run=server', '--validate=false', '-f', '-'], { input: text });
  const objects = [OUR_CLASS, ...backends].map((one) => JSON.stringify(one));
  await startGateway({
    objects: [...objects, text].join('\n---\n'),
    config: {
      kubernetes: { defaults: { addressing: 'shared' } },
    },
  });
  return report.split('\n');
}

async function probe(sites: readonly Site[]): Promise<ReadonlyMap<Probe, Outcome>> {
  const outcomes = new Map<Probe, Outcome>();
  for (const { port, probes } of sites)
    await Promise.all(
      probes.map(async (one) => {
        const { status, headers, body } = await sendRequest(port, one).catch(() => NO_RESPONSE);
        outcomes.set(one, {
          status,
          // The case of a hostname has no meaning.
          location: headers.location?.replace(/^\w+:\/\/[^/]+/, (origin) => origin.toLowerCase()),
          ...(status === 200 && (JSON.parse(body) as Fields)),
        });
      }),
    );
  return outcomes;
}

process.exit(await (kubeconfig === undefined ? inNewCluster() : compare(kubeconfig)));
