/** Compares `diff` with two running gateways. Each generated case has a listener and a domain of its own. */
import { expect } from 'chai';
import * as fc from 'fast-check';

import type { Diff, Finding } from '../../../src/tools/diff/finding.js';
import { diffOf } from '../../support/diff.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const CASES = 40;
const GROUP = 'gateway.networking.k8s.io';
const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
const pair = (...names: string[]) =>
  fc.record({ name: fc.constantFrom(...names), value: fc.constantFrom('1', '2') });

const rule = fc.record({
  type: fc.constantFrom('PathPrefix', 'PathPrefix', 'Exact'),
  path: fc.constantFrom('/', '/a', '/a/b', '/ab', '/c'),
  method: maybe(fc.constantFrom('GET', 'POST')),
  header: maybe(pair('x-a', 'x-b')),
  query: maybe(pair('q')),
  backend: fc.constantFrom('one', 'two', 'missing'),
  rewrite: maybe(fc.constantFrom('/a', '/z')),
});
const route = fc.record({
  host: fc.constantFrom('', 'a', 'b.w', '*.w'),
  isGuarded: fc.boolean(),
  rules: fc.array(rule, { minLength: 1, maxLength: 3 }),
});
type Route = typeof route extends fc.Arbitrary<infer T> ? T : never;

const change = fc.record({
  routes: fc.array(route, { minLength: 2, maxLength: 4, size: 'max' }),
  edit: fc.oneof(
    route,
    route.map(({ rules }) => ({ rules })),
    route.map(({ host }) => ({ host })),
    route.map(({ isGuarded }) => ({ isGuarded })),
  ),
  added: fc.array(route, { maxLength: 1 }),
});
const request = fc.record({
  host: fc.constantFrom('a', 'b.w', 'c.w', 'd'),
  path: fc.constantFrom('/', '/a', '/a/', '/a/b', '/a/b/c', '/a/x', '/ab', '/abc', '/c', '/c/d', '/x'),
  method: fc.constantFrom('GET', 'POST', 'PUT'),
  headers: fc.dictionary(fc.constantFrom('x-a', 'x-b'), fc.constantFrom('1', '2')),
  query: fc.constantFrom('', '?q=1', '?q=2'),
});

function objectsOf({ host, isGuarded, rules }: Route, number: number, index: number): object[] {
  const name = `c${number}-${index}`;
  const metadata = { creationTimestamp: `2020-01-0${index + 1}T00:00:00Z` };
  const spec = {
    parentRefs: [{ name: 'edge', sectionName: `c${number}` }],
    ...(host !== '' && { hostnames: [`${host}.c${number}.test`] }),
    rules: rules.map(({ type, path, method, header, query, backend, rewrite }) => ({
      matches: [
        { path: { type, value: path }, method, headers: header && [header], queryParams: query && [query] },
      ],
      backendRefs: [{ name: backend, port: 80 }],
      filters:
        rewrite !== undefined && type === 'PathPrefix'
          ? [
              {
                type: 'URLRewrite',
                urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: rewrite } },
              },
            ]
          : [],
    })),
  };
  const policy = {
    targetRefs: [{ group: GROUP, kind: 'HTTPRoute', name }],
    ipACL: { allow: ['192.0.2.0/24'] },
  };
  return [
    k8s.manifest('HTTPRoute', `shop/${name}`, spec, metadata),
    ...(isGuarded ? [k8s.manifest('TricksterTrafficPolicy', `shop/${name}`, policy, metadata)] : []),
  ];
}

function gatewayOf(port: number): object[] {
  const listeners = Array.from({ length: CASES }, (_, number) => ({
    name: `c${number}`,
    hostname: `*.c${number}.test`,
    port,
    protocol: 'HTTP',
  }));
  return [k8s.gatewayClass(), k8s.addressPool(), k8s.gateway('shop/edge', listeners)];
}

function covers({ subject, paths }: Finding, host: string, path: string): boolean {
  const pattern = subject.slice('http://'.length);
  const isHost = pattern.startsWith('*') ? host.endsWith(pattern.slice(1)) : host === pattern;
  return (
    isHost &&
    paths.some((label) => (label.endsWith('*') ? path.startsWith(label.slice(0, -1)) : path === label))
  );
}

const cases = (await fc.sample(change, { numRuns: CASES })).map(({ routes, edit, added }) => [
  routes,
  [...routes.with(0, { ...routes[0]!, ...edit }), ...added],
]);

describe('diff, compared with the running engine', function () {
  this.timeout(120_000);
  const services = ['one', 'two'].map(
    (name) => new FixtureService(name, [({ url = '' }, response) => response.end(`${name} ${url}`)]),
  );
  const gateways: TestGateway[] = [];
  let diff: Diff;

  /** The client at 127.0.0.1 is refused by the ACL; behind the trusted proxy it may claim an allowed address. */
  async function observe(
    gateway: TestGateway,
    host: string,
    path: string,
    options: { method: string; headers: object },
  ): Promise<string> {
    const responses = await Promise.all(
      [{}, { 'x-forwarded-for': '192.0.2.1' }].map((client) =>
        sendRequest(gateway.ports, {
          host,
          path,
          method: options.method,
          headers: { ...options.headers, ...client },
        }),
      ),
    );
    // A rule whose only backend is missing is unusable with and without its ACL.
    return responses[1]!.status === 500
      ? '500'
      : responses.map(({ status, body }) => `${status} ${status === 200 ? body : ''}`).join();
  }

  async function differs(
    host: string,
    path: string,
    options: { method: string; headers: object },
  ): Promise<boolean> {
    const [before, after] = await Promise.all(
      gateways.map((gateway) => observe(gateway, host, path, options)),
    );
    return before !== after;
  }

  before(async () => {
    const backends = await Promise.all(services.map((service) => service.start()));
    const manifests = (side: number, port: number): string =>
      k8s.yamlOf([
        ...gatewayOf(port),
        ...backends,
        ...cases.flatMap((sides, number) =>
          sides[side]!.flatMap((one, index) => objectsOf(one, number, index)),
        ),
      ]);
    const configuration = { listeners: { default: { trusted_proxies: ['127.0.0.1'] } } };
    for (const side of [0, 1])
      gateways.push(
        await startGateway({ objects: ({ http }) => manifests(side, http), config: configuration }),
      );
    diff = diffOf(manifests(0, 80), manifests(1, 80));
  });

  after(async () => {
    for (const gateway of gateways) await gateway.stop();
    for (const service of services) service.stop();
  });

  it('gives only example requests that the two gateways treat differently', async () => {
    const examples = diff.findings.flatMap(({ example }) => example ?? []);
    expect(examples.length).to.be.above(CASES);
    for (const { url, method = '', headers = {} } of examples) {
      const { host, pathname, search } = new URL(url);
      expect(
        await differs(host, pathname + search, { method, headers }),
        JSON.stringify([method, url, headers]),
      ).to.equal(true);
    }
  });

  it('has a finding for every random request that they treat differently', async () => {
    let different = 0;
    for (const [index, { host: label, path, query, ...options }] of (
      await fc.sample(request, { numRuns: CASES * 25 })
    ).entries()) {
      const host = `${label}.c${index % CASES}.test`;
      if (!(await differs(host, path + query, options))) continue;
      different++;
      expect(
        diff.findings.some((finding) => covers(finding, host, path)),
        JSON.stringify([host, path, query, options]),
      ).to.equal(true);
    }
    expect(different).to.be.above(20);
  });
});
