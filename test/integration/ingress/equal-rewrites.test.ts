/**
 * A rewrite means the same however it is written. Each row goes through the annotation, a snippet and real nginx. The
 * fixture also sends every request to the output of `migrate`, where a plain annotation is a policy's `responseRewriter`.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';

import { expect } from 'chai';

import { withNginx } from '../../nginx/with-nginx.js';
import { selfSigned } from '../../support/certificates.js';
import { freePorts } from '../../support/free-ports.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { sendRequest, type TestRequest, type TestResponse } from '../../support/send-request.js';

/** A directive, a header of the backend, and the value that the client gets. */
type Row = readonly [directive: string, name: string, sent: string, expected: string | undefined];

const FLAGS = '"/; Secure; HttpOnly"';
const ROWS: readonly Row[] = [
  [`proxy_cookie_path / ${FLAGS}`, 'set-cookie', 'a=1; Path=/', 'a=1; Path=/; Secure; HttpOnly'],
  [`proxy_cookie_path ~^/.*$ ${FLAGS}`, 'set-cookie', 'a=1; Path=/x', 'a=1; Path=/; Secure; HttpOnly'],
  ['proxy_cookie_path ~^(/.*)$ "$1; Secure"', 'set-cookie', 'a=1; Path=/x', 'a=1; Path=/x; Secure'],
  ['proxy_cookie_path /in/ /', 'set-cookie', 'a=1; path=/in/x; Secure', 'a=1; path=/x; Secure'],
  ['proxy_cookie_path /in/ /', 'set-cookie', 'a=1; Path=/other', 'a=1; Path=/other'],
  ['proxy_cookie_path /in/ /', 'set-cookie', 'path=/in/x', 'path=/in/x'],
  ['proxy_cookie_domain in.test out.test', 'set-cookie', 'a=1; Domain=IN.test', 'a=1; Domain=out.test'],
  [
    'proxy_cookie_domain in.test "b.test; Secure"',
    'set-cookie',
    'a=1; Domain=in.test',
    'a=1; Domain=b.test; Secure',
  ],
  [
    'proxy_cookie_domain ~^in "b.test; Secure"',
    'set-cookie',
    'a=1; Domain=in.test',
    'a=1; Domain=b.test; Secure',
  ],
  ...['http://in.test/ https://out.test/', '~^http://in.test/(.*)$ https://out.test/$1'].flatMap(
    (words): Row[] => [
      [`proxy_redirect ${words}`, 'location', 'http://in.test/a;b?c', 'https://out.test/a;b?c'],
      [`proxy_redirect ${words}`, 'location', 'http://other.test/', 'http://other.test/'],
      [`proxy_redirect ${words}`, 'refresh', '5; URL=http://in.test/a', '5; URL=https://out.test/a'],
      [`proxy_redirect ${words}`, 'refresh', '5', '5'],
    ],
  ),
  ['proxy_redirect http://in.test/ /app/', 'refresh', '0;url=http://in.test/a', '0;url=/app/a'],
  ['proxy_redirect http://in.test/ "/a;b/"', 'refresh', '0;url=http://in.test/a', '0;url=/a;b/a'],
  ['proxy_hide_header X-Inner', 'x-inner', '1', undefined],
];

function annotationsOf(directive: string): Record<string, string> | undefined {
  const [name = '', from = '', ...to] = directive.split(' ');
  if (name === 'proxy_hide_header') return undefined;
  return name === 'proxy_redirect'
    ? { 'proxy-redirect-from': from, 'proxy-redirect-to': to.join(' ') }
    : { [name.replaceAll('_', '-')]: [from, ...to].join(' ') };
}

/** Responds with the headers that the request names. */
function backend({ headers }: IncomingMessage, response: ServerResponse): void {
  response.writeHead(200, JSON.parse(String(headers['x-reply'] ?? '{}')) as Record<string, string>).end();
}

const replying = (reply: object, headers = {}): TestRequest => ({
  headers: { 'x-reply': JSON.stringify(reply), ...headers },
});
const valueOf = ({ headers }: TestResponse, name: string) => headers[name]?.toString();

describe('a rewrite of responses', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const service = fixture.service('app', backend);
  const ingress = (name: string, annotations: object) =>
    fixture.ingress(name, JSON.stringify(annotations), { service });
  before(() => fixture.start());
  after(() => fixture.stop());

  for (const [index, [directive, name, sent, expected]] of ROWS.entries()) {
    const annotations = annotationsOf(directive);
    const forms = [
      ingress(`snippet-${index}`, { 'configuration-snippet': `${directive};` }),
      ingress(`server-${index}`, { 'server-snippet': `${directive};` }),
      ...(annotations ? [ingress(`annotation-${index}`, annotations)] : []),
    ];
    it(`by ${directive} turns "${name}: ${sent}" into "${expected}" in every form`, async () => {
      for (const form of forms)
        expect(valueOf(await form.sendRequest('/', replying({ [name]: sent })), name), form.name).to.equal(
          expected,
        );
    });
  }

  const variable = ingress('variable', {
    'configuration-snippet': 'proxy_cookie_path / "/$http_x_site; Secure";',
  });
  it('lets no variable add a cookie attribute', async () => {
    const request = replying({ 'set-cookie': 'a=1; Path=/' }, { 'x-site': 'a; Domain=test' });
    expect(valueOf(await variable.sendRequest('/', request), 'set-cookie')).to.equal(
      'a=1; Path=/a%3B Domain=test; Secure',
    );
  });

  const passing = ingress('passing', {
    'server-snippet': 'location /own { proxy_pass http://app.shop.svc; proxy_hide_header X-Inner; }',
  });
  it('hides a header of the backend of proxy_pass', async () => {
    const response = await passing.sendRequest('/own', replying({ 'x-inner': '1', 'x-kept': '1' }));
    expect([valueOf(response, 'x-inner'), valueOf(response, 'x-kept')]).to.deep.equal([undefined, '1']);
  });

  const ALLOW = 'access-control-allow-origin';
  for (const [index, more] of [
    '',
    'add_header X-Was $upstream_http_access_control_allow_origin;',
  ].entries()) {
    const cors = ingress(`cors-${index}`, {
      'enable-cors': 'true',
      'cors-allow-origin': 'https://app.test',
      'configuration-snippet': `proxy_hide_header ${ALLOW}; ${more}`,
    });
    it(`hides only the backend's CORS header${more && ', which variables still read'}`, async () => {
      const origin = { origin: 'https://app.test' };
      const response = await cors.sendRequest('/', replying({ [ALLOW]: '*' }, origin));
      expect([valueOf(response, ALLOW), valueOf(response, 'x-was')]).to.deep.equal([
        origin.origin,
        more ? '*' : undefined,
      ]);
      const preflight = { method: 'OPTIONS', headers: { ...origin, 'access-control-request-method': 'PUT' } };
      expect(valueOf(await cors.sendRequest('/', preflight), ALLOW)).to.equal(origin.origin);
    });
  }

  ingress('main', {
    'server-alias': 'alias.test, *.wild.test, ~^www\\d+\\.regex\\.test$',
    'server-snippet': 'if ($host != $server_name) { return 301 https://$server_name$request_uri; }',
  });
  it('has the main host in $server_name', async () => {
    for (const host of ['alias.test', 'a.b.wild.test', 'www12.regex.test'])
      expect((await fixture.sendRequest({ host, path: '/a' })).headers.location, host).to.equal(
        'https://main.test/a',
      );
    expect((await fixture.sendRequest({ host: 'main.test', path: '/a' })).status).to.equal(200);
  });
});

describe('hide-headers of the ConfigMap', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const service = fixture.service('app', backend);
  fixture.add(
    k8s.configMap('shop/nginx', { 'hide-headers': 'X-Frame-Options,X-Inner,Strict-Transport-Security' }),
  );
  const snippet = 'proxy_hide_header X-Other; more_set_headers "X-Frame-Options: DENY";';
  const both = fixture.ingress('both', JSON.stringify({ 'server-snippet': snippet }), { service });
  const secure = fixture.ingress('secure', '', {
    service,
    spec: 'tls: [{hosts: [secure.test], secretName: cert}]',
  });
  fixture.add(k8s.tlsSecret('shop/cert', selfSigned(['secure.test'])));
  before(() => fixture.start({ ingress: { nginx_configmap: 'shop/nginx' } }));
  after(() => fixture.stop());

  it("adds to the server's hidden headers, and leaves a header that the server sets", async () => {
    const sent = { 'x-frame-options': 'ALLOW', 'x-inner': '1', 'x-other': '1' };
    const response = await both.sendRequest('/', replying(sent));
    expect(Object.keys(sent).map((name) => valueOf(response, name))).to.deep.equal([
      'DENY',
      undefined,
      undefined,
    ]);
    expect(both.problems()).to.deep.equal([]);
  });

  it("leaves the gateway's HSTS header", async () => {
    const name = 'strict-transport-security';
    const response = await secure.sendRequest('/', { ...replying({ [name]: 'max-age=1' }), isSecure: true });
    expect(valueOf(response, name)).to.match(/^max-age=\d{8}/);
  });
});

const HEADERS_MORE = '/usr/lib/nginx/modules/ngx_http_headers_more_filter_module.so';

const isInstalled = () => existsSync(HEADERS_MORE) && spawnSync('nginx', ['-v']).status === 0;

describeNeeding('nginx with headers-more', isInstalled)('nginx', function () {
  this.timeout(60_000);

  it('rewrites responses as the table expects', async () => {
    const [port = 0, backendPort = 0] = await freePorts(2);
    const server = createServer(backend).listen(backendPort, '127.0.0.1');
    await once(server, 'listening');
    const locations = ROWS.map(
      ([directive], index) =>
        `location = /${index} { proxy_pass http://127.0.0.1:${backendPort}; ${directive}; }`,
    );
    await withNginx(`server { listen 127.0.0.1:${port}; ${locations.join('\n')} }`, port, async () => {
      for (const [index, [directive, name, sent, expected]] of ROWS.entries()) {
        const response = await sendRequest(port, { path: `/${index}`, ...replying({ [name]: sent }) });
        expect(valueOf(response, name), directive).to.equal(expected);
      }
    }).finally(() => {
      server.close().closeAllConnections();
    });
  });
});
