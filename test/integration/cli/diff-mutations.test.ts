/** Mutates one setting at a time, serves both versions, and requires a finding wherever a response differs. */
import { expect } from 'chai';
import * as fc from 'fast-check';

import type { Diff } from '../../../src/tools/diff/finding.js';
import { diffOf } from '../../support/diff.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const CASES = 60;
const GROUP = 'gateway.networking.k8s.io';
const PATHS = ['/', '/a.php', '/admin/x', '/admin/x.php'];

const authorize = (name: string) => ({
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: { name, port: 80 }, http: {} },
});
const setHeader = (value: string) => ({
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { set: [{ name: 'x-tag', value }] },
});
const rewrite = (replaceFullPath: string) => ({
  type: 'URLRewrite',
  urlRewrite: { path: { type: 'ReplaceFullPath', replaceFullPath } },
});
const FILTERS = [
  [],
  [authorize('one')],
  [authorize('denier')],
  [setHeader('1')],
  [setHeader('2')],
  [rewrite('/v2')],
];

const SETTINGS = {
  listenerFilters: FILTERS.slice(0, 3),
  ruleFilters: FILTERS,
  firstFilters: FILTERS,
  secondFilters: FILTERS,
  secondWeight: [0, 1],
  pattern: [undefined, String.raw`/.*\.php`, '/admin/.*'],
  adminPolicy: [
    undefined,
    { ipACL: { allow: ['192.0.2.0/24'] } },
    { ipACL: { allow: ['192.0.2.0/24', '127.0.0.0/8'] } },
    { denyHeaders: [{ name: 'host', patterns: ['.*'] }] },
    { nginx: { locationSnippet: 'deny all;' } },
    { nginx: { locationSnippet: 'allow all;' } },
    { requestRewriter: [['header', 'set', 'x-tag', '3']] },
  ],
};
type Name = keyof typeof SETTINGS;
type Version = Record<Name, number>;
const NAMES = Object.keys(SETTINGS) as Name[];

const version = fc.record(
  Object.fromEntries(
    NAMES.map((name) => [name, fc.oneof(fc.constant(0), fc.nat(SETTINGS[name].length - 1))]),
  ),
) as fc.Arbitrary<Version>;
const cases = (await fc.sample(fc.tuple(version, fc.nat(5)), { numRuns: CASES })).map(
  ([before, step], number) => {
    const name = NAMES[number % NAMES.length]!;
    const { length } = SETTINGS[name];
    return [before, { ...before, [name]: (before[name] + 1 + (step % (length - 1))) % length }];
  },
);

function objectsOf(chosen: Version, number: number): object[] {
  const pick = <N extends Name>(name: N): (typeof SETTINGS)[N][number] => SETTINGS[name][chosen[name]];
  const route = (
    name: string,
    type: string,
    value: string,
    rule: object = { backendRefs: [{ name: 'one', port: 80 }] },
  ) =>
    k8s.httpRoute(`shop/${name}${number}`, { name: 'edge', sectionName: `c${number}` }, [
      { matches: [{ path: { type, value } }], ...rule },
    ]);
  const [pattern, policy] = [pick('pattern'), pick('adminPolicy')];
  const targetRefs = [{ group: GROUP, kind: 'HTTPRoute', name: `admin${number}` }];
  return [
    route('web', 'PathPrefix', '/', {
      filters: pick('ruleFilters'),
      backendRefs: [
        { name: 'one', port: 80, filters: pick('firstFilters') },
        { name: 'two', port: 80, weight: pick('secondWeight'), filters: pick('secondFilters') },
      ],
    }),
    route('admin', 'PathPrefix', '/admin'),
    ...(pattern === undefined ? [] : [route('pattern', 'RegularExpression', pattern)]),
    ...(policy
      ? [k8s.manifest('TricksterTrafficPolicy', `shop/admin${number}`, { targetRefs, ...policy })]
      : []),
  ];
}

function manifestsOf(side: number, port: number, backends: readonly object[]): string {
  const listeners = cases.map((sides, number) => {
    const requests = SETTINGS.listenerFilters[sides[side]!.listenerFilters]!;
    return {
      name: `c${number}`,
      hostname: `c${number}.test`,
      port,
      protocol: 'HTTP',
      ...(requests.length > 0 && { filters: { requests } }),
    };
  });
  return k8s.yamlOf([
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.gateway('shop/edge', listeners),
    ...backends,
    ...cases.flatMap((sides, number) => objectsOf(sides[side]!, number)),
  ]);
}

describe('diff of mutated manifests, compared with the running engine', function () {
  this.timeout(120_000);
  const services = [
    ...['one', 'two'].map(
      (name) =>
        new FixtureService(name, [
          ({ url = '', headers }, response) => response.end(`${name} ${url} ${String(headers['x-tag'])}`),
        ]),
    ),
    new FixtureService('denier', [(_request, response) => response.writeHead(403).end()]),
  ];
  const gateways: TestGateway[] = [];
  /** By case, side and path: the responses to two requests, which reach both backends of a rule. */
  const observed: string[][][] = [];
  let diff: Diff;

  async function observe({ ports }: TestGateway, host: string): Promise<string[]> {
    const results = [];
    for (const path of PATHS) {
      const responses = [await sendRequest(ports, { host, path }), await sendRequest(ports, { host, path })];
      results.push(
        responses
          .map(({ status, body }) => (status === 200 ? body : String(status)))
          .sort()
          .join(),
      );
    }
    return results;
  }

  before(async () => {
    const backends = await Promise.all(services.map((service) => service.start()));
    for (const side of [0, 1])
      gateways.push(await startGateway({ objects: ({ http }) => manifestsOf(side, http, backends) }));
    for (const number of cases.keys())
      observed.push(await Promise.all(gateways.map((gateway) => observe(gateway, `c${number}.test`))));
    diff = diffOf(manifestsOf(0, 80, backends), manifestsOf(1, 80, backends));
  });

  after(async () => {
    for (const gateway of gateways) await gateway.stop();
    for (const service of services) service.stop();
  });

  const kindsOf = (number: number): readonly string[] => {
    const isOwn = ({ subject }: { subject: string }) => subject === `http://c${number}.test`;
    return [
      ...diff.findings.filter(isOwn).map(({ kind }) => kind),
      ...diff.inconclusive.filter(isOwn).flatMap(({ concerns = [] }) => concerns),
    ];
  };

  it('reports every case in which a response differs', () => {
    const different = [...cases.keys()].filter(
      (number) => observed[number]![0]!.join() !== observed[number]![1]!.join(),
    );
    expect(different.length).to.be.above(CASES / 4);
    for (const number of different)
      expect(kindsOf(number), JSON.stringify(cases[number])).not.to.deep.equal([]);
  });

  it('fails on unprotected wherever a denied request now reaches a backend', () => {
    const isOpened = ([before, after]: string[][]) =>
      before!.some((one, path) => one === '403,403' && after![path]!.includes('/'));
    const opened = [...cases.keys()].filter((number) => isOpened(observed[number]!));
    expect(opened.length).to.be.above(0);
    for (const number of opened)
      expect(kindsOf(number), JSON.stringify(cases[number])).to.include('unprotected');
  });
});
