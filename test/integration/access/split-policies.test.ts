import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';
import { merged } from '../../support/merged.js';
import { Dice } from '../../support/seeded-random.js';

const LOGIN = { authentication: { basic: { ...BASIC, userHeader: 'X-User' } } };
const OFFICE = { ipACL: { allow: ['192.0.2.0/24'] } };
const SNIPPET = { nginx: { locationSnippet: 'set $unused 1;' } };
const limitBy = (key: string) => ({ rateLimits: [{ limit: 2, window: '24h', keys: [key] }] });
const WRONG = { authorization: `Basic ${btoa('ann:wrong')}` };

const OTHERS = {
  limit: limitBy('client_ip'),
  'snippet-limit': { ...SNIPPET, ...limitBy('client_ip') },
  'user-limit': limitBy('header:X-User'),
  list: OFFICE,
};

const CLIENT_LOGIN = { authentication: { basic: { ...BASIC, userHeader: 'X-Client-Id' } } };
const deny = (name: string, pattern: string) => ({ name, patterns: [pattern] });
const BAN = { denyHeaders: [deny('X-Client-Id', 'bob'), deny('X-Bot', '.+')] };
const BANS = {
  'one-policy': [{ ...BAN, ...CLIENT_LOGIN }],
  'older-list': [BAN, CLIENT_LOGIN],
  'newer-list': [CLIENT_LOGIN, BAN],
  'login-with-snippet': [BAN, { ...CLIENT_LOGIN, ...SNIPPET }],
};
const onSet = (name: string) => ({
  targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'ListenerSet', name }],
});

describe('a login and another access control in two policies', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();

  async function statusesOf(name: string, ...requests: Record<string, string>[]): Promise<number[]> {
    const statuses = [];
    for (const headers of requests)
      statuses.push((await fixture.send({ host: `${name}.test`, path: '/', headers })).status);
    return statuses;
  }

  before(async () => {
    fixture.service('app', (_request, response) => response.end());
    for (const [name, other] of Object.entries(OTHERS))
      for (const [order, policies] of Object.entries({ first: [LOGIN, other], last: [other, LOGIN] })) {
        fixture.route(`${name}-${order}`);
        for (const policy of policies) fixture.traffic(`${name}-${order}`, policy);
      }
    fixture.listenerSet('banned');
    fixture.traffic('banned', {
      targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'ListenerSet', name: 'banned' }],
      ...SNIPPET,
    });
    fixture.traffic('banned', { ...LOGIN, denyHeaders: [{ name: 'X-Bot', patterns: ['.+'] }] });
    fixture.traffic('banned', { nginx: { locationSnippet: 'if ($http_x_user = bob) { return 403; }' } });
    fixture.listenerSet('above');
    fixture.traffic('above', {
      targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'ListenerSet', name: 'above' }],
      ...OTHERS['snippet-limit'],
    });
    fixture.traffic('above', LOGIN);
    for (const [name, policies] of Object.entries(BANS)) {
      fixture.route(name);
      for (const policy of policies) fixture.traffic(name, policy);
    }
    for (const [name, other] of Object.entries({
      hidden: {},
      'hidden-by-list': { denyHeaders: [deny('X-A', 'a')] },
    })) {
      fixture.listenerSet(name);
      fixture.traffic(name, { ...onSet(name), ...SNIPPET, denyHeaders: [deny('X-User', 'evil')] });
      fixture.traffic(name, { ...LOGIN, ...other });
    }
    fixture.listenerSet('unseen');
    fixture.traffic('unseen', {
      ...onSet('unseen'),
      nginx: { locationSnippet: 'if ($http_x_user = bob) { return 403; }' },
    });
    fixture.traffic('unseen', { denyHeaders: [deny('X-Bot', '.+')] });
    fixture.traffic('unseen', LOGIN);
    await fixture.start(1);
  });

  after(() => fixture.stop());

  it("the limit of a ListenerSet's policy with a snippet counts the wrong passwords of a route's login", async () => {
    expect(await statusesOf('above', WRONG, WRONG, WRONG)).to.deep.equal([401, 401, 429]);
  });

  it('a snippet sees the verified user, although an earlier snippet of its namespace preceded the login', async () => {
    const forged = { ...passwordOf('bob'), 'x-user': 'ann' };
    expect(await statusesOf('banned', passwordOf('ann'), forged)).to.deep.equal([200, 403]);
  });

  for (const name of Object.keys(BANS))
    it(`a header list bans a verified user, and its other entries precede the login: ${name}`, async () => {
      const forged = { ...passwordOf('bob'), 'x-client-id': 'ann' };
      expect(await statusesOf(name, passwordOf('ann'), forged, { 'x-bot': '1' })).to.deep.equal([
        200, 403, 403,
      ]);
    });

  for (const name of ['hidden', 'hidden-by-list'])
    it(`a route's login cannot hide a header from the list of a ListenerSet's policy with a snippet: ${name}`, async () => {
      const ann = passwordOf('ann');
      expect(await statusesOf(name, ann, { ...ann, 'x-user': 'evil' })).to.deep.equal([200, 403]);
    });

  it("a rule fails closed if a route's header list keeps a ListenerSet's snippet from seeing the user", async () => {
    expect(await statusesOf('unseen', passwordOf('bob'))).to.deep.equal([500]);
  });

  for (const order of ['first', 'last'])
    describe(`with the login's policy created ${order}`, () => {
      for (const name of ['limit', 'snippet-limit'])
        it(`the limit counts wrong passwords: ${name}`, async () => {
          expect(await statusesOf(`${name}-${order}`, WRONG, WRONG, WRONG)).to.deep.equal([401, 401, 429]);
        });

      it('a denied address cannot tell a wrong password from the right one', async () => {
        expect(await statusesOf(`list-${order}`, WRONG, passwordOf('ann'))).to.deep.equal([403, 403]);
      });

      it('a limit by identity counts only verified users', async () => {
        const [forged, ann] = [{ ...WRONG, 'x-user': 'ann' }, passwordOf('ann')];
        expect(
          await statusesOf(`user-limit-${order}`, forged, forged, ann, ann, ann, passwordOf('bob')),
        ).to.deep.equal([401, 401, 200, 200, 429, 200]);
      });
    });
});

describe('generated settings that are split among policies in several ways', function () {
  this.timeout(120_000);

  const ref = (name: string) => ({ backendRef: { name, port: 80 } });
  const PARTS: Readonly<Record<string, object>> = {
    list: { ipACL: { deny: ['192.0.2.0/24'], default: 'allow' } },
    limit: limitBy('header:X-Client'),
    bots: { denyHeaders: [{ name: 'X-Bot', patterns: ['.+'] }] },
    banned: { denyHeaders: [{ name: 'X-User', patterns: ['bob'] }] },
    body: { requestBody: { maxSize: '1Ki' } },
    password: LOGIN,
    service: { authentication: { service: ref('login') } },
    filter: { filters: [{ name: 'admin' }] },
    rewriter: { requestRewriter: [['path', 'replace', '/v2/', '/']] },
  };
  /** A snippet precedes the controls of its own policy, so it keeps a policy to itself. */
  const SNIPPETS = [
    'if ($uri = /page) { return 200 page; }',
    'if ($http_x_crawler) { return 403; }',
    'if ($http_x_user = bob) { return 403; }',
  ].map((locationSnippet) => ({ nginx: { locationSnippet } }));
  const AUTH = { type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', ...ref('external'), http: {} } };
  const ANN = passwordOf('ann');
  const PROBES = [
    { path: '/a', headers: ANN },
    { path: '/v2/admin', headers: ANN },
    { path: '/a', headers: { ...passwordOf('bob'), 'x-user': 'ann' } },
    { path: '/page', headers: {} },
    { path: '/a', headers: { ...ANN, 'x-bot': '1' } },
    { path: '/a', headers: { ...ANN, 'x-crawler': '1' } },
    { path: '/a', headers: { ...ANN, 'x-forwarded-for': '192.0.2.1' } },
    { path: '/a', headers: ANN, method: 'POST', body: 'a'.repeat(2048) },
    ...[1, 2, 3].map(() => ({ path: '/a', headers: { ...WRONG, 'x-client': 'guesser' } })),
  ];
  const VARIANTS = ['joined', 'split-a', 'split-b', 'split-c'];

  const dice = new Dice(Number(process.env['STRESS_SEED'] ?? 1));
  const rules = Array.from({ length: 25 }, () => ({
    filters: dice.chance(30) ? [AUTH] : [],
    owners: ['ListenerSet', 'HTTPRoute'].map((kind) => {
      const other = dice.pick('bots', 'banned');
      return {
        kind,
        phase: dice.pick('Early', 'Late'),
        parts: Object.entries(PARTS).flatMap(([name, part]) =>
          name !== other && dice.chance(45) ? part : [],
        ),
        snippets: dice.chance(60) ? [SNIPPETS[dice.roll(SNIPPETS.length)]!] : [],
      };
    }),
  }));
  const fixture = new AccessFixture();
  let reached: string[] = [];

  /** Each policy gets a random name and age. */
  function attach(name: string, kind: string, specs: readonly object[]): void {
    for (const [position, spec] of specs.entries()) {
      const policy = k8s.manifest(
        'TricksterTrafficPolicy',
        `shop/p${dice.roll(100)}-${position}-${kind.toLowerCase()}-${name}`,
        { targetRefs: [{ group: 'gateway.networking.k8s.io', kind, name }], ...spec },
      );
      const creationTimestamp = `2026-01-0${1 + dice.roll(3)}T00:00:00Z`;
      fixture.object({ ...policy, metadata: { ...policy.metadata, creationTimestamp } });
    }
  }

  before(async () => {
    for (const name of ['app', 'login', 'external'])
      fixture.service(name, ({ url, headers }, response) => {
        reached.push([name, url, headers['x-user']].join(' '));
        response.end();
      });
    fixture.filter(
      'admin',
      `export function onRequest({ url }) { if (url.pathname === '/admin') return new Response('', { status: 403 }); }`,
    );
    for (const [index, { filters, owners }] of rules.entries())
      for (const variant of VARIANTS) {
        const name = `${variant}-${index}`;
        fixture.listenerSet(name, undefined, { filters });
        for (const { kind, phase, parts, snippets } of owners) {
          // A more trusted snippet waits for a built-in login only without a service, so those two stay together.
          const isAwaited = (part: object): boolean =>
            kind === 'HTTPRoute' && owners[0]?.snippets.length !== 0 && 'authentication' in part;
          const groups = Map.groupBy(parts, (part) =>
            variant === 'joined' || isAwaited(part) ? 0 : dice.roll(9),
          );
          const specs = [...groups.values()].map((group) =>
            group.reduce((all, one) => merged(all, one) as object),
          );
          attach(
            name,
            kind,
            [...specs, ...snippets].map((spec) => ({ phase, ...spec })),
          );
        }
      }
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  async function outcomesOf(name: string): Promise<string[]> {
    const outcomes = [];
    for (const [index, probe] of PROBES.entries()) {
      reached = [];
      const headers = { 'x-client': String(index), ...probe.headers };
      const { status } = await fixture.send({ ...probe, host: `${name}.test`, headers });
      outcomes.push([status, ...reached].join(', '));
    }
    return outcomes;
  }

  it('splitting, renaming or recreating a policy never changes which requests reach a login or a backend', async () => {
    const statuses = new Set<string>();
    for (const [index, rule] of rules.entries()) {
      const expected = await outcomesOf(`joined-${index}`);
      for (const outcome of expected) statuses.add(outcome.slice(0, 3));
      for (const variant of VARIANTS.slice(1))
        expect(await outcomesOf(`${variant}-${index}`), JSON.stringify(rule)).to.deep.equal(expected);
    }
    expect([...statuses]).to.include.members(['200', '401', '403', '413', '429']);
  });
});
