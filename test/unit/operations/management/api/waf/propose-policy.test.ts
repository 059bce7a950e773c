import { expect } from 'chai';
import * as fc from 'fast-check';
import { parse } from 'yaml';

import type { WafObservation } from '../../../../../../src/shared/ir/waf-finding.js';
import { proposalYaml } from '../../../../../../src/operations/management/api/waf/proposal-yaml.js';
import {
  type Proposal,
  proposePolicies,
} from '../../../../../../src/operations/management/api/waf/propose-policy.js';
import {
  mergeTuningData,
  type ObservedFirewall,
} from '../../../../../../src/operations/management/api/waf/tuning-data.js';

const targetRefs = [{ kind: 'HTTPRoute', name: 'shop' }];
const FIREWALL: ObservedFirewall = {
  policy: 'shop/firewall',
  origin: 'policy',
  requests: 9,
  settings: { mode: 'detect' },
  targetRefs,
};
const USERS = ['a', 'b', 'c'];

function seen(
  client: string,
  path: string,
  rules: readonly number[],
  rest: Partial<WafObservation> & { name?: string } = {},
): WafObservation {
  const { name = 'text' } = rest;
  const causes = rules.map((rule) => ({
    rule,
    message: 'line\nbreak',
    field: name === '' ? undefined : (['arguments', name] as const),
  }));
  return {
    policy: FIREWALL.policy,
    client,
    atMs: 0,
    hasFailed: false,
    target: { host: 'shop.test', path },
    causes,
    ...rest,
  };
}

const propose = (observations: readonly WafObservation[], firewall = FIREWALL, minClients = 3): Proposal =>
  proposePolicies({ firewalls: [firewall], observations }, minClients)[0]!;
const valuesOf = (observations: readonly WafObservation[]) =>
  propose(observations).changes.map(({ value }) => value);

describe('proposePolicies', () => {
  const where = { host: 'shop.test', path: '/edit', arguments: ['text'] };

  it('excludes one rule, a tag or the whole rule set for a field, by how varied the matches are', () => {
    const withRules = (rules: readonly number[]) =>
      valuesOf(USERS.map((user, at) => seen(user, '/edit', [rules[at]!])));
    expect(withRules([942100, 942100, 942100])).to.deep.equal([{ ...where, rules: [942100] }]);
    expect(withRules([942100, 942190, 942360])).to.deep.equal([{ ...where, tags: ['attack-sqli'] }]);
    expect(withRules([942100, 941100, 932100])).to.deep.equal([where]);
  });

  it('excludes only single rules where it cannot name the field, and says so', () => {
    const { changes } = propose(USERS.map((user) => seen(user, '/', [930130, 941100], { name: '' })));
    expect(changes.map(({ value }) => value)).to.deep.equal(
      [930130, 941100].map((rule) => ({ host: 'shop.test', rules: [rule] })),
    );
    expect(changes[0]?.givesUp).to.contain('for every field, on every path of shop.test');
  });

  it('uses wildcards where the clients differ, and drops what a shorter path covers', () => {
    const observations = USERS.flatMap((user) =>
      ['issues', 'issues/new'].map((end) => seen(user, `/${user}/${user}-repo/${end}`, [941100])),
    );
    expect(valuesOf(observations)).to.deep.equal([{ ...where, path: '/*/*/issues', rules: [941100] }]);
  });

  it('uses a wildcard for file names at any depth of a folder, but not for a whole host or for shared endpoints', () => {
    const pathsOf = (observations: readonly WafObservation[]) =>
      valuesOf(observations).map((value) => (value as { path: string }).path);
    const own = (method: string, paths: readonly string[]) =>
      pathsOf(USERS.map((user, at) => seen(user, paths[at]!, [932100], { method })));
    const files = ['/api/files/a.py', '/api/files/b/b.py', '/api/files/c/d/e.py'];
    expect([own('PUT', files), own('GET', files)]).to.deep.equal([['/api/files/*'], []]);
    for (const paths of [
      ['/a.py', '/b.py', '/c.py'],
      ['/api/search', '/api/help', '/api/docs'],
      ['/api/users/ann.lee', '/api/users/bo.kim', '/api/users/cy.fox'],
      ['/api/users/ann.lee', '/api/zones/example.com', '/api/files/a.txt'],
    ])
      expect([own('PUT', paths), own('GET', paths)], paths.join()).to.deep.equal([[], []]);
  });

  it('takes one failed finding on ten paths for a scanner, unless it comes from WebDAV', () => {
    const scannersWith = (method: string, rule: number) =>
      propose(
        Array.from({ length: 10 }, (_, at) => seen('a', `/f${at}`, [rule], { method, hasFailed: true })),
      ).scanners;
    expect([
      scannersWith('GET', 942100),
      scannersWith('PROPFIND', 920440),
      scannersWith('PUT', 920420),
    ]).to.deep.equal([1, 0, 0]);
  });

  it('allows any content type only in the folder where clients store different types, and warns', () => {
    const upload = (user: string, path: string, type = user) =>
      seen(user, path, [920420], { method: 'PUT', mediaType: `image/${type}` });
    const anyType = { host: 'shop.test', rules: [920420] };
    const avatars = [...USERS.map((user) => upload(user, `/api/avatars/${user}`)), upload('lone', '/api')];
    expect(valuesOf(avatars)).to.deep.equal([{ ...anyType, path: '/api/avatars' }]);
    expect(propose(avatars).changes[0]?.givesUp).to.contain('few rules inspect such a body');
    const scattered = USERS.map((user) => upload(user, `/${user}`));
    const listings = USERS.map((user) => seen(user, '/', [911100], { method: 'PROPFIND' }));
    expect(valuesOf(scattered)).to.deep.equal([]);
    expect(valuesOf([...scattered, ...listings])).to.deep.equal(['PROPFIND', anyType]);
    expect(
      valuesOf(USERS.flatMap((user) => [upload(user, '/a', 'png'), upload('lone', '/a', user)])),
    ).to.deep.equal(['image/png']);
  });

  it('excludes the rules for content in unnamed fields only where notebooks are saved', () => {
    const saved = (end: string, method: string) =>
      valuesOf(
        USERS.map((user, at) =>
          seen(user, `/files/${user}${end}`, [[932100, 941100, 942100][at]!], { name: '', method }),
        ),
      );
    const tags = ['lfi', 'rfi', 'rce', 'injection-php', 'xss', 'sqli', 'fixation'].map(
      (kind) => `attack-${kind}`,
    );
    expect(saved('.ipynb', 'PUT')).to.deep.equal([{ host: 'shop.test', path: '/files/*', tags }]);
    expect([saved('', 'PUT'), saved('.com', 'PUT'), saved('.ipynb', 'POST')]).to.deep.equal([[], [], []]);
  });

  it('uses settings for methods, content types and sizes', () => {
    const rest = {
      method: 'PROPFIND',
      mediaType: 'text/calendar',
      oversize: ['maxBodySize', 262_144],
    } as const;
    const upload = { oversize: ['maxUploadSize', 2 ** 25] } as const;
    const observations = USERS.flatMap((user) => [
      seen(user, '/dav', [911100, 920420], rest),
      seen(user, '/', [], upload),
    ]);
    expect(parse(proposalYaml(propose(observations)))).to.have.deep.property('spec', {
      targetRefs,
      waf: {
        mode: 'block',
        allowedMethods: ['GET', 'HEAD', 'POST', 'OPTIONS', 'PUT', 'PATCH', 'DELETE', 'PROPFIND'],
        additionalContentTypes: ['text/calendar'],
        maxBodySize: '512Ki',
        partialInspection: 'uploads',
      },
    });
  });

  it("proposes nothing for failed requests, scanners, a policy's own rules or a path that it cannot name", () => {
    for (const ofUser of [
      (user: string) => [seen(user, '/.env', [930130], { hasFailed: true })],
      (user: string) => [seen(user, '/edit', [942100]), seen(user, '/', [913100])],
      (user: string) => [seen(user, '/edit', [1000, 200002])],
      (user: string) => [seen(user, '/', [942100], { target: undefined })],
    ])
      expect(valuesOf(USERS.flatMap(ofUser))).to.deep.equal([]);
    expect(valuesOf(USERS.map((user) => seen(user, '/edit', [942100])))).to.have.length(1);
  });

  it('lets no single client add or widen a line', async () => {
    const request = fc.record({
      path: fc.constantFrom(
        '/',
        '/edit',
        '/a/edit',
        '/x/edit',
        '/y/edit',
        '/z/edit',
        '/a/1.py',
        '/a/2.py',
        '/a/3.py',
      ),
      rules: fc.subarray([911100, 920420, 930130, 941100, 942100, 942190]),
      name: fc.constantFrom('text', 'q', ''),
      bytes: fc.constantFrom(2 ** 18, 2 ** 30),
    });
    const ordinary = USERS.flatMap((user) => [
      seen(user, '/edit', [942100], { oversize: ['maxBodySize', 2 ** 18] }),
      seen(user, '/a/edit', [942100]),
    ]);
    await fc.assert(
      fc.property(fc.array(request, { maxLength: 40 }), (requests) => {
        const added = requests.map(({ path, rules, name, bytes }) =>
          seen('lone', path, rules, {
            name,
            method: 'TRACE',
            mediaType: 'a/b',
            oversize: ['maxBodySize', bytes],
          }),
        );
        expect(valuesOf([...added, ...ordinary])).to.have.deep.members(valuesOf(ordinary));
      }),
    );
  });

  it('counts a client once, however many replicas it has reached', () => {
    const merged = mergeTuningData(
      USERS.map(() => ({ firewalls: [FIREWALL], observations: [seen('a', '/edit', [942100])] })),
    );
    const [proposal] = proposePolicies(merged, 3);
    expect(proposal?.changes).to.deep.equal([]);
    expect(proposalYaml(proposal!))
      .to.contain('27 requests')
      .and.contain('# * rule 942100 in text on shop.test/edit: 1 client');
  });

  it('keeps the present settings, and prints no manifest that would replace a larger policy', () => {
    const settings = { paranoiaLevel: 2, exclusions: [{ path: "/o'brien" }] };
    const observations = [seen('a', '/edit', [942100], { oversize: ['maxBodySize', 2 ** 18] })];
    const exclusions = [...settings.exclusions, { ...where, rules: [942100] }];
    const printed = (firewall: Partial<ObservedFirewall>): unknown =>
      parse(
        proposalYaml(propose(observations, { ...FIREWALL, settings, targetRefs: undefined, ...firewall }, 1)),
      );
    expect(printed({})).to.deep.equal({
      spec: { waf: { mode: 'block', paranoiaLevel: 2, exclusions, maxBodySize: '512Ki' } },
    });
    expect(printed({ origin: 'configuration' })).to.deep.equal({
      wafs: { firewall: { mode: 'block', paranoia_level: 2, exclusions, max_body_size_bytes: '512Ki' } },
    });
  });
});
