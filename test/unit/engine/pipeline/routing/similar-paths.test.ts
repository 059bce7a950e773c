import { expect } from 'chai';
import * as fc from 'fast-check';

import { toCandidate } from '../../../../../src/engine/pipeline/routing/candidate.js';
import { PathTable } from '../../../../../src/engine/pipeline/routing/path-table.js';
import { SimilarPaths } from '../../../../../src/engine/pipeline/routing/similar-paths.js';
import { literalStartOf } from '../../../../../src/shared/formats/regex/pattern-structure.js';
import type { HttpRule } from '../../../../../src/shared/ir/http.js';
import { pathMatch, requestOf, routeOf } from '../../../../support/engine/routing-fixture.js';

interface Rule {
  readonly type: 'exact' | 'prefix' | 'regex';
  readonly value: string;
  readonly guard?: string | undefined;
}

function candidatesOf(rules: readonly Rule[]) {
  const route = routeOf(
    'site',
    rules.map(({ type, value }) => [pathMatch(type, value)]),
  );
  return route.rules.map((plain, index) => {
    const key = rules[index]!.guard;
    const rule: HttpRule = {
      ...plain,
      backends: [{ upstream: 'app', weight: 1, filters: [] }],
      ...(key !== undefined && {
        accessControls: [key],
        steps: [{ type: 'control', key, owner: 'route', stage: 'access', role: 'check' }],
      }),
    };
    return toCandidate(rules[index]!, { route, rule, match: rule.matches[0]!, matchIndex: 0 });
  });
}

/** How Express compares a path with its routes and mount points. */
function expressMatches({ type, value }: Rule, path: string): boolean {
  const source = { exact: `${value.replace(/\/$/, '')}/?`, prefix: `${value}(/.*)?`, regex: `${value}/?` }[
    type
  ];
  return new RegExp(`^${source}$`, 'i').test(path);
}

const pathOf = (minLength: number) =>
  fc
    .array(fc.constantFrom('/a', '/A', '/b', '/ab'), { minLength, maxLength: 3 })
    .map((segments) => segments.join(''));
const withSlash = fc.tuple(pathOf(1), fc.constantFrom('', '/')).map((parts) => parts.join(''));
const guard = fc.constantFrom(undefined, 'staff', 'office');
const rule = fc.oneof(
  fc.record({ type: fc.constant('exact' as const), value: withSlash, guard }),
  fc.record({ type: fc.constant('prefix' as const), value: pathOf(0), guard }),
);

describe('SimilarPaths', () => {
  it('adds the guard of each rule that Express would match, if it is more specific than the own rule', async () => {
    const rankOf = ({ type, value }: Rule): number => (type === 'exact' ? 100 : value.length);
    const rules = fc.uniqueArray(rule, { maxLength: 8, selector: ({ type, value }) => `${type} ${value}` });
    await fc.assert(
      fc.property(rules, withSlash, (given, path) => {
        const candidates = candidatesOf(given);
        const request = requestOf({ target: path });
        const own = new PathTable(candidates).match(request);
        if (!own) return;
        const guardsOf = (all: readonly Rule[]) =>
          new Set([own.rule, ...all].flatMap((one) => one.guard ?? []));
        const found = SimilarPaths.of([candidates])?.match(request, own).guards ?? [];
        const expected = given.filter((one) => expressMatches(one, path) && rankOf(one) > rankOf(own.rule));
        expect(guardsOf(found.map((one) => one.rule))).to.deep.equal(guardsOf(expected));
      }),
      { numRuns: 1000 },
    );
  });

  it('does not exist for a host whose rules have the same guards', () => {
    const of = (...guards: (string | undefined)[]) =>
      SimilarPaths.of([
        candidatesOf(guards.map((guard, index) => ({ type: 'prefix', value: `/${index}`, guard }))),
      ]);
    expect([of(undefined, undefined), of('staff', 'staff')]).to.deep.equal([undefined, undefined]);
    expect(of('staff', undefined)).to.be.instanceOf(SimilarPaths);
  });

  it('counts every rule of a more specific hostname, and none of a less specific one', () => {
    const [first, own, last] = candidatesOf([
      { type: 'prefix', value: '/a', guard: 'staff' },
      { type: 'prefix', value: '/A/b' },
      { type: 'exact', value: '/a/b', guard: 'office' },
    ]);
    const found = SimilarPaths.of([[first!], [own!], [last!]])?.match(requestOf({ target: '/A/b' }), own);
    expect(found?.guards).to.deep.equal([first]);
  });

  it('finds a literal start that every match has', async () => {
    const { pattern } = fc.letrec<{ pattern: string; item: string }>((tie) => ({
      pattern: fc
        .array(fc.array(tie('item'), { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 2 })
        .map((alternatives) => alternatives.map((items) => items.join('')).join('|')),
      item: fc
        .tuple(
          fc.oneof(
            { maxDepth: 2 },
            fc.constantFrom('a', 'a', 'b', '.', '[b|)]'),
            fc.tuple(fc.constantFrom('(', '(?:'), tie('pattern')).map(([open, inner]) => `${open}${inner})`),
          ),
          fc.constantFrom('', '', '', '?', '*', '+', '{0,2}'),
        )
        .map((parts) => parts.join('')),
    }));
    const texts = Array.from({ length: 31 }, (_, index) =>
      (index + 1).toString(2).slice(1).replaceAll('0', 'a').replaceAll('1', 'b'),
    );
    await fc.assert(
      fc.property(pattern, (source) => {
        const [regex, start] = [new RegExp(`^(?:${source})$`), literalStartOf(source)];
        expect(texts.filter((text) => !text.startsWith(start) && regex.test(text))).to.deep.equal([]);
      }),
      { numRuns: 300 },
    );
  });

  for (const [pattern, start] of [
    ['/.*\\.php', '/'],
    ['^/\\.well-known/.*', '/.well-known/'],
    ['/admins?/.*', '/admin'],
    ['/api/(v1|v2)', '/api/v'],
    ['/admin/a|/.*', '/'],
    ['/admin/login|/admin/logout', '/admin/log'],
    ['(?:/admin/pub/[a-z]+).*', '/admin/pub/'],
    ['(/admin/static)/.*', '/admin/static/'],
    ['(/admin)?/.*', ''],
    ['(?!/admin)/.*', ''],
    ['/admin[|(]|.*', ''],
    ['/a/(?i)b', '/a/'],
    ['/a\\d', '/a'],
  ] as const)
    it(`takes "${start}" for the literal start of ${pattern}`, () => {
      expect(literalStartOf(pattern)).to.equal(start);
    });
});
