/** The examples of a release's manual and its golden files, with requests for the hosts and paths that they name. */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { parseAllDocuments } from 'yaml';

import { KINDS } from '../../src/control-plane/apis/kinds.js';
import { AUTHORITY, ExampleState } from '../support/docs/example-state.js';
import { codeBlocks, proseOf } from '../support/docs/pages.js';
import * as k8s from '../support/manifests.js';
import { merged } from '../support/merged.js';
import type { TemporaryDirectory } from '../support/temporary-directory.js';
import { BACKEND_PORT, type Manifest, type Probe, type Scenario } from './scenario.js';

const CONFIGURATION = {
  kubernetes: {
    defaults: { filters: true },
    ingress: { controllers: ['k8s.io/ingress-nginx'] },
  },
};
/** The other sections need a cluster or another server, or do not concern requests. */
const SECTIONS =
  `authenticators error_pages ip_acls listeners negative_caches purge rate_limiters request_rewriters
  response_rates rules wafs`.split(/\s+/);
const MAX_URLS = 24;

const CLIENTS: Readonly<Record<string, Partial<Probe>>> = {
  anonymous: {},
  'with a cookie': { headers: { cookie: 'session=1', origin: `https://127.0.0.1:${BACKEND_PORT}` } },
  'with credentials': {
    headers: { authorization: `Basic ${btoa('alice:wonderland')}`, 'x-api-key': 'example-key-of-billing' },
  },
  POST: { method: 'POST', body: 'a=1', headers: { 'content-type': 'application/x-www-form-urlencoded' } },
};

/** One scenario for each YAML example, with the earlier examples of its page. */
export function manualScenarios(checkout: string, directory: TemporaryDirectory): readonly Scenario[] {
  return ['README.md', ...globSync('docs/**/*.md', { cwd: checkout }).sort()].flatMap((page) => {
    const state = new ExampleState(directory, checkout);
    state.addPrerequisites(proseOf(join(checkout, page)));
    return codeBlocks(join(checkout, page)).flatMap((block) => {
      if (block.language !== 'yaml') {
        state.addShell(block);
        return [];
      }
      state.addYaml(block);
      const objects = state.objects.map((object) => object.toJS() as Manifest);
      const name = `manual ${block.location.slice(checkout.length + 1)}`;
      return scenarioOf(name, objects, requestSettingsOf(state.configuration as object));
    });
  });
}

function requestSettingsOf(configuration: { readonly kubernetes?: { readonly defaults?: object } }): object {
  const sections = Object.entries(configuration).filter(([name]) => SECTIONS.includes(name));
  const defaults = Object.entries(configuration.kubernetes?.defaults ?? {}).filter(
    ([name]) => !/^(?:address|service_|routing_|tracing_|health|cache_name)/.test(name),
  );
  return { ...Object.fromEntries(sections), kubernetes: { defaults: Object.fromEntries(defaults) } };
}

export function goldenScenarios(checkout: string): readonly Scenario[] {
  return globSync(join(checkout, 'test/golden/testdata/*.in.yaml'))
    .sort()
    .map((file) => {
      const documents = parseAllDocuments(readFileSync(file, 'utf8')).filter((one) => one.has('kind'));
      const objects = documents.map((one) => completed(one.toJS() as Manifest)).flatMap(withBackend);
      return scenarioOf(`golden ${basename(file, '.in.yaml')}`, objects, {});
    });
}

/** Golden files leave out `apiVersion`, and describe certificates in words. */
function completed(object: Manifest): Manifest {
  const known = KINDS.find(({ kind }) => kind === object.kind);
  const names = /CERT names=(\S+)/.exec(JSON.stringify(object['stringData'] ?? ''))?.[1];
  const pair = names === undefined ? undefined : AUTHORITY.server(names.split(','));
  return {
    ...(known && { apiVersion: join(known.group, known.versions[0] ?? '') }),
    ...object,
    ...(pair && { stringData: { 'tls.crt': pair.certificate, 'tls.key': pair.privateKey } }),
  };
}

/** Many golden routes have no backend. One for each route shows which of them gets a request. */
function withBackend(route: Manifest): readonly Manifest[] {
  if (route.kind !== 'HTTPRoute' || /backendRefs|RequestRedirect/.test(JSON.stringify(route))) return [route];
  const { namespace = 'default' } = route.metadata;
  const name = `${namespace}-${route.metadata.name}`;
  const spec = route['spec'] as { readonly rules?: readonly object[] };
  const rules = (spec.rules ?? [{}]).map((rule) => ({ ...rule, backendRefs: [{ name, port: 80 }] }));
  return [{ ...route, spec: { ...spec, rules } }, k8s.service(`${namespace}/${name}`)];
}

const REPLACEMENTS = new Map<string, unknown>([
  ['externalHostname', { hostname: 'localhost' }],
  ['externalName', 'localhost'],
  ['clusterIP', '127.0.0.1'],
  ['clusterIPs', undefined],
  ['healthCheck', undefined],
  ['window', '24h'],
]);

/** Points every destination at the test's backend, and removes what depends on chance or the clock. */
function localized(key: string, value: unknown): unknown {
  if (REPLACEMENTS.has(key)) return REPLACEMENTS.get(key);
  if (key === 'backendRefs' && Array.isArray(value)) return value.slice(0, 1);
  if (typeof value !== 'string') return value;
  if (key.endsWith('/canary-weight')) return '100';
  if (value.startsWith('CA ')) return AUTHORITY.certificate;
  return value.replaceAll(/:\/\/[^\s"$/;?]+/g, `://127.0.0.1:${BACKEND_PORT}`);
}

function scenarioOf(name: string, objects: readonly Manifest[], configuration: object): Scenario {
  const local = <T>(value: T): T => JSON.parse(JSON.stringify(value, localized)) as T;
  return {
    configuration: local(merged(CONFIGURATION, configuration)),
    common: [],
    sites: [{ name, objects: local(objects), probes: probesOf(objects) }],
  };
}

/** The values of these keys at any depth. */
function valuesOf(value: unknown, keys: RegExp): readonly unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, part]: [string, unknown]) =>
    [keys.test(key) ? part : [], valuesOf(part, keys)].flat(),
  );
}

function probesOf(objects: readonly Manifest[]): readonly Probe[] {
  const textsOf = (value: unknown, keys: RegExp): readonly string[] =>
    valuesOf(value, keys).filter((one) => typeof one === 'string');
  const listeners = valuesOf(objects, /^listeners$/) as readonly { port?: number; protocol?: string }[];
  const ofIngress = [
    { port: 80, protocol: 'HTTP' },
    { port: 443, protocol: 'HTTPS' },
  ];
  const targets = new Map<string, Omit<Probe, 'name'>>();
  for (const route of objects.filter(({ kind }) => /Route$|^Ingress$/.test(kind))) {
    const named = textsOf(route, /^(?:host|hostnames)$/);
    const hosts = named.length > 0 ? named : [...textsOf(listeners, /^hostname$/), 'any.test'];
    const paths = textsOf(route, /^(?:path|value)$/).flatMap((path) => /^\/[\w./-]*/.exec(path)?.[0] ?? []);
    const urls = hosts.flatMap((host) =>
      [...paths, '/page?utm_source=mail'].map((path) => ({ host: host.replace('*', 'any'), path })),
    );
    for (const { port, protocol } of route.kind === 'Ingress' ? ofIngress : listeners) {
      if (port === undefined || protocol === 'UDP') continue;
      const isTls = protocol === 'HTTPS' || protocol === 'TLS';
      for (const { host, path } of urls) targets.set(`${host}:${port}${path}`, { host, port, path, isTls });
    }
  }
  return [...targets]
    .filter((_, index) => index % Math.ceil(targets.size / MAX_URLS) === 0)
    .flatMap(([url, target]) =>
      Object.entries(CLIENTS).map(([client, request]) => ({
        name: `${url} ${client}`,
        ...target,
        ...request,
      })),
    );
}
