import { expect } from 'chai';

import { STEPS } from '../../../src/controls/steps.js';
import { AccessFixture, type FixtureRequest, passwordOf } from '../../support/access/access-fixture.js';
import {
  CONFIGURATION,
  type Effect,
  EXCEPTIONS,
  type FeatureName,
  FEATURES,
  filterSource,
} from '../../support/access/pairwise-features.js';
import * as k8s from '../../support/manifests.js';
import { hasModSecurity } from '../../support/modsecurity.js';
import { reportSkipped } from '../../support/prerequisites.js';

const GROUP = 'gateway.networking.k8s.io';
const MAX_TARGETS = 16;
const NAMES = (Object.keys(FEATURES) as FeatureName[]).filter((name) => name !== 'waf' || hasModSecurity());
const ON_LISTENER_SET = NAMES.filter((name) => FEATURES[name].policy ?? FEATURES[name].listenerFilter);
const ON_ROUTE = NAMES.filter((name) => !FEATURES[name].listenerFilter);

/** Both features are on the route, or the first is on its ListenerSet. */
interface Pair {
  readonly names: readonly FeatureName[];
  readonly host: string;
}

/** Two filters are listed in both orders. The API forbids a redirect together with a rewrite. */
const ON_ONE_ROUTE: readonly Pair[] = ON_ROUTE.flatMap((a, i) =>
  ON_ROUTE.filter((b, j) => i < j || (i > j && FEATURES[a].filter && FEATURES[b].filter)).map((b) => [a, b]),
)
  .filter((names) => !(names.includes('redirect') && names.includes('rewrite')))
  .map((names) => ({ names, host: names.join('--') }));

const OF_TWO_OWNERS: readonly Pair[] = ON_LISTENER_SET.flatMap((a) =>
  ON_ROUTE.filter((b) => b !== a).map((b) => ({ names: [a, b], host: a })),
);

const READERS: readonly FeatureName[] = [
  'auth-service',
  'geoip',
  'header-acl',
  'server-snippet',
  'snippet-auth',
  'snippet-backend',
  'snippet-proxy-headers',
  'snippets',
];

/** No policy here has a phase, so these pairs fail closed. */
function needsPhase({ names: [first, second], host }: Pair): boolean {
  if (host === 'filter' && second && READERS.includes(second)) return true;
  if (first === 'extension-ref' && second === 'external-auth') return true;
  const other = first === 'external-auth' ? second : second === 'external-auth' && first;
  // auth_request has proxy_set_header beside proxy_pass.
  return other === 'filter' || other === 'rewriter' || other === 'snippet-auth';
}

function ruleOf(names: readonly FeatureName[]): object {
  return {
    matches: [{ headers: [{ name: 'X-Route', value: names.at(-1) }] }],
    filters: names.flatMap((name) => FEATURES[name].filter ?? []),
    backendRefs: names.includes('redirect')
      ? []
      : [{ name: 'app', port: 80, filters: names.flatMap((name) => FEATURES[name].backendFilter ?? []) }],
  };
}

function addPairs(fixture: AccessFixture): void {
  for (const { names, host } of ON_ONE_ROUTE) fixture.route(host, [ruleOf(names)]);
  const parentRefs = ON_LISTENER_SET.map((name) => ({ kind: 'ListenerSet', name }));
  for (const name of ON_ROUTE)
    fixture.object(k8s.manifest('HTTPRoute', `shop/with-${name}`, { parentRefs, rules: [ruleOf([name])] }));
  for (const name of ON_LISTENER_SET) {
    const { policy, listenerFilter } = FEATURES[name];
    fixture.listenerSet(name, listenerFilter && { requests: [listenerFilter] });
    if (!policy) continue;
    const routes = [
      `with-${name}`,
      ...ON_ONE_ROUTE.filter(({ names }) => names.includes(name)).map(({ host }) => host),
    ];
    const targets = [
      { group: GROUP, kind: 'ListenerSet', name },
      ...routes.map((route) => ({ group: GROUP, kind: 'HTTPRoute', name: route })),
    ];
    while (targets.length > 0)
      fixture.traffic(name, { ...policy, targetRefs: targets.splice(0, MAX_TARGETS) });
  }
}

describe('every pair of controls and filters', function () {
  if (!hasModSecurity()) reportSkipped('pairs with the firewall', 'libmodsecurity3 and modsecurity-crs');
  this.timeout(180_000);
  const fixture = new AccessFixture();
  /** What the backends got, by `X-Id`. */
  const received = new Map<string, string>();
  const mirrored = new Set<string>();
  const refused = new Set<string>();
  let requests = 0;

  before(async () => {
    for (const name of ['app', 'other'])
      fixture.service(name, ({ url, headers }, response) => {
        received.set(String(headers['x-id']), JSON.stringify([name, url, headers]));
        response.setHeader('location', '/inner').end();
      });
    fixture.service('mirror', ({ headers }, response) => {
      mirrored.add(String(headers['x-id']));
      response.end();
    });
    fixture.service('login', ({ url = '', headers }, response) => {
      const [, caller = ''] = url.split(/[/?]/);
      response.writeHead(headers['x-deny'] === caller ? 403 : 200, { [`by-${caller}`]: 'yes' }).end();
    });
    for (const name of ['filter', 'listed']) fixture.filter(name, filterSource(name));
    addPairs(fixture);
    await fixture.start(1, CONFIGURATION);
  });

  after(() => fixture.stop());

  async function send({ names, host }: Pair, change: Partial<FixtureRequest> = {}) {
    const id = String(++requests);
    const own = names.flatMap((name) => Object.entries(FEATURES[name].headers ?? {}));
    const headers = {
      ...passwordOf('ann'),
      ...Object.fromEntries(own),
      'x-route': names.at(-1) ?? '',
      'x-id': id,
      'x-request': id,
      ...change.headers,
    };
    return { id, ...(await fixture.send({ host: `${host}.test`, path: '/in', ...change, headers })) };
  }

  async function isRefusedBy(name: FeatureName, pair: Pair): Promise<boolean> {
    const { refuses } = FEATURES[name];
    if (name === 'rate-limit') await send(pair, refuses);
    const { id, status } = await send(pair, refuses);
    const isRefused = status >= 400 && status < 500;
    if (isRefused) refused.add(id);
    return isRefused;
  }

  /** The effects that are lost without an exception, or that remain in spite of one. */
  async function faultsOf(name: FeatureName, pair: Pair): Promise<readonly string[]> {
    const { refuses, request, response } = FEATURES[name];
    const { id, status, headers } = await send(pair);
    const label = `${pair.names.join(' + ')} at ${pair.host}`;
    if (needsPhase(pair)) return status === 500 && !received.has(id) ? [] : [`${label}: status ${status}`];
    const statuses = pair.names.flatMap((one) => FEATURES[one].status ?? []);
    if (!(statuses.length > 0 ? statuses : [200]).includes(status)) return [`${label}: status ${status}`];
    const effects: readonly (readonly [Effect, boolean | undefined])[] = [
      ['refusal', refuses && (await isRefusedBy(name, pair))],
      ['request', status === 200 ? request?.test(received.get(id) ?? '') : undefined],
      ['response', response?.test(JSON.stringify(headers))],
    ];
    return effects.flatMap(([effect, holds]) => {
      const isExcepted = EXCEPTIONS.some(
        ({ adding, undoes, of, needsTrust }) =>
          undoes === effect &&
          of.includes(name) &&
          adding.some((one) => (needsTrust ? pair.host === one : pair.names.includes(one))),
      );
      return holds === isExcepted
        ? `${label}: the ${effect} ${holds ? 'needs no exception' : 'is undone'}`
        : [];
    });
  }

  it('the feature table of this test has a row for every control', () => {
    // nginx-rewrite-order.test.ts has the pairs of `rewrite-target`.
    expect([...Object.keys(FEATURES), 'rewrite-target']).to.include.members(Object.keys(STEPS));
  });

  for (const name of NAMES)
    it(`no other feature admits a request that ${name} refuses, or undoes its edits`, async () => {
      const faults: string[] = [];
      for (const pair of [...ON_ONE_ROUTE, ...OF_TWO_OWNERS])
        if (pair.names.includes(name)) faults.push(...(await faultsOf(name, pair)));
      expect(faults).to.deep.equal([]);
    });

  it('no backend and no mirror has received a refused request', () => {
    expect(Math.min(mirrored.size, refused.size)).to.be.above(0);
    expect([...refused].filter((id) => received.has(id) || mirrored.has(id))).to.deep.equal([]);
  });
});
