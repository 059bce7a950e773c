import { expect } from 'chai';
import * as fc from 'fast-check';
import { stringify } from 'yaml';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';

const PASS = 'proxy_pass http://upstream_balancer;';
const SKIP = 'proxy_no_cache $cookie_jsessionid; proxy_cache_bypass $cookie_jsessionid;';

/** Ways to keep users apart, or directives that the gateway cannot apply. `/account` is personal, and `/` is not. */
const SNIPPETS: Readonly<
  Record<string, { readonly location?: string; readonly server?: string; readonly event?: RegExp }>
> = {
  key: { location: 'proxy_cache_key $host$request_uri$cookie_jsessionid;' },
  header: {
    location:
      'proxy_cache_key $uri$cookie_jsessionid; proxy_set_header X-Session $cookie_jsessionid; proxy_set_header Cookie "";',
  },
  host: { location: 'proxy_set_header Host $cookie_jsessionid; proxy_set_header Cookie "";' },
  'host-variable': { location: 'set $best_http_host $cookie_jsessionid; proxy_set_header Cookie "";' },
  query: { location: 'if ($uri = /account) { set $args user=$cookie_jsessionid; }' },
  bypass: { location: SKIP },
  'bypass-alone': { location: 'proxy_cache_bypass $cookie_jsessionid;' },
  inherited: { server: SKIP },
  off: { server: `location /account { proxy_cache off; ${PASS} }` },
  constant: { server: `location /account { proxy_no_cache 1; ${PASS} }` },
  'unknown-variable': {
    location: 'proxy_no_cache $geoip_city;',
    event: /not available, so nothing is cached/,
  },
  lua: {
    location: 'set_by_lua_block $skip { return 1 } proxy_no_cache $skip;',
    event: /so nothing is cached/,
  },
  'in-if': {
    location: 'if ($cookie_jsessionid) { proxy_no_cache 1; }',
    event: /inside "if", so nothing is cached/,
  },
  nested: {
    server: `location /account { proxy_cache_purge $arg_a; ${PASS} }`,
    event: /so nothing is cached/,
  },
  stale: {
    server: `location /a { proxy_cache_use_stale error; ${PASS} }`,
    event: /same proxy_cache_use_stale.*nothing is cached/,
  },
};

describe('the cache directives of snippets', function () {
  this.timeout(120_000);
  const fixture = new IngressFixture();
  const service = fixture.service('app', ({ url = '', headers }, response) => {
    const user = /ann|bob/.exec(
      `${url} ${headers.host ?? ''} ${headers.cookie ?? ''} ${String(headers['x-session'])}`,
    )?.[0];
    response.setHeader('last-modified', new Date(0).toUTCString());
    response.end(url.startsWith('/account') ? `account of ${user ?? 'nobody'}` : 'home');
  });
  const cases = Object.entries(SNIPPETS).map(([name, { location = '', server = '', event }]) => {
    const annotations = {
      'server-snippet': `proxy_cache pages; proxy_cache_valid 10m; ${server}`,
      'configuration-snippet': location,
    };
    return { event, ingress: fixture.ingress(name, stringify(annotations), { service }) };
  });

  before(() => fixture.start());
  after(() => fixture.stop());

  it('give no client a response that it would not get without the cache, also after migrate', async () => {
    const visit = fc.record({
      user: fc.constantFrom('ann', 'bob', undefined),
      path: fc.constantFrom('/', '/account', '/account'),
    });
    let run = 0;
    for (const { ingress, event } of cases) {
      let hits = 0;
      await fc.assert(
        fc.property(fc.array(visit, { minLength: 6, maxLength: 8 }), async (visits) => {
          const query = `?run=${run++}`;
          const check = async ({ user, path }: (typeof visits)[number]): Promise<void> => {
            const headers = user === undefined ? {} : { cookie: `JSESSIONID=${user}` };
            const response = await ingress.sendRequest(path + query, { headers });
            expect(response.body, ingress.name).to.equal(
              path === '/' ? 'home' : `account of ${user ?? 'nobody'}`,
            );
            if (String(response.headers['cache-status']).includes('hit')) hits++;
          };
          const anonymous = { user: undefined, path: '/' } as const;
          for (const one of [...visits, anonymous, anonymous]) await check(one);
        }),
        { numRuns: 3, endOnFailure: true },
      );
      expect(hits > 0, `${ingress.name} caches`).to.equal(event === undefined);
    }
  });

  it('report each directive that turns caching off, and no other', () => {
    for (const { ingress, event } of cases)
      expect(ingress.problems().join(), ingress.name).to.match(event ?? /^$/);
  });
});
