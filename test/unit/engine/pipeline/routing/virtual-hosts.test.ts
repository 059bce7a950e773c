import { expect } from 'chai';
import * as fc from 'fast-check';
import { toCandidate } from '../../../../../src/engine/pipeline/routing/candidate.js';
import { PathTable } from '../../../../../src/engine/pipeline/routing/path-table.js';
import { PrefixSet, PrefixSets } from '../../../../../src/engine/pipeline/routing/prefix-set.js';
import {
  VirtualHosts,
  type VirtualHostTable,
} from '../../../../../src/engine/pipeline/routing/virtual-hosts.js';
import type { HttpMatch } from '../../../../../src/shared/ir/http.js';
import { matchOf, pathMatch, requestOf, routeOf } from '../../../../support/engine/routing-fixture.js';

const HOSTS = ['', '*.test', '*.a.test', 'a.test', 'b.a.test'];
const NAMES = ['a.test', 'b.a.test', 'c.a.test', 'b.test', 'other'];
const PATHS = ['', '/a', '/a/b', '/b', '/a/.*', '/1', '/2', '/3', '/4', '/5', '/6', '/7'];
const TARGETS = ['/', '/a', '/a/', '/a/b/c', '/ab', '/b?a=b', '/7/x', '/a/x', '*'];

const anyMatch: fc.Arbitrary<HttpMatch> = fc
  .record({
    type: fc.constantFrom('exact', 'prefix', 'prefix', 'regex'),
    value: fc.constantFrom(...PATHS),
    method: fc.constantFrom(undefined, undefined, 'POST'),
  })
  .map(({ type, value, method }) => matchOf({ path: { type, value }, ...(method && { method }) }));

function tableOf(
  hostname: string,
  matches: readonly HttpMatch[],
  sets?: PrefixSets,
): VirtualHostTable<string> {
  const route = routeOf(hostname, [matches]);
  const candidates = matches.map((match, matchIndex) =>
    toCandidate(hostname, { route, rule: route.rules[0]!, match, matchIndex }),
  );
  return {
    virtualHost: { key: hostname, hostname, routes: [route.key] },
    paths: new PathTable(candidates, sets),
  };
}

describe('VirtualHosts', () => {
  it('matches with the table of the most specific host', async () => {
    const hosts = fc.uniqueArray(fc.tuple(fc.constantFrom(...HOSTS), fc.array(anyMatch, { maxLength: 12 })), {
      selector: ([hostname]) => hostname,
    });
    const sets = new PrefixSets();
    await fc.assert(
      fc.property(hosts, fc.constantFrom('GET', 'POST'), (drawn, method) => {
        const virtualHosts = VirtualHosts.of(
          drawn.map(([hostname, matches]) => tableOf(hostname, matches, sets)),
        );
        for (const authority of NAMES) {
          for (const target of TARGETS) {
            const request = requestOf({ authority, target, method });
            const found = virtualHosts.match(request);
            expect(found).to.equal(virtualHosts.find(authority)?.paths.match(request));
          }
        }
      }),
    );
  });

  it('responds in each version as it did, whatever is made of it later', async () => {
    const change = fc.record({
      from: fc.nat(),
      hostname: fc.constantFrom(...HOSTS),
      matches: fc.option(fc.array(anyMatch, { maxLength: 4 })),
    });
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 30, size: 'max' }), (changes) => {
        const versions = [{ hosts: VirtualHosts.of<string>([]), tables: [] as VirtualHostTable<string>[] }];
        for (const { from, hostname, matches } of changes) {
          // Not always the newest: a revision may be discarded.
          const { hosts, tables } = versions.at(-1 - (from % 2)) ?? versions[0]!;
          const own = matches ? [tableOf(hostname, matches)] : [];
          const others = tables.filter(({ virtualHost }) => virtualHost.hostname !== hostname);
          versions.push({ hosts: hosts.with(own, matches ? [] : [hostname]), tables: [...others, ...own] });
        }
        const requests = NAMES.flatMap((authority) =>
          TARGETS.map((target) => requestOf({ authority, target })),
        );
        for (const { hosts, tables } of versions) {
          const anew = VirtualHosts.of(tables);
          for (const request of requests) expect(hosts.match(request)).to.equal(anew.match(request));
        }
      }),
    );
  });
});

describe('VirtualHosts with repeated slashes', () => {
  const matches = [
    pathMatch('prefix', ''),
    pathMatch('prefix', '/admin'),
    pathMatch('exact', '/a/b'),
    pathMatch('regex', '/get/https?://.*'),
    pathMatch('regex', '/v[0-9]/.*'),
  ];
  const route = routeOf('r', [matches]);
  const candidates = matches.map((match, matchIndex) =>
    toCandidate(undefined, { route, rule: route.rules[0]!, match, matchIndex }),
  );
  const hosts = VirtualHosts.of([
    { virtualHost: { key: '', hostname: '', routes: [route.key] }, paths: new PathTable(candidates) },
  ]);

  for (const [target, want] of [
    ['//admin', '/admin'],
    ['/admin//x', '/admin'],
    ['//administrator', ''],
    ['/a//b', '/a/b'],
    ['//v1/x', '/v[0-9]/.*'],
    ['/get/https://a.test/', '/get/https?://.*'],
    ['/x?u=//admin', ''],
  ] as const)
    it(`finds for ${target} what guards it`, () => {
      expect(hosts.match(requestOf({ target }))?.source.match.path.value).to.equal(want);
    });
});

describe('PrefixSets', () => {
  it('gives equal prefixes the same set, and others another', () => {
    const sets = new PrefixSets();
    expect(sets.of(['/a/b', '/a'])).to.equal(sets.of(['/a/b', '/a']));
    expect(sets.of(['/a/b', '/a'])).to.not.equal(sets.of(['/a/b']));
    expect(sets.of(['/a","/b'])).to.not.equal(sets.of(['/a', '/b']));
  });

  it('is right after it has forgotten', () => {
    const sets = new PrefixSets();
    for (let i = 0; i < 3_000; i++) expect(sets.of([`/${String(i)}`]).longest(`/${String(i)}/x`)).to.equal(0);
  });
});

describe('PrefixSet', () => {
  it('finds the longest prefix and then each shorter one, however many there are', async () => {
    const element = fc.constantFrom('a', 'b', 'ab');
    const prefix = fc
      .array(element, { maxLength: 3 })
      .map((elements) => elements.map((e) => `/${e}`).join(''));
    await fc.assert(
      fc.property(fc.uniqueArray(prefix, { maxLength: 20 }), prefix, (drawn, path) => {
        const prefixes = drawn.toSorted((a, b) => b.length - a.length);
        const set = new PrefixSet(prefixes);
        const found: string[] = [];
        for (let at = set.longest(`${path}/`); at >= 0; at = set.shorter(at)) found.push(prefixes[at]!);
        expect(found).to.deep.equal(prefixes.filter((each) => `${path}/`.startsWith(`${each}/`)));
      }),
    );
  });
});
