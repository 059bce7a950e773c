import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';

const at = (value: string, type = 'PathPrefix') => ({ matches: [{ path: { type, value } }] });
const to = (...names: string[]) => ({ backendRefs: names.map((name) => ({ name, port: 80 })) });
const uses = (name: string) => ({
  type: 'ExtensionRef',
  extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name },
});
const setting = (name: string, value: string) => ({
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { set: [{ name, value }] },
});
const STRIP = {
  type: 'URLRewrite',
  urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } },
};
const AUTH = {
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    backendRef: { name: 'auth', port: 80 },
    http: { allowedResponseHeaders: ['X-Key'] },
  },
};

/** Each is similar to `/api/x` in another way. */
const PATHS = ['/API/x', '/api%2Fx', '/api/main.js'];

describe('the guards of a rule with a similar path', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  /** `/api` goes to the Service `api`, and everything else to `app`. */
  const site = (name: string, first: object, policy?: object, others: object = {}): void => {
    fixture.route(name, [
      { name: 'api', ...at('/api'), ...to('api'), ...first },
      { name: 'scripts', ...at('/.*\\.js', 'RegularExpression'), ...others },
      others,
    ]);
    if (policy) fixture.traffic(`${name}/api`, policy);
  };
  const filter = (name: string, body: string): object => {
    fixture.filter(name, `export function onRequest(request) { const { headers, url } = request; ${body} }`);
    return uses(name);
  };
  const snippet = (locationSnippet: string, server?: string) => ({
    nginx: { locationSnippet, ...(server !== undefined && { serverSnippets: [{ snippet: server }] }) },
  });

  for (const name of ['api', 'next', 'app'])
    fixture.service(name, ({ url, headers }, response) =>
      response.end(`${name} ${url} ${String(headers['x-key'] ?? headers['x_key'] ?? headers.cookie ?? '-')}`),
    );
  fixture.service('auth', ({ headers }, response) =>
    response.writeHead(headers.authorization ? 200 : 401, { 'x-key': 'secret' }).end(),
  );

  const setKey = filter('key', `headers.set('x-key', 'secret'); url.pathname = '/index.html';`);
  const SETTERS = {
    filter: [{ filters: [setKey] }],
    input: [{}, snippet('more_set_input_headers "X-Key: secret";')],
    proxy: [{}, snippet('proxy_set_header X-Key secret;')],
    login: [{}, { authentication: { basic: { ...BASIC, userHeader: 'X-Key' } } }],
    service: [{ filters: [AUTH] }],
    rewriter: [
      {},
      { ipACL: { allow: ['127.0.0.0/8'] }, requestRewriter: [['header', 'set', 'X-Key', 'secret']] },
    ],
    modifier: [{ filters: [setting('X-Key', 'secret')] }, { ipACL: { allow: ['127.0.0.0/8'] } }],
  } as const;
  for (const [name, [rule, policy]] of Object.entries(SETTERS)) site(name, rule, policy);
  site(
    'removed',
    {
      filters: [
        AUTH,
        { type: 'RequestHeaderModifier', requestHeaderModifier: { remove: ['Authorization', 'X-Key'] } },
      ],
    },
    undefined,
    { filters: [setting('X-Key', 'own')] },
  );
  site('cookies', {
    filters: [
      filter(
        'cookies',
        `headers.set('cookie', headers.get('cookie').replace(/; (_ga|role)=\\w+/g, '') + '; role=guest');`,
      ),
    ],
  });
  site('added', ...SETTERS.modifier, {
    filters: [
      { type: 'RequestHeaderModifier', requestHeaderModifier: { add: [{ name: 'X-Key', value: 'own' }] } },
    ],
  });
  site('twice', { filters: [AUTH] }, undefined, { filters: [AUTH] });
  site('own', { filters: [setKey] }, undefined, { filters: [setting('X-Key', 'own')] });
  site(
    'shared',
    {},
    {
      ...SETTERS.login[1],
      targetRefs: ['api', 'scripts'].map((sectionName) => ({
        kind: 'HTTPRoute',
        name: 'shared',
        sectionName,
      })),
    },
  );

  fixture.filter('label', `export function onResponse({ headers }) { headers.set('x-label', 'api'); }`);
  site('label', { filters: [STRIP, uses('label')] });
  fixture.filter(
    'both',
    `export function onRequest() {} export function onResponse({ headers }) { headers.set('x-label', 'api'); }`,
  );
  site('both', { filters: [uses('both')] });
  site('split', { filters: [filter('split', `request.backend = 'next';`)], ...to('api', 'next') });
  site('fallback', {}, snippet('rewrite ^ /index.html break; add_header X-Label api;'));
  site('rerouted', {}, snippet('rewrite ^ /index.html last;'));
  site('server', {}, snippet('set $a 1;', 'rewrite ^ /index.html;'));

  const staffOnly = filter(
    'staff',
    `if (headers.get('x-role') !== 'staff') return new Response('', { status: 403 });`,
  );
  const role = filter('role', `headers.set('x-role', url.search === '?staff' ? 'staff' : 'guest');`);
  const unless = (refusal: string) => `if ($args != staff) { ${refusal} }`;
  const REFUSERS = {
    chain: [403, { filters: [role, staffOnly] }],
    returning: [403, {}, snippet(unless('return 403;'))],
    redirecting: [302, {}, snippet(unless('return 302 /login;'))],
    variable: [403, {}, snippet('if ($args = banned) { set $blocked 1; } if ($blocked) { return 403; }')],
    https: [301, {}, snippet(unless('return 301 https://$host$request_uri;'))],
    challenge: [
      302,
      {
        filters: [
          filter(
            'challenge',
            `if (!url.search) return new Response('', { status: 302, headers: { location: url.pathname, 'set-cookie': 'a=1' } });`,
          ),
        ],
      },
    ],
  } as const;
  for (const [name, [, rule, policy]] of Object.entries(REFUSERS)) site(name, rule, policy);
  fixture.traffic('variable', snippet('set $blocked 1; if ($args = staff) { set $blocked 0; }'));
  site('denied', {}, snippet('rewrite ^ /index.html last; deny all;'));
  site('cleanup', {}, snippet('if ($args) { return 301 $uri; } return 403;'));
  site(
    'subrequest',
    {},
    snippet('auth_request /check;', 'location = /check { proxy_pass http://auth.shop.svc; }'),
  );
  site('tracking', {}, snippet('if ($request_uri ~ "fbclid=") { return 301 $uri; } deny all;'));
  site(
    'port',
    {},
    snippet('if ($http_host != port.test) { return 301 $scheme://port.test$request_uri; } deny all;'),
  );
  site('header', {}, snippet('if ($http_x_again) { rewrite ^ $request_uri? redirect; } deny all;'));
  site('prompt', {}, snippet('if ($cookie_session = "") { return 302 $uri?login; }'));
  site('script', {
    filters: [filter('script', `url.search = '?login'; return Response.redirect(url.href, 302);`)],
  });
  site('checked', {}, snippet('rewrite ^(.+js)$ $1 redirect; deny all;'));
  site('unless', {}, snippet('if ($args = staff) { break; } return 302 /login;'));
  site('secure', {}, snippet('return 301 https://$host$request_uri;'));
  const MOVES = {
    slash: 'return 301 /docs/;',
    append: 'return 301 $uri/;',
    everything: 'rewrite ^(.*)$ $1/ permanent;',
    optional: 'rewrite ^/docs/?$ /docs/ permanent;',
  };
  for (const [name, text] of Object.entries(MOVES)) site(name, at('/docs', 'Exact'), snippet(text));
  site('slashfilter', {
    ...at('/docs', 'Exact'),
    filters: [filter('slash', `return new Response('', { status: 301, headers: { location: '/docs/' } });`)],
  });
  const EXACT = at('/docs', 'Exact');
  const exactFilter = (name: string, body: string): void => {
    site(name, { ...EXACT, filters: [filter(name, body)] });
  };
  exactFilter('slashquery', `url.pathname = '/docs/'; return Response.redirect(url.href, 301);`);
  site('again', EXACT, snippet('if ($http_x_again) { return 301 $scheme://$host$request_uri; } deny all;'));
  site('ask', EXACT, snippet('if ($cookie_session = "") { return 302 $uri?login=1; }'));
  exactFilter(
    'againfilter',
    `return headers.has('x-again') ? Response.redirect(url.href, 301) : new Response('', { status: 403 });`,
  );
  exactFilter('askfilter', `return Response.redirect(url.origin + url.pathname + '?login=1', 302);`);
  exactFilter('askfixed', `return Response.redirect(url.origin + '/docs/?login=1', 302);`);
  exactFilter('slashonly', `if (url.pathname === '/docs/') return Response.redirect(url.href, 302);`);
  exactFilter(
    'deleting',
    `headers.delete('x-key'); url.pathname = '/docs/'; return Response.redirect(url.href, 301);`,
  );
  const ifGet = (statements: string) => `if ($request_method = GET) { ${statements} }`;
  const LOGIN = 'if ($cookie_session = "") { return 302 /login; }';
  const TO_SLASH = {
    fixed: ifGet('return 301 /docs/$is_args$args;'),
    absolute: ifGet('return 302 $scheme://$http_host/docs/$is_args$args;'),
    named: 'rewrite ^(?<page>/docs)/?$ $page/ permanent;',
    rewritten: ifGet('rewrite ^ /docs/ permanent;'),
  };
  Object.entries(TO_SLASH).forEach(([name, text]) => {
    site(name, EXACT, snippet(`${text} more_clear_input_headers X-Key;`));
  });
  site('thendeny', EXACT, snippet(`${ifGet('add_header X-A a; return 301 /docs/;')} deny all;`));
  site('thenlogin', EXACT, snippet(`${TO_SLASH.fixed} ${LOGIN}`));
  site('always', {}, snippet('return 302 /$cookie_lang;'));
  site('alwaysrewrite', {}, snippet('rewrite ^ /$cookie_lang redirect;'));
  site('copied', {}, snippet('set $lang $cookie_lang; rewrite ^ /$lang redirect;'));
  site('chosen', {}, snippet('if ($cookie_session = "") { return 302 /$cookie_lang; }'));
  site(
    'renewed',
    {},
    snippet(
      'auth_request /check; auth_request_set $renewed $upstream_http_x_key; add_header Set-Cookie "session=$renewed";',
      'location = /check { proxy_pass http://auth.shop.svc; }',
    ),
  );
  const DENIED = { ipACL: { allow: ['192.0.2.0/24'] } };
  const LOCATION = 'location /api { proxy_pass http://api.shop.svc; }';
  site('moved', {}, { ...DENIED, ...snippet('return 301 /new;') });
  site('located', {}, { ...DENIED, ...snippet('return 301 /new;', LOCATION) });
  site(
    'closed',
    {},
    snippet('return 301 /new;', 'location ~* ^/api { deny all; proxy_pass http://api.shop.svc; }'),
  );
  site('lower', at('/Docs'), snippet('return 301 /docs/;'));

  site('limited', {}, { rateLimits: [{ limit: 1, window: '24h' }], requestBody: { maxSize: '1Ki' } });
  site(
    'personal',
    {},
    { ...SETTERS.login[1], rateLimits: [{ keys: ['header:X-Key'], limit: 1, window: '24h' }] },
  );
  site('detected', { filters: [STRIP] }, { ipACL: { mode: 'detect', allow: ['192.0.2.0/24'] } });

  before(() => fixture.start(1, { defaults: { filters: true } }));
  after(() => fixture.stop());

  const send = (name: string, path: string, headers: Record<string, string> = {}) =>
    fixture.send({ host: `${name}.test`, path, headers });
  const statusesOf = async (name: string, paths: readonly string[], headers?: Record<string, string>) => {
    const statuses = [];
    for (const path of paths) statuses.push((await send(name, path, headers)).status);
    return statuses;
  };

  for (const name of Object.keys(SETTERS))
    it(`${name}: give the other backend neither their header nor a forged one`, async () => {
      expect((await send(name, '/api/x', passwordOf('ann'))).body).to.match(/^api \S+ (secret|ann)$/);
      for (const path of PATHS)
        for (const forged of [{}, { 'x-key': 'forged' }, { x_key: 'forged' }])
          expect((await send(name, path, { ...passwordOf('ann'), ...forged })).body).to.equal(
            `app ${path} -`,
          );
      expect((await send(name, '/other', { 'x-key': 'kept' })).body).to.equal('app /other kept');
    });

  it("leave a header that the request's own rule or login sets", async () => {
    for (const path of PATHS) expect((await send('own', path)).body).to.equal(`app ${path} own`);
    for (const path of PATHS)
      expect((await send('twice', path, passwordOf('ann'))).body).to.equal(`app ${path} secret`);
    expect((await send('shared', '/api/main.js', passwordOf('ann'))).body).to.equal('app /api/main.js ann');
  });

  it("leave the value that the request's own rule adds, but not the client's", async () => {
    for (const path of PATHS) {
      for (const headers of [{}, { x_key: 'forged' }, { 'x-key': 'forged' }])
        expect((await send('added', path, headers)).body).to.equal(`app ${path} own`);
    }
  });

  for (const name of ['label', 'both', 'split', 'fallback', 'rerouted', 'server'])
    it(`${name}: change neither the path, the backend nor the response`, async () => {
      const own = await send(name, '/api/x');
      expect([own.body, own.headers['x-label']]).not.to.deep.equal(['api /api/x -', undefined]);
      for (const path of PATHS) {
        const { body, headers } = await send(name, path);
        expect([body, headers['x-label']]).to.deep.equal([`app ${path} -`, undefined]);
      }
    });

  for (const [name, [status]] of Object.entries(REFUSERS))
    it(`${name}: refuse the requests that they refuse on their own path`, async () => {
      for (const path of ['/api/x', ...PATHS])
        expect(await statusesOf(name, [path, `${path}?staff`], { 'x-role': 'staff' }), path).to.deep.equal([
          status,
          200,
        ]);
    });

  for (const name of ['login', 'service', 'subrequest'])
    it(`${name}: require credentials`, async () => {
      expect(await statusesOf(name, PATHS)).to.deep.equal([401, 401, 401]);
      expect(await statusesOf(name, PATHS, passwordOf('ann'))).to.deep.equal([200, 200, 200]);
    });

  it('apply an address list that follows a rewrite', async () => {
    expect(await statusesOf('denied', PATHS)).to.deep.equal([403, 403, 403]);
  });

  it('remove the headers of a modifier only after the logins have read them', async () => {
    for (const path of PATHS)
      expect((await send('removed', path, passwordOf('ann'))).body).to.equal(`app ${path} own`);
  });

  it('remove only the cookies that they change', async () => {
    const cookie = 'session=a; _ga=1; role=admin';
    expect((await send('cookies', '/api/x', { cookie })).body).to.equal('api /api/x session=a; role=guest');
    for (const path of PATHS)
      expect((await send('cookies', path, { cookie })).body).to.equal(`app ${path} session=a`);
  });

  for (const [name, query, status] of [
    ['cleanup', '?a', 301],
    ['tracking', '?fbclid=1', 301],
    ['header', '', 302],
    ['prompt', '?login', 302],
    ['script', '?login', 302],
    ['unless', '', 302],
    ['secure', '', 301],
  ] as const)
    it(`${name}: send a redirect that may precede a check, or be one`, async () => {
      for (const path of PATHS)
        expect((await send(name, path + query, { 'x-again': '1' })).status, path).to.equal(status);
    });

  it('send a redirect that only removes the port', async () => {
    for (const path of PATHS)
      expect((await fixture.send({ host: 'port.test:8080', path })).status).to.equal(301);
  });

  it("still check a request after they have skipped a redirect to the request's own URL", async () => {
    expect(await statusesOf('checked', ['/api/main.js'])).to.deep.equal([403]);
  });

  it('skip the redirect by which they add the final slash that a request has', async () => {
    for (const name of ['slashfilter', 'slashquery']) {
      expect(await statusesOf(name, ['/docs', '/docs/', '/Docs']), name).to.deep.equal([301, 200, 301]);
      expect((await fixture.send({ host: `${name}.test`, path: '/docs/', method: 'POST' })).status).to.equal(
        301,
      );
    }
  });

  it('skip the redirect of a filter that adds the final slash and keeps the query', async () => {
    expect(await statusesOf('slashquery', ['/docs?p=2', '/docs/?p=2'])).to.deep.equal([301, 200]);
  });

  for (const [name, path, status] of [
    ['again', '/docs/', 301],
    ['againfilter', '/docs/', 301],
    ['ask', '/docs/?login=1', 302],
    ['askfilter', '/docs/?login=1', 302],
    ['askfixed', '/docs/?login=1', 302],
    ['slashonly', '/docs/', 302],
  ] as const)
    it(`${name}: send a redirect to the request's own URL that does not add the final slash`, async () => {
      expect(await statusesOf(name, [path], { 'x-again': '1' })).to.deep.equal([status]);
    });

  for (const name of [...Object.keys(TO_SLASH), 'deleting'])
    it(`${name}: skip a redirect to the final slash, and still remove the client's header`, async () => {
      expect((await send(name, '/docs')).headers.location).to.match(/\/docs\/$/);
      for (const path of ['/docs/', '/docs/?p=2'])
        expect((await send(name, path, { 'x-key': 'forged' })).body).to.equal(`app ${path} -`);
      expect((await fixture.send({ host: `${name}.test:8080`, path: '/docs/' })).status).to.equal(200);
    });

  it('apply the checks that follow a skipped redirect', async () => {
    expect(await statusesOf('thendeny', ['/docs', '/docs/'])).to.deep.equal([301, 403]);
    expect(await statusesOf('thenlogin', ['/docs', '/docs/'])).to.deep.equal([301, 302]);
  });

  it('send a redirect whose path the client has chosen', async () => {
    expect(await statusesOf('chosen', ['/API/x'], { cookie: 'lang=API/x' })).to.deep.equal([302]);
    for (const name of ['always', 'alwaysrewrite', 'copied'])
      expect(await statusesOf(name, ['/api%2Fx'], { cookie: 'lang=api%2Fx' })).to.deep.equal([302]);
  });

  it('leave the cookie that auth_request renews to its own rule', async () => {
    const cookieOf = async (path: string) =>
      (await send('renewed', path, passwordOf('ann'))).headers['set-cookie'];
    expect(await cookieOf('/api/x')).to.deep.equal(['session=secret']);
    for (const path of PATHS) expect(await cookieOf(path)).to.equal(undefined);
  });

  it('include a redirecting snippet beside another control or a location', async () => {
    for (const name of ['located', 'closed'])
      expect(await statusesOf(name, ['/api/x', '/api/main.js']), name).to.deep.equal([403, 403]);
    for (const path of PATHS) expect((await send('moved', path)).status, path).to.be.oneOf([301, 403]);
  });

  it('do not include a snippet that only moves content', async () => {
    for (const name of Object.keys(MOVES))
      expect(await statusesOf(name, ['/docs', '/docs/', '/docs/?page=2']), name).to.deep.equal([
        301, 200, 200,
      ]);
    expect(await statusesOf('lower', ['/Docs/page', '/docs/', '/docs/page'])).to.deep.equal([301, 200, 200]);
  });

  it('limit other spellings, but not the requests that a pattern takes', async () => {
    const upload = async (path: string) =>
      (await fixture.send({ host: 'limited.test', path, method: 'POST', body: 'x'.repeat(2000) })).status;
    expect([await upload('/api/a.js'), await upload('/API/a.js')]).to.deep.equal([200, 200]);
    expect(await statusesOf('limited', ['/api/x', '/API/x', '/api%2Fx', '/api/a.js'])).to.deep.equal([
      200, 429, 429, 200,
    ]);
    expect(await upload('/API/x')).to.be.oneOf([413, 429]);
  });

  it("count each user of their login in that user's limit", async () => {
    for (const user of ['ann', 'bob'])
      expect(await statusesOf('personal', ['/api/x', '/API/x'], passwordOf(user))).to.deep.equal([200, 429]);
  });

  it('do not include a control in detect mode', async () => {
    expect((await send('detected', '/api/..%2Fx')).body).to.equal('api /..%2Fx -');
  });
});
