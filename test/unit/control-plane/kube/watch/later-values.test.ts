/** After a rollback, the newer CRDs stay. For every field of our kinds, this test stores a value that only they accept. */
import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parse } from 'yaml';

import { translateSnapshot } from '../../../../../src/app/translation/translate-files.js';
import { DEFINITIONS, type Kind, KINDS } from '../../../../../src/control-plane/apis/kinds.js';
import { valueAt } from '../../../../../src/control-plane/kube/client/json.js';
import { decodeObject } from '../../../../../src/control-plane/kube/watch/decode-object.js';
import { plannedProblems } from '../../../../../src/control-plane/planning/planned-problems.js';
import { parseOptions } from '../../../../../src/options/parse-options.js';
import { compareWithLive } from '../../../../../src/tools/cli/plugin/validate-live.js';
import * as k8s from '../../../../support/manifests.js';
import { clusterFrom } from '../../../../support/translation/cluster.js';

type Manifest = Readonly<Record<string, unknown>>;

interface Schema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
}

const TEXTS = ['a', '1s', '/a', '1Mi', 'https://a.test', '200', '404', 'DE', 'host'];

function validValue(schema: Schema): unknown {
  const { type, properties = {}, required = [], items = {}, pattern = '' } = schema;
  if (schema.enum) return schema.enum[0];
  if (type === 'object')
    return Object.fromEntries(required.map((one) => [one, validValue(properties[one] ?? {})]));
  if (type === 'array') return listOf(schema.minItems, items);
  if (type === 'string') return TEXTS.find((text) => new RegExp(pattern).test(text));
  return type === 'boolean' || (schema.minimum ?? 404);
}

const listOf = (length: number | undefined, items: Schema): unknown[] =>
  Array.from({ length: Math.max(length ?? 0, 1) }, () => validValue(items));

/** A new constant, form, bound or type. */
function* refusedValues(schema: Schema): Generator {
  const { type, items = {}, pattern = '', minimum, maximum, maxItems } = schema;
  if (schema.enum) yield 'Later';
  if (!new RegExp(pattern).test('later\n§')) yield 'later\n§';
  if (minimum !== undefined) yield minimum - 1;
  if (maximum !== undefined) yield maximum + 1;
  if (schema.minItems) yield [];
  if (maxItems !== undefined) yield listOf(maxItems + 1, items);
  if (type !== 'object' && type !== 'array') yield { later: true };
}

/** Each refused value and each new field at any depth, with its path. */
function* laterValues(schema: Schema, path: string): Generator<readonly [string, unknown]> {
  const { properties, additionalProperties: values, items } = schema;
  for (const value of refusedValues(schema)) yield [path, value];
  for (const [at, value] of items ? laterValues(items, `${path}[0]`) : [])
    yield [at, (validValue(schema) as unknown[]).with(0, value)];
  for (const [at, value] of values ? laterValues(values, `${path}.a`) : []) yield [at, { a: value }];
  if (!properties) return;
  const base = validValue(schema) as object;
  yield [`${path}.later`, { ...base, later: true }];
  for (const [name, child] of Object.entries(properties))
    for (const [at, value] of laterValues(child, `${path}.${name}`)) yield [at, { ...base, [name]: value }];
}

function laterSpecs(kind: Kind): readonly (readonly [string, object])[] {
  const crd: unknown = parse(
    readFileSync(`crds/${DEFINITIONS[kind].plural}.trickstercache.org.yaml`, 'utf8'),
  );
  const [version] = valueAt(crd, 'spec', 'versions') as unknown[];
  const schema = valueAt(version, 'schema', 'openAPIV3Schema', 'properties', 'spec') as Schema;
  return [...laterValues(schema, 'spec')] as (readonly [string, object])[];
}

const CONFIG = 'kubernetes: { defaults: { filters: true } }';
const OPTIONS = parseOptions(CONFIG, 'test');
const EDGE = { kind: 'Gateway', name: 'edge' };
const FILTER = {
  type: 'ExtensionRef',
  extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name: 'later' },
};
const filter = (spec: object) => k8s.manifest('TricksterFilter', 'shop/later', spec);
const SOURCE = { source: 'export function onRequest() {}' };
const site = (filters: readonly object[] = []): readonly Manifest[] => [
  k8s.gatewayClass(),
  k8s.gateway('shop/edge', [
    { name: 'http', port: 80, protocol: 'HTTP' },
    { name: 'ssh', port: 22, protocol: 'TCP' },
  ]),
  k8s.service('shop/web'),
  k8s.httpRoute('shop/web', 'edge', [{ ...k8s.ruleTo('web'), filters }]),
  k8s.manifest('TCPRoute', 'shop/ssh', { parentRefs: [{ name: 'edge' }], rules: [k8s.ruleTo('web')] }),
  k8s.cachePolicy('shop/broad', EDGE, { handler: 'proxycache' }),
  k8s.configMap('shop/settings', { 'trickster-gateway.yaml': CONFIG }),
];

/** What a new pod serves. */
function serve(manifests: readonly Manifest[]) {
  const objects = manifests.flatMap((raw) => {
    const decoded = decodeObject(raw['kind'] as Kind, raw);
    return 'object' in decoded ? [decoded.object] : [];
  });
  const { configuration, statuses } = translateSnapshot(OPTIONS, clusterFrom(objects));
  const rule = configuration.routes.at(0)?.rules[0];
  const policy = configuration.policies.find(
    ({ key }) => key === (rule?.backends[0]?.policy ?? rule?.policy),
  );
  const isCached = policy?.handler === 'proxycache';
  const causes = plannedProblems(statuses, []).filter(({ object }) => object.name === 'later');
  return {
    outcome: rule?.refusal ? 'closed' : isCached ? 'cached' : 'not cached',
    status: causes.map(({ location, cause }) => location + cause).join(),
    policy,
    ssh: JSON.stringify(configuration.listeners.find(({ port }) => port === 22)),
    configuration,
  };
}

/** The pods run the same version, so no rule is lost in comparison with them. */
function validate(manifests: readonly Manifest[], { configuration } = serve(manifests)) {
  const json = ([, resource = '']: readonly string[]): Promise<unknown> => {
    const { kind } = KINDS.find(({ plural }) => plural === resource.split('.')[0]) ?? {};
    const pods = [{ spec: { containers: [], volumes: [{ configMap: { name: 'settings' } }] } }];
    return Promise.resolve({
      items: resource === 'pods' ? pods : manifests.filter((one) => one['kind'] === kind),
    });
  };
  return compareWithLive({ json }, () => Promise.resolve(configuration), {
    gatewayNamespace: 'shop',
    selector: 'a=b',
  });
}

describe('a value of a later version', function () {
  this.timeout(120_000);

  it('is needed to close the route, end its caching or fail the check', async () => {
    const known = [
      ...site([FILTER]),
      filter(SOURCE),
      k8s.trafficPolicy('shop/later', 'web', { ipACL: { allow: ['192.0.2.0/24'] } }),
      k8s.cachePolicy('shop/later', 'web', { bypass: { requestCookies: 'NeverStore' } }),
    ];
    expect(serve(known)).to.include({ outcome: 'cached', status: '' });
    expect((await validate(known)).exitCode).to.equal(0);
  });

  for (const [kind, outcome, objectsWith] of [
    [
      'TricksterTrafficPolicy',
      'closed',
      (spec: object) => [...site(), k8s.trafficPolicy('shop/later', 'web', spec)],
    ],
    [
      'TricksterCachePolicy',
      'not cached',
      (spec: object) => [...site(), k8s.cachePolicy('shop/later', 'web', spec)],
    ],
    ['TricksterFilter', 'closed', (spec: object) => [...site([FILTER]), filter({ ...SOURCE, ...spec })]],
  ] as const)
    it(`in any field of a ${kind} leaves the route ${outcome}, and is named [extended]`, async () => {
      const specs = laterSpecs(kind);
      expect(specs.length).to.be.above(5);
      for (const [path, spec] of specs) {
        const manifests = objectsWith(spec);
        const served = serve(manifests);
        // A later target replaces the reference to the route, so that is added beside it.
        const { targetRefs = [] } = spec as { targetRefs?: object[] };
        const beside = { ...spec, targetRefs: [...targetRefs, k8s.routeRef('web')] };
        const targeted = targetRefs.length > 0 ? serve(objectsWith(beside)) : served;
        if (targetRefs.length > 0 || path !== 'spec.targetRefs') {
          expect(targeted.outcome, path).to.equal(outcome);
          expect(targeted.status, targeted.status).to.include(path);
        }
        const { text, exitCode } = await validate(manifests, served);
        expect(text).to.include(`${kind} shop/later\n  cannot be read: ${path}`);
        expect(exitCode, path).to.equal(1);
      }
    });

  it('that is a new field or type of an AddressPool fails the check', async () => {
    for (const [path, spec] of laterSpecs('AddressPool').filter((one) =>
      JSON.stringify(one).includes('later'),
    )) {
      const { text } = await validate([...site(), k8s.manifest('AddressPool', 'later', spec)]);
      expect(text).to.include(`AddressPool later\n  cannot be read: ${path}`);
    }
  });

  describe('in a cache policy', () => {
    const LATER = { bypass: { requestCookies: 'Later' } };
    const outcomeWith = (...policies: Manifest[]): string => serve([...site(), ...policies]).outcome;

    it('is not overridden by an older or a more specific policy', () => {
      const narrow = k8s.cachePolicy(
        'shop/narrow',
        { kind: 'Service', name: 'web' },
        { handler: 'proxycache' },
      );
      expect(outcomeWith(narrow)).to.equal('cached');
      expect(outcomeWith(narrow, k8s.cachePolicy('shop/later', EDGE, LATER))).to.equal('not cached');
    });

    it('leaves the readable settings in effect', () => {
      const { policy } = serve([
        ...site(),
        k8s.cachePolicy('shop/later', 'web', { ...LATER, timeout: '7s' }),
      ]);
      expect(policy).to.include({ handler: 'proxy', timeoutMs: 7_000 });
    });

    it('counts in a target, and in a text that the schema does not check', () => {
      const specs = [
        { targetRefs: [{ ...EDGE, sectionName: 'http' }] },
        { targetRefs: [k8s.routeRef('web'), { kind: 'LaterRoute', name: 'web' }] },
        { bypass: { requestCacheControl: 'AllowFrom', allowFrom: ['office'] } },
      ];
      for (const spec of specs)
        expect(outcomeWith(k8s.cachePolicy('shop/later', 'web', spec))).to.equal('not cached');
    });

    it('keeps the query limits of other policies, if they applied', () => {
      const limited = (handler: string) =>
        serve([
          ...site(),
          k8s.cachePolicy('shop/limits', 'web', {
            handler,
            provider: 'prometheus',
            timeSeries: { maxQueryRange: '1h' },
          }),
          k8s.cachePolicy('shop/later', EDGE, LATER),
        ]).policy;
      expect(limited('proxycache')).to.include({
        handler: 'proxy',
        keepsQueryLimits: true,
        maxQueryRangeMs: 3_600_000,
      });
      expect(limited('proxy')).not.to.have.property('keepsQueryLimits');
    });

    for (const mistake of [
      { cacheName: 'gone' },
      { negativeCacheName: 'gone' },
      { sticky: 'cookie', stickyKey: 'my session' },
      { stickyTTL: '0s' },
    ])
      it(`differs from ${JSON.stringify(mistake)}, which ends caching only in a policy that limits sharing`, () => {
        const served = (spec: object) =>
          serve([...site(), k8s.cachePolicy('shop/later', 'web', { ...mistake, ...spec })]);
        expect(served({ handler: 'proxycache' }).policy).to.deep.equal(serve(site()).policy);
        expect(served({}).status).to.include('spec.').and.not.include('caching is off');
        for (const limit of [
          { bypass: { requestCookies: 'NeverStore' } },
          { handler: 'proxy' },
          { maxTTL: '0s' },
          { freshness: { maxTTL: '0m0s' } },
          { provider: 'prometheus' },
        ]) {
          expect(served(limit).outcome).to.equal('not cached');
          expect(served(limit).status).to.include('caching is off');
        }
      });

    it('keeps its own query limits if only its cache is not defined', () => {
      const spec = { provider: 'prometheus', cacheName: 'gone', timeSeries: { maxQueryRange: '1h' } };
      expect(serve([...site(), k8s.cachePolicy('shop/later', 'web', spec)]).policy).to.include({
        handler: 'proxy',
        keepsQueryLimits: true,
        maxQueryRangeMs: 3_600_000,
      });
    });

    it('spares the routes that it does not target', () => {
      expect(outcomeWith(k8s.cachePolicy('shop/later', 'other', LATER))).to.equal('cached');
    });
  });

  describe('in a traffic policy', () => {
    const selecting = (...targetSelectors: object[]) =>
      k8s.manifest('TricksterTrafficPolicy', 'shop/later', { targetSelectors, ipACL: { allow: [] } });

    it('closes the whole kind of a selector that cannot be read', () => {
      const selector = { kind: 'HTTPRoute', matchExpressions: [{ key: 'a', operator: 'Later' }] };
      expect(serve([...site(), selecting({ kind: 'LaterRoute' }, selector)]).outcome).to.equal('closed');
    });

    it('closes a readable target beside one without a name or kind', () => {
      for (const ref of [{ kind: 'HTTPRoute', selector: { a: 'b' } }, { name: 'other' }]) {
        const policy = k8s.trafficPolicy('shop/later', 'web', { targetRefs: [k8s.routeRef('web'), ref] });
        const { outcome, status } = serve([...site(), policy]);
        expect(outcome).to.equal('closed');
        expect(status).to.include('spec.targetRefs[1]');
      }
    });

    it('is a fault of the source if no target can be read', () => {
      expect(decodeObject('TricksterTrafficPolicy', selecting({ kind: 'LaterRoute' }))).to.have.key(
        'problem',
      );
    });

    it('closes a TCP listener only if the policy may check addresses', () => {
      const login = { authentication: { satisfy: 'Later' } };
      const sshWith = (spec: object): string =>
        serve([...site(), k8s.trafficPolicy('shop/later', EDGE, spec)]).ssh;
      const open = serve(site()).ssh;
      expect(sshWith(login)).to.equal(open);
      expect(sshWith({ ...login, ipACL: { allow: ['192.0.2.0/24'] } })).not.to.equal(open);
      expect(sshWith({ ipACL: { allow: [{ later: true }] } })).not.to.equal(open);
    });
  });
});
