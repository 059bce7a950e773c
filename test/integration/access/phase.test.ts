import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';
import { Dice } from '../../support/seeded-random.js';

const auth = (http: object) => ({
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http },
});
const onSet = (name: string) => ({
  targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'ListenerSet', name }],
});

describe('generated rules whose policies set phase', function () {
  this.timeout(120_000);

  interface Step {
    readonly kind: 'snippet' | 'password' | 'filter' | 'rewriter' | 'modifier' | 'service';
    readonly name: string;
  }
  interface Owner {
    readonly access: readonly Step[];
    readonly Early: readonly Step[];
    readonly Late: readonly Step[];
  }
  interface Rule {
    /** The ListenerSet, then the route. */
    readonly owners: readonly Owner[];
    readonly listed: readonly Step[];
  }

  const dice = new Dice(Number(process.env['STRESS_SEED'] ?? 1));
  const some = (prefix: string, ...kinds: Step['kind'][]): Step[] =>
    kinds.filter(() => dice.chance(50)).map((kind, index) => ({ kind, name: `${prefix}-${kind}${index}` }));
  const rules = Array.from({ length: 40 }, (): Rule => {
    const owners = ['set', 'route'].map((owner) => ({
      access: some(owner, 'snippet', ...(owner === 'route' ? (['password'] as const) : [])),
      Early: some(`${owner}-early`, 'filter', 'rewriter'),
      Late: [{ kind: 'filter', name: `${owner}-late` } as const, ...some(`${owner}-late`, 'rewriter')],
    }));
    const listed = some('rule', 'service', 'modifier');
    return { owners, listed: dice.chance(50) ? listed : listed.toReversed() };
  });

  /** The table of the manual, from top to bottom. */
  function tableOf({ owners, listed }: Rule): readonly Step[] {
    const end = listed.findLastIndex(({ kind }) => kind === 'service') + 1;
    const [set, route] = owners as [Owner, Owner];
    // A snippet waits for the built-in checks of the route's policies without a snippet.
    const waits = set.Early.length === 0 && !route.access.some(({ kind }) => kind === 'snippet');
    const late = owners.flatMap(({ Late }) => Late);
    return [
      ...(waits ? [...route.access, ...set.access] : [...set.access, ...set.Early, ...route.access]),
      ...route.Early,
      ...listed.slice(0, end),
      ...late.filter(({ kind }) => kind === 'filter'),
      ...late.filter(({ kind }) => kind !== 'filter'),
      ...listed.slice(end),
    ];
  }

  /** Every edit extends X-Trail. A filter or snippet responds with that header if the query names it. */
  function predict(rule: Rule, stop: string, hasPassword: boolean) {
    const [trail, calls] = [['client'], [] as string[]];
    let identity = 'nobody';
    for (const { kind, name } of tableOf(rule)) {
      if (kind === 'password' && !hasPassword) return { result: '401', calls };
      if (name === stop) return { result: `${name}: ${trail.join()}`, calls };
      if (kind === 'service') identity = `call${calls.push(trail.join())}`;
      if (kind === 'filter') trail.push(`${name}(${identity})`);
      if (kind === 'rewriter' || kind === 'modifier') trail.push(name);
    }
    return { result: `backend: ${trail.join()}`, calls };
  }

  const fixture = new AccessFixture();
  let calls: string[] = [];
  const trailOf = (text: unknown): string => String(text).replaceAll(', ', ',');

  before(async () => {
    fixture.service('app', ({ headers }, response) => response.end(`backend: ${String(headers['x-trail'])}`));
    fixture.service('auth', ({ headers }, response) => {
      response.writeHead(200, { 'x-identity': `call${calls.push(trailOf(headers['x-trail']))}` }).end();
    });
    const filters = rules.flatMap(tableOf).filter(({ kind }) => kind === 'filter');
    for (const name of new Set(filters.map((step) => step.name)))
      fixture.filter(
        name,
        `export function onRequest({ url, headers }) {
          if (url.searchParams.get('stop') === '${name}') return new Response('${name}: ' + headers.get('x-trail'));
          headers.set('x-trail', headers.get('x-trail') + ',${name}(' + (headers.get('x-identity') ?? 'nobody') + ')');
        }`,
      );
    const settingsOf = (steps: readonly Step[]): object =>
      Object.assign(
        {},
        ...steps.map(({ kind, name }) => {
          if (kind === 'filter') return { filters: [{ name }] };
          if (kind === 'rewriter') return { requestRewriter: [['header', 'append', 'X-Trail', name]] };
          if (kind === 'password') return { authentication: { basic: BASIC } };
          return {
            nginx: { locationSnippet: `if ($arg_stop = ${name}) { return 200 "${name}: $http_x_trail"; }` },
          };
        }),
      ) as object;
    for (const [index, { owners, listed }] of rules.entries()) {
      const name = `rule${index}`;
      const listedFilters = listed.map(({ kind, name: value }) =>
        kind === 'service'
          ? auth({ allowedHeaders: ['X-Trail'], allowedResponseHeaders: ['X-Identity'] })
          : { type: 'RequestHeaderModifier', requestHeaderModifier: { add: [{ name: 'X-Trail', value }] } },
      );
      fixture.listenerSet(name, undefined, { filters: listedFilters });
      for (const [level, { access, Early, Late }] of owners.entries()) {
        const target = level === 0 ? onSet(name) : {};
        // The order in which policies are created must not matter.
        fixture.traffic(name, { ...target, phase: 'Late', ...settingsOf(Late) });
        if (Early.length > 0) fixture.traffic(name, { ...target, phase: 'Early', ...settingsOf(Early) });
        if (access.length > 0) fixture.traffic(name, { ...target, ...settingsOf(access) });
      }
    }
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  it('run each step once, in the order of the table in the manual', async () => {
    for (const [index, rule] of rules.entries()) {
      const stops = tableOf(rule).filter(({ kind }) => kind === 'filter' || kind === 'snippet');
      for (const stop of ['none', ...stops.map(({ name }) => name)]) {
        const hasPassword = dice.chance(75);
        const headers = {
          'x-trail': 'client',
          'x-identity': 'forged',
          ...(hasPassword && passwordOf('ann')),
        };
        if (!rule.listed.some(({ kind }) => kind === 'service')) headers['x-identity'] = 'nobody';
        calls = [];
        const { status, body } = await fixture.send({
          host: `rule${index}.test`,
          path: `/?stop=${stop}`,
          headers,
        });
        expect(
          { result: status === 200 ? trailOf(body) : String(status), calls },
          `${stop} in ${tableOf(rule)
            .map(({ name }) => name)
            .join(' ')}`,
        ).to.deep.equal(predict(rule, stop, hasPassword));
      }
    }
  });
});

describe('The phase of a policy', function () {
  this.timeout(120_000);

  const AUTH = auth({ allowedHeaders: ['X-Org', 'X-Project-Key'], allowedResponseHeaders: ['X-Tenant-Id'] });
  const FILTERS = {
    strip: `url.pathname = url.pathname.replace('/v2/', '/');`,
    hide: `headers.delete('x-org');`,
    project: `headers.set('x-project-key', url.searchParams.get('id') ?? 'own');`,
    preflight: `if (method === 'OPTIONS') return new Response(null, { status: 204 });`,
    key: `if (!headers.has('x-org')) return new Response('', { status: 418 });`,
    guard: `if (url.pathname.startsWith('/admin')) return new Response('', { status: 418 });`,
  };
  const PHASES = { early: 'Early', late: 'Late', unset: undefined };
  const fixture = new AccessFixture();
  let calls = 0;

  /** The outcomes with Early, with Late, and without a phase. */
  async function outcomes(name: string, path: string, request: object = {}): Promise<string[]> {
    const results = [];
    for (const suffix of Object.keys(PHASES)) {
      calls = 0;
      const { status, body } = await fixture.send({ host: `${name}-${suffix}.test`, path, ...request });
      results.push(`${status === 200 ? body : status}, ${calls} calls`);
    }
    return results;
  }

  before(async () => {
    fixture.service('app', ({ url, headers }, response) =>
      response.end(`${url} ${String(headers['x-tenant-id'])}`),
    );
    fixture.service('auth', ({ url, headers }, response) => {
      calls++;
      const isDenied = url === '/admin' || headers['x-project-key'] === 'secret';
      response.writeHead(isDenied ? 403 : 200, { 'x-tenant-id': headers['x-org'] ?? 'personal' }).end();
    });
    for (const [name, body] of Object.entries(FILTERS))
      fixture.filter(name, `export function onRequest({ method, url, headers }) { ${body} }`);
    for (const [suffix, phase] of Object.entries(PHASES)) {
      for (const name of ['strip', 'hide', 'project']) {
        fixture.route(`${name}-${suffix}`, [{ filters: [AUTH] }]);
        fixture.traffic(`${name}-${suffix}`, { phase, filters: [{ name }] });
      }
      const [preflight, guarded, snippet, answered] = ['preflight', 'guarded', 'snippet', 'answered'].map(
        (name) => `${name}-${suffix}`,
      ) as [string, string, string, string];
      fixture.listenerSet(preflight);
      fixture.traffic(preflight, { ...onSet(preflight), phase, filters: [{ name: 'preflight' }] });
      fixture.traffic(preflight, {
        denyHeaders: [{ name: 'X-Bot', patterns: ['.+'] }],
        authentication: { basic: BASIC },
      });
      fixture.listenerSet(guarded);
      fixture.traffic(guarded, {
        ...onSet(guarded),
        filters: [{ name: 'guard' }],
        requestRewriter: [['path', 'replace', '/admin', '/v1/admin']],
      });
      fixture.traffic(guarded, { phase, requestRewriter: [['path', 'set', '/public']] });
      fixture.route(snippet, [{ filters: [AUTH] }]);
      fixture.traffic(snippet, { phase, nginx: { locationSnippet: 'proxy_set_header X-Org "";' } });
      fixture.route(`escaped-${suffix}`, [{}, { name: 'admin', matches: [{ path: { value: '/admin' } }] }]);
      fixture.traffic(`escaped-${suffix}`, {
        phase,
        requestRewriter: [['path', 'replace', '/admin', '/v1/admin']],
      });
      fixture.traffic(`escaped-${suffix}/admin`, { phase, filters: [{ name: 'guard' }] });
      fixture.listenerSet(`forged-${suffix}`);
      fixture.traffic(`forged-${suffix}`, {
        ...onSet(`forged-${suffix}`),
        nginx: { locationSnippet: 'return 200 $http_x_user;' },
      });
      fixture.traffic(`forged-${suffix}`, {
        phase,
        authentication: { basic: { ...BASIC, userHeader: 'X-User' } },
        requestRewriter: [['param', 'delete', 'utm']],
      });
      fixture.route(answered);
      fixture.traffic(answered, {
        phase,
        filters: [{ name: 'guard' }],
        answer: { status: 200, body: 'page' },
      });
    }
    fixture.listenerSet('moved', undefined, { matches: [{ path: { value: '/old' } }] });
    fixture.object(
      k8s.httpRoute('shop/new', { kind: 'ListenerSet', name: 'moved' }, [
        { filters: [AUTH], backendRefs: [{ name: 'app', port: 80 }] },
      ]),
    );
    fixture.traffic('moved', {
      ...onSet('moved'),
      phase: 'Early',
      filters: [{ name: 'key' }],
      requestRewriter: [
        ['path', 'replace', '/a', '/v1/a'],
        ['header', 'delete', 'X-Org'],
      ],
    });
    fixture.traffic('moved', { nginx: { locationSnippet: 'rewrite ^/old(.*) /new$1 last;' } });
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  it('restores the key for an Early filter, and does not repeat its path rewrite, after a snippet reroutes the request', async () => {
    const request = { host: 'moved.test', path: '/old/a' };
    expect((await fixture.send({ ...request, headers: { 'x-org': 'acme' } })).body).to.equal(
      '/new/v1/a personal',
    );
    expect((await fixture.send(request)).status).to.equal(418);
  });

  it("makes ExternalAuth check the rewritten path (Early) or the client's path (Late), and is required for that choice", async () => {
    expect(await outcomes('strip', '/v2/admin')).to.deep.equal([
      '403, 1 calls',
      '/admin personal, 1 calls',
      '500, 0 calls',
    ]);
  });

  it('hides a header that the policy removes from ExternalAuth, unless it is Late', async () => {
    const request = { headers: { 'x-org': 'acme' } };
    expect(await outcomes('hide', '/', request)).to.deep.equal([
      '/ personal, 1 calls',
      '/ acme, 1 calls',
      '500, 0 calls',
    ]);
    expect(await outcomes('snippet', '/', request)).to.deep.equal([
      '/ personal, 1 calls',
      '/ acme, 1 calls',
      '500, 0 calls',
    ]);
  });

  it('lets ExternalAuth check a header that an Early filter sets, even if its name looks like a credential', async () => {
    const [early] = await outcomes('project', '/?id=secret', { headers: { 'x-project-key': 'own' } });
    expect(early).to.equal('403, 1 calls');
  });

  it("lets a ListenerSet's filter respond before the route's login only if it is Early", async () => {
    expect(await outcomes('preflight', '/', { method: 'OPTIONS' })).to.deep.equal([
      '204, 0 calls',
      '401, 0 calls',
      '500, 0 calls',
    ]);
  });

  it("does not let a route's rewrite evade a more trusted filter that has no phase", async () => {
    expect(await outcomes('guarded', '/admin')).to.deep.equal([
      '500, 0 calls',
      '418, 0 calls',
      '418, 0 calls',
    ]);
  });

  it("does not let an escaped path bypass another rule's filter through a rewrite", async () => {
    expect(await outcomes('escaped', '/admin%2Fx')).to.deep.equal([
      '400, 0 calls',
      '418, 0 calls',
      '418, 0 calls',
    ]);
  });

  it("on a route does not let a ListenerSet's snippet see a forged identity header before the route's login", async () => {
    const headers = { ...passwordOf('ann'), 'x-user': 'root' };
    expect(await outcomes('forged', '/', { headers })).to.deep.equal(Array(3).fill('ann, 0 calls'));
  });

  it('does not let a direct response skip a filter', async () => {
    expect(await outcomes('answered', '/admin')).to.deep.equal(Array(3).fill('418, 0 calls'));
    expect(await outcomes('answered', '/')).to.deep.equal(Array(3).fill('page, 0 calls'));
  });
});
