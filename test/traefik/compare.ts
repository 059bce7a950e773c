/**
 * `make test-traefik`: sends the same requests to Traefik and to what `migrate` makes of its objects in the test cluster.
 * No request that Traefik refuses may reach a backend, and the report must explain every other difference.
 */

import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { join } from 'node:path';

import { parse, parseAllDocuments, stringify } from 'yaml';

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
  readonly responseHeaders?: string;
}

type Outcomes = ReadonlyMap<Probe, Outcome>;
type Result = 'same' | 'closed' | 'explained';

/** What the gateway has made of one conversion. */
interface Served {
  readonly run: string;
  readonly report: readonly string[];
  readonly actual: Outcomes;
  /** Whether the request must also pass the guards of another rule than its own. */
  readonly hasSimilarRule: (port: number, request: Probe) => boolean;
}

const SEED = Number(process.env['STRESS_SEED'] ?? 1);
/** Of each of the five kinds. A Gateway has at most 64 listeners. */
const SITES = Math.min(Number(process.env['STRESS_SITES'] ?? 30), 57);
const RESULTS = join(repository, 'build', 'traefik');
const API_PORT = 9099;
const COMPARED_HEADERS = ['authorization', 'x-user', 'x-role', 'x-tenant', 'x-forwarded-prefix'];
const OTHER_RULE =
  /takes requests that Traefik sends to|hides .* get 404|no longer matches paths|other clients get 403/;
const SIMILAR_PATHS = 'access controls also cover paths';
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
  const { generateSites, infrastructureOf, BACKENDS, TRAEFIK_CRDS, INGRESS_PORT } =
    await import('./sites.js');
  const { generateIngressRouteSites, CRD_CLASS } = await import('./ingress-route-sites.js');
  const [others, ofCrds] = [await generateSites(SEED, SITES), await generateIngressRouteSites(SEED, SITES)];
  const sites = [...others, ...ofCrds];
  await startBackends();
  await mustRun(['kubectl', 'apply', '--server-side', '-k', 'crds']);
  await create(TRAEFIK_CRDS);
  await mustRun(['kubectl', 'wait', '--for', 'condition=Established', 'crd', '--all', '--timeout', '120s']);
  const infrastructure = infrastructureOf(others);
  const isGateway = ({ kind }: Fields): boolean => kind === 'Gateway';
  const crdObjects = ofCrds.flatMap(({ objects }) => objects);
  await create([...infrastructure.filter((one) => !isGateway(one)), ...BACKENDS]);
  const verdicts = [
    ...(await compareSharedHosts(config)),
    ...(await compareInstallation(config)),
    await switchesServices(),
  ];
  await create(crdObjects);
  // The routes of the other sites would close the IngressRoutes that have no host, so they are created afterwards.
  const entryPoint = new Map(ofCrds.map(({ port }) => [`port-${String(port)}`, port]));
  const outputs = [await convert(config, { gateways: true, class: CRD_CLASS, entryPoint })];
  const isIngress = ({ kind }: Fields): boolean => kind === 'Ingress';
  const objects = others.flatMap((site) => site.objects);
  await create([...infrastructure.filter(isGateway), ...objects.filter((one) => !isIngress(one))]);
  // These Ingresses test the conversion without Traefik's settings, so `--gateways` must not see them.
  outputs.push(await convert(config, { gateways: true }));
  await create(objects.filter(isIngress));
  const { stop, tied } = await startTraefik(
    [
      ...[...new Set(sites.map(({ port }) => String(port)))].map(
        (port) => `--entrypoints.port-${port}.address=127.0.0.1:${port}`,
      ),
      `--entrypoints.port-${String(INGRESS_PORT)}.asDefault`,
      ...['gateway', 'crd', 'ingress'].map((name) => `--providers.kubernetes${name}`),
      '--providers.kubernetescrd.allowCrossNamespace',
      `--providers.kubernetescrd.ingressClass=${CRD_CLASS}`,
    ],
    ['@kubernetesgateway', '@kubernetescrd', '@kubernetes'],
  );
  const expected = await probe(sites);
  await stop();
  await remove(crdObjects.filter(({ kind }) => kind === 'IngressRoute'));
  outputs.push(await convert(config, {}));
  const ofTls = crdObjects.filter(({ kind }) => kind === 'Secret' || kind === 'Service');
  const served = await probeConverted('generated', outputs, sites, { objects: [...BACKENDS, ...ofTls] });
  const judged = sites.map((site) => ({ site, ...judge(site, expected, served) }));
  verdicts.push(...judged.map(({ hasPassed }) => hasPassed));

  const counted = judged.filter(({ site }) => site.served !== undefined || !tied.has(site.name));
  const results = counted.flatMap((one) => one.results);
  const ofTraefik = counted.flatMap(({ site }) => site.probes).map((one) => expected.get(one));
  console.log(
    `${summarize(results, ofTraefik)}; ${String(expected.size - results.length)} more on sites with equal priorities`,
  );
  // Closing every rule would satisfy both conditions.
  const isUseless =
    results.filter((one) => one === 'closed').length > results.length / 4 ||
    ofTraefik.filter((one) => one?.backend !== undefined).length < results.length / 4;
  if (isUseless) console.log('FAIL too few requests were served');
  const failures = [...verdicts, !isUseless].filter((hasPassed) => !hasPassed).length;
  console.log(`${String(verdicts.length + 1 - failures)} passed, ${String(failures)} failed`);
  return failures === 0 ? 0 : 1;
}

/** Compares Ingresses and IngressRoutes on the same hosts. Users may run both commands, and apply one output after the other. */
async function compareSharedHosts(config: string): Promise<readonly boolean[]> {
  const { BACKENDS } = await import('./sites.js');
  const { generateSharedTraefiks } = await import('./shared-host-sites.js');
  const verdicts: boolean[] = [];
  for (const { name, ports, args, objects, sites } of await generateSharedTraefiks(SEED, SITES)) {
    await create(objects);
    const { stop } = await startTraefik(args, ['@kubernetescrd', '@kubernetes']);
    const expected = await probe(sites);
    await stop();
    const ingress = { http_port: ports.web, https_port: ports.websecure };
    // As by default, the Gateways are in another namespace than the routes, which decides who gets a shared host.
    const flags = { class: name, gatewayNamespace: 'kube-system' };
    const outputs = [
      await convert(config, { ...flags, gateways: true }, {}, ingress),
      await convert(config, flags, {}, ingress),
    ];
    const secrets = objects.filter(({ kind }) => kind === 'Secret');
    const served = await probeConverted(name, outputs, sites, { objects: [...BACKENDS, ...secrets] });
    const judged = sites.map((site) => judge(site, expected, served));
    const results = judged.flatMap((one) => one.results);
    console.log(`${name}: ${summarize(results, [...expected.values()])}`);
    const isUseful = results.filter((one) => one === 'closed').length < results.length / 10;
    if (!isUseful) console.log(`FAIL too many requests were closed in the run ${name}`);
    verdicts.push(isUseful, ...judged.map(({ hasPassed }) => hasPassed));
    await remove(objects);
  }
  return verdicts;
}

function summarize(results: readonly Result[], ofTraefik: readonly (Outcome | undefined)[]): string {
  const count = (wanted: Result): string => String(results.filter((one) => one === wanted).length);
  const refused = ofTraefik.filter((one) => one?.backend === undefined).length;
  return `${String(results.length)} requests, of which Traefik refused ${String(refused)}: ${count('same')} alike, ${count('closed')} closed, ${count('explained')} with a reported difference`;
}

/** Compares a Traefik whose Deployment is in the input: as converted, with the report's remedies, and without Services. */
async function compareInstallation(config: string): Promise<readonly boolean[]> {
  const { BACKENDS } = await import('./sites.js');
  const {
    ARGUMENTS,
    INSTALLATION,
    INSTALLED_CLASS,
    INSTALLED_SITES: sites,
    podPortOf,
    startGrpcBackend,
    startProxies,
    GRPC_POLICY,
    WITHOUT_REMEDIES,
    WITHOUT_SERVICES,
  } = await import('./installed-sites.js');
  const objects = sites.flatMap((site) => site.objects);
  await startGrpcBackend();
  await create([...INSTALLATION, ...objects]);
  const { stop } = await startTraefik(ARGUMENTS, ['@kubernetescrd']);
  const stopProxies = await startProxies(podPortOf);
  const expected = await probe(sites, podPortOf);
  await Promise.all([stop(), stopProxies()]);
  await startProxies((port) => port);

  const flags = { gateways: true, class: INSTALLED_CLASS };
  const backends = [
    ...BACKENDS,
    ...objects.filter(({ apiVersion }) => !String(apiVersion).startsWith('traefik.')),
  ];
  const plain = await convert(config, flags);
  const advice = [...plain.report.matchAll(/set listeners\.(\d+) to (\{.*\})/g)];
  const listeners = Object.fromEntries(
    advice.map(([, port = '', text = '']) => [port, parse(text) as unknown]),
  );
  const files = [...INSTALLATION, ...objects.filter(({ kind }) => kind !== 'Service')];
  const standardInput = Buffer.from(files.map((one) => JSON.stringify(one)).join('\n---\n'));
  const remedies = { objects: [...backends, GRPC_POLICY], listeners };
  const runs = [
    ['installed', plain, { objects: backends }, WITHOUT_REMEDIES],
    ['remedied', await convert(config, flags, listeners), remedies, {}],
    [
      'without-services',
      await convert(config, { ...flags, standardInput }, listeners),
      remedies,
      WITHOUT_SERVICES,
    ],
  ] as const;
  const verdicts: boolean[] = [];
  for (const [name, output, gateway, lines] of runs) {
    const served = await probeConverted(name, [output], sites, gateway);
    const lineOf: Readonly<Record<string, RegExp>> = lines;
    verdicts.push(...sites.map((site) => judge(site, expected, served, lineOf[site.name]).hasPassed));
  }
  return verdicts;
}

/** Runs the guide's commands for k3s, which must hand the type LoadBalancer over and back. */
async function switchesServices(): Promise<boolean> {
  const { codeBlocks } = await import('../support/docs/pages.js');
  const { manifest } = await import('../support/manifests.js');
  const spec = { type: 'NodePort', externalTrafficPolicy: 'Local', ports: [{ port: 80 }] };
  await create([
    manifest('Namespace', 'trickster-gateway'),
    manifest('Service', 'trickster-gateway/trickster-gateway', spec),
  ]);
  const holders: string[] = [];
  for (const { text } of codeBlocks('docs/migrate/other-gateways.md').filter((one) =>
    one.text.includes(' patch service '),
  )) {
    await mustRun(['sh', '-ec', text]);
    const names = 'jsonpath={.items[?(@.spec.type=="LoadBalancer")].metadata.name}';
    holders.push((await mustRun(['kubectl', 'get', 'services', '-A', '-o', names])).trim());
  }
  const hasPassed = holders.join() === 'trickster-gateway,traefik';
  if (!hasPassed)
    console.log(`FAIL the guide's commands give the load balancer to ${holders.join(', then ')}`);
  return hasPassed;
}

/** With `line`, the site must differ, and the report must have that line. */
function judge(
  site: Site,
  expected: Outcomes,
  { run, report, actual, hasSimilarRule }: Served,
  line?: RegExp,
): { readonly hasPassed: boolean; readonly results: readonly Result[] } {
  const lines = report
    .filter((one) => one.includes(`apps/${site.name}-`) || one.startsWith('DEFAULT'))
    .join('\n');
  const served = site.probes.filter((one) => expected.get(one)?.backend !== undefined).length;
  if (served !== (site.served ?? served))
    throw new Error(`Traefik served ${String(served)} requests of ${site.name}`);
  const isReportedGuard = (one: Probe, before: Outcome, after: Outcome): boolean =>
    isGuarded(before, after) && hasSimilarRule(site.port, one) && lines.includes(SIMILAR_PATHS);
  const faults: string[] = [];
  const results = site.probes.map((one): Result => {
    const [before = { status: 0 }, after = { status: 0 }] = [expected.get(one), actual.get(one)];
    const needed = explanationOf(before, after, explanationOfRequest(one));
    if (!needed) return 'same';
    const isReported = line
      ? report.some((text) => line.test(text))
      : (needed instanceof RegExp && needed.test(lines)) || isReportedGuard(one, before, after);
    if (needed === 'exposed' || !isReported)
      faults.push(
        `${needed === 'exposed' ? 'exposed' : 'not reported'}: ${JSON.stringify({ ...one, tls: undefined, before, after })}`,
      );
    return after.status === 500 ? 'closed' : 'explained';
  });
  if (line && results.every((one) => one === 'same'))
    faults.push(`no request differs, despite ${line.source}`);
  if (faults.length > 0)
    console.log(
      `FAIL site ${site.name} of seed ${String(SEED)} in the run ${run}, ${String(faults.length)} requests\n${[...faults.slice(0, 2), ...site.objects.map((one) => JSON.stringify([one['metadata'], one['spec']]))].join('\n')}\n`,
    );
  return { hasPassed: faults.length === 0, results };
}

/** A further guard refuses or redirects a request, or changes its headers. It never selects another backend or URL. */
function isGuarded(before: Outcome, after: Outcome): boolean {
  if (after.backend === undefined) return after.status >= 300 && after.status < 500;
  return after.backend === before.backend && after.url === before.url;
}

function explanationOfRequest({ isUnusual, repeats }: Probe): RegExp | undefined {
  if (isUnusual) return /repeated slashes are forwarded/;
  return repeats ? /matches see repeated/ : undefined;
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
        'responseHeaders',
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

async function remove(objects: readonly Fields[]): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
  await mustRun(['kubectl', 'delete', '--wait=false', '-f', '-'], { input });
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

/**
 * Also returns the sites that have routers of equal priority. Traefik orders those differently at each start, so their
 * requests are checked but not counted.
 */
async function startTraefik(
  args: readonly string[],
  providers: readonly string[],
): Promise<{ readonly stop: () => Promise<unknown>; readonly tied: ReadonlySet<string> }> {
  const child = launch([
    traefik,
    ...args,
    `--entrypoints.traefik.address=127.0.0.1:${String(API_PORT)}`,
    '--api.insecure',
    '--global.checkNewVersion=false',
    '--global.sendAnonymousUsage=false',
  ]);
  let ranks: readonly string[] = [];
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => (log += String(text)));
  await eventually(
    async () => {
      const response = await fetch(`http://127.0.0.1:${String(API_PORT)}/api/rawdata`);
      const routers = Object.entries(
        ((await response.json()) as { routers: Record<string, { status: string; priority: number }> })
          .routers,
      );
      const isLoaded = providers.every((suffix) => routers.some(([name]) => name.endsWith(suffix)));
      ranks = routers.map(
        ([name, { priority }]) => `${/apps-(\w+)/.exec(name)?.[1] ?? ''} ${String(priority)}`,
      );
      if (!isLoaded || routers.some(([, { status }]) => status === 'disabled'))
        throw new Error(`Traefik has not loaded all routes:\n${log.slice(-3000)}`);
    },
    240_000,
    500,
  );
  const tied = ranks
    .filter((rank, index) => ranks.indexOf(rank) !== index)
    .map((rank) => rank.split(' ')[0] ?? '');
  return { stop: () => (child.kill('SIGKILL'), once(child, 'close')), tied: new Set(tied) };
}

/** Converts the objects of the cluster, or those of `standardInput`. */
async function convert(
  config: string,
  flags: Partial<MigrateOptions>,
  listeners: Fields = {},
  ingress: Fields = {},
): Promise<MigrateOutput> {
  const { migrateCommand } = await import('../../src/tools/cli/migrate-command.js');
  const { INGRESS_PORT } = await import('./sites.js');
  const file = join(RESULTS, 'config.yaml');
  writeFileSync(
    file,
    JSON.stringify({ listeners, kubernetes: { ingress: { http_port: INGRESS_PORT, ...ingress } } }),
  );
  return migrateCommand(flags.standardInput ? ['-'] : [], {
    kubeconfig: config,
    config: file,
    class: 'traefik',
    traefikSettings: false,
    nginxConfigmap: 'none',
    gatewayClass: 'trickster',
    copyClass: 'trickster',
    gatewayNamespace: 'apps',
    output: 'yaml',
    ...flags,
  });
}

/** Lets the API server check the converted objects, serves them, and sends the requests of the sites. */
async function probeConverted(
  run: string,
  outputs: readonly MigrateOutput[],
  sites: readonly Site[],
  { objects, listeners = {} }: { readonly objects: readonly Fields[]; readonly listeners?: Fields },
): Promise<Served> {
  const { startGateway } = await import('../support/start-gateway.js');
  const { OUR_CLASS } = await import('../support/translation/manifests.js');
  const { diagnosticsOfFiles } = await import('../../src/app/translation/diagnostics-of-files.js');
  const { parseExplainedRequest } = await import('../../src/operations/management/explained-request.js');
  // As with `kubectl apply`, a later object replaces one with the same name.
  const documents = outputs.flatMap((one) => parseAllDocuments(one.text));
  const paths = [['kind'], ['metadata', 'namespace'], ['metadata', 'name']];
  const applied = new Map(
    documents.map((one) => [JSON.stringify(paths.map((path) => one.getIn(path))), one]),
  );
  const text = [...applied.values()].map((one) => stringify(one.toJS())).join('---\n');
  const report = outputs.map((one) => one.report).join('');
  writeFileSync(join(RESULTS, `${run}.yaml`), text);
  writeFileSync(join(RESULTS, `${run}.txt`), report);
  if (outputs.some(({ exitCode }) => exitCode !== 0)) throw new Error(report);
  await mustRun(['kubectl', 'create', '--dry-run=server', '--validate=false', '-f', '-'], { input: text });
  const gateway = await startGateway({
    objects: [...[OUR_CLASS, ...objects].map((one) => JSON.stringify(one)), text].join('\n---\n'),
    config: { listeners, kubernetes: { defaults: { addressing: 'shared' } } },
  });
  const actual = await probe(sites);
  const diagnostics = diagnosticsOfFiles(gateway.outcome);
  await gateway.stop();
  const hasSimilarRule = (
    port: number,
    { host, path, method = 'GET', headers = {}, isSecure }: Probe,
  ): boolean => {
    const request = parseExplainedRequest({
      method,
      url: `${isSecure ? 'https' : 'http'}://${host.replace(/:\d+$/, '')}:${String(port)}${path}`,
      headers: Object.entries({ host, ...headers }).map(([name, value]) => `${name}: ${String(value)}`),
    });
    const answers = 'mistake' in request ? [] : diagnostics.explain(request)?.answers;
    return answers?.some(({ otherReadings }) => otherReadings !== undefined) === true;
  };
  return { run, report: report.split('\n'), actual, hasSimilarRule };
}

/** `portOf` returns where the port of a site leads. A proxy in front has its own. */
async function probe(sites: readonly Site[], portOf = (port: number): number => port): Promise<Outcomes> {
  const outcomes = new Map<Probe, Outcome>();
  for (const { port, probes } of sites)
    await Promise.all(
      probes.map(async (one) => {
        const { status, headers, body } = await sendRequest(one.proxyPort ?? portOf(port), one).catch(
          () => NO_RESPONSE,
        );
        outcomes.set(one, {
          status,
          // The case of a hostname has no meaning.
          location: headers.location?.replace(/^\w+:\/\/[^/]+/, (origin) => origin.toLowerCase()),
          // A gRPC message has a prefix, and a gRPC error has no body.
          ...(status === 200 && body !== '' && (JSON.parse(body.slice(body.indexOf('{"'))) as Fields)),
          responseHeaders: [
            headers['x-frame-options'],
            headers['access-control-allow-origin'],
            /SameSite=\w+/.exec(String(headers['set-cookie']))?.[0],
          ].join(),
        });
      }),
    );
  return outcomes;
}

process.exit(await (kubeconfig === undefined ? inNewCluster() : compare(kubeconfig)));
