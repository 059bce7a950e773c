/** Runs the FastCGI recipe of the manual against PHP-FPM. */
import { type ChildProcess, spawn } from 'node:child_process';
import { globSync } from 'node:fs';

import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import type { CauseId } from '../../../src/shared/causes/causes.js';
import { codeBlocks } from '../../support/docs/pages.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { sendRequest } from '../../support/send-request.js';
import { TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const [PHP_FPM] = globSync('/usr/sbin/php-fpm*');

const SCRIPTS = {
  'index.php': '<?php echo "index ", $_SERVER["PATH_INFO"] ?? "";',
  'admin.php': '<?php echo "private";',
  'admin/index.php': '<?php echo "private";',
  'charset.php': '<?php header("charset=utf-8"); echo "page";',
  'staff/index.php': '<?php echo "staff ", $_SERVER["PATH_INFO"] ?? "";',
  'account/index.php': '<?php echo "role: ", $_SERVER["HTTP_X_ROLE"] ?? "none";',
  'fatal.php': '<?php throw new Error("broken\\n\\e[31m");',
};

const HOST = 'blog.example.com';

const prefixes = (paths: readonly string[]) =>
  paths.map((value) => ({ path: { type: 'PathPrefix', value } }));

function protectedRoute(name: string, paths: readonly string[], network: string) {
  const rule = { matches: prefixes(paths), backendRefs: [{ name: 'php', port: 9000 }] };
  return [
    k8s.httpRoute(`shop/${name}`, 'shop', [rule], { hostnames: [HOST] }),
    k8s.trafficPolicy(`shop/${name}`, name, { ipACL: { allow: [network] } }),
  ];
}

/** Open patterns beside a protected pattern, prefix and script. */
function patternSite() {
  const patterns = (...values: string[]) =>
    values.map((value) => ({ path: { type: 'RegularExpression', value } }));
  const route = (name: string, matches: readonly object[]) =>
    k8s.httpRoute(`shop/${name}`, 'shop', [{ matches, backendRefs: [{ name: 'php', port: 9000 }] }], {
      hostnames: ['types.test'],
    });
  return [
    route(
      'types',
      patterns(String.raw`/.*\.(php|phtml|php5)(/.*)?`, String.raw`/(staff|guests)/index\.php/login`),
    ),
    route('office', [...patterns('/admin(/.*)?'), ...prefixes(['/admin.php', '/staff'])]),
    route('account', prefixes(['/account'])),
    k8s.trafficPolicy('shop/account', 'account', {
      nginx: {
        locationSnippet: 'if ($arg_key != a) { return 403; } more_set_input_headers "X-Role: member";',
      },
    }),
    k8s.trafficPolicy('shop/office', 'office', { ipACL: { allow: ['192.0.2.0/24'] } }),
  ];
}

const describeWithPhp = describeNeeding('php-fpm', () => PHP_FPM !== undefined);

function serveRecipe(fixPathInfo: 0 | 1) {
  let gateway: TestGateway;
  let php: ChildProcess;
  const get = (path: string, host = HOST, headers = {}) =>
    sendRequest(gateway.ports, { path, headers: { host, ...headers } });

  before(async () => {
    gateway = new TestGateway();
    const { directory } = gateway;
    for (const [name, text] of Object.entries(SCRIPTS)) directory.write(`html/${name}`, text);
    const port = await freePort();
    const pool = `[global]\nerror_log = /dev/null\n[www]\nlisten = 127.0.0.1:${port}\npm = static\npm.max_children = 1\npm.status_path = /status\n`;
    const flags = [
      '-n',
      '-d',
      'log_errors=1',
      '-d',
      'display_errors=0',
      '-d',
      `cgi.fix_pathinfo=${fixPathInfo}`,
      '--nodaemonize',
      '--allow-to-run-as-root',
    ];
    php = spawn(PHP_FPM!, [...flags, '-y', directory.write('fpm.conf', pool)], { stdio: 'ignore' });
    const block = codeBlocks('docs/guides/backend-protocols.md').find(({ heading }) => heading === 'FastCGI');
    const text = block!.text.replace('/var/www/html', directory.at('html'));
    const [, ...recipe] = parseAllDocuments(text).map((document) => document.toJS() as object);
    await gateway.start({
      objects: ({ http }) => [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('shop/shop', [{ name: 'http', protocol: 'HTTP', port: http }]),
        k8s.serviceAt('shop/php', port, { port: 9000 }),
        k8s.httpRoute('shop/all', 'shop', [{ backendRefs: [{ name: 'php', port: 9000 }] }], {
          hostnames: ['all.test'],
        }),
        ...recipe,
        ...patternSite(),
        ...protectedRoute('denied', ['/admin', '/admin.php'], '192.0.2.0/24'),
        ...protectedRoute('allowed', ['/staff'], '127.0.0.0/8'),
        k8s.httpRoute('shop/api', 'shop', [{ matches: prefixes(['/api']) }], { hostnames: [HOST] }),
        k8s.trafficPolicy('shop/api', 'api', { answer: { body: 'api' } }),
      ],
      child: {},
    });
    await until(async () => (await get('/')).status === 200);
  });

  after(async () => {
    php.kill();
    await gateway.stop();
  });

  const failuresOf = async (cause: CauseId): Promise<number> => {
    const { body } = await sendRequest(gateway.ports.metrics, { path: '/metrics' });
    return Number(
      new RegExp(`^trickster_failures_total\\{cause="${cause}"\\} (\\d+)`, 'm').exec(body)?.[1] ?? 0,
    );
  };

  return { get, failuresOf, output: () => gateway.child!.output };
}

describeWithPhp('the FastCGI recipe with PHP-FPM [extended]', () => {
  const { get, output } = serveRecipe(1);

  it('serves the index, scripts and PATH_INFO', async () => {
    for (const [path, body] of [
      ['/', 'index '],
      ['/index.php?a=b', 'index '],
      ['/index.php/a/b', 'index /a/b'],
    ] as const)
      expect((await get(path)).body, path).to.equal(body);
  });

  it('keeps the access control of a protected prefix', async () => {
    const paths = `/admin /admin/ /admin/index.php /admin/index.php/x /admin.php /admin.php/x //admin.php /%61dmin/
      /admin%2ephp /index.php/../admin.php /index.php/%2e%2e/admin/`;
    for (const path of paths.split(/\s+/)) {
      expect((await get(path)).status, path).to.equal(403);
      if (path !== '/admin') expect((await get(path, 'all.test')).body, path).to.equal('private');
    }
    expect(await get('/staff/index.php/a')).to.include({ status: 200, body: 'staff /a' });
  });

  it('runs no protected script for a pattern of file types, but does for one that names its path', async () => {
    const paths =
      '/admin/index.php /admin/index.php/x /admin.php /admin.php/x //admin.php /staff/index.php/a';
    for (const path of paths.split(' ')) {
      expect((await get(path, 'types.test')).status, path).to.equal(403);
      expect((await get(path, 'all.test')).body, path).to.match(/^(private|staff)/);
    }
    expect((await get('/index.php', 'types.test')).body).to.equal('index ');
    expect((await get('/staff/index.php/login', 'types.test')).body).to.equal('staff /login');
  });

  it("gives a pattern's script neither the header of a protected prefix nor a forged one", async () => {
    const path = '/account/index.php?key=a';
    expect((await get('/account/index.php', 'types.test')).status).to.equal(403);
    expect((await get(path, 'all.test', { 'x-role': 'admin' })).body).to.equal('role: admin');
    for (const headers of [{}, { 'x-role': 'admin' }, { x_role: 'admin' }])
      expect((await get(path, 'types.test', headers)).body).to.equal('role: none');
  });

  it('leaves the prefix of another route to that route', async () => {
    for (const path of ['/api/users/', '/api/users.php'])
      expect((await get(path)).body, path).to.equal('api');
  });

  it('logs a fatal error once, as escaped text', async () => {
    for (let count = 0; count < 3; count++) expect((await get('/fatal.php')).status).to.equal(500);
    const lines = (): string[] =>
      output()
        .split('\n')
        .filter((line) => line.includes('fastcgi-stderr'));
    await until(() => lines().length > 0);
    expect(lines()).to.have.length(1);
    expect(JSON.parse(lines()[0]!))
      .to.have.property('problem')
      .that.includes(String.raw`Error: broken\x0a\x1b[31m`);
  });

  it('serves a page with a header line that has no colon', async () => {
    expect(await get('/charset.php')).to.include({ status: 200, body: 'page' });
  });
});

for (const fixPathInfo of [0, 1] as const)
  describeWithPhp(`the FastCGI recipe with cgi.fix_pathinfo=${fixPathInfo} [extended]`, () => {
    const { get, failuresOf } = serveRecipe(fixPathInfo);

    it('does not serve the status page, whatever the path', async () => {
      expect((await get('/status?full', 'all.test')).status).to.equal(404);
      await until(async () => (await failuresOf('fastcgi-no-script')) > 0);
      // Without the status rule, PHP-FPM takes PATH_INFO for the name of the page.
      const { body } = await get('/x.php/status?full', 'all.test');
      expect(body.includes('process manager')).to.equal(fixPathInfo === 0);
      expect((await get('/status?full')).status).to.equal(404);
      const paths = String.raw`/status /status/ //status /%73tatus /status/. /status/x/.. /status/x/../ /status// /status;.php
      /status%00.php /status%3f.php /status%23.php /status#.php /status/.php /status/index.php /index.php/status /x.php/../status
      /x.php/%2e%2e/status /x.php/.%2E/status /x.php%2f..%2fstatus /x.php/..%2fstatus /x.php//../status /x.php/..;/status
      /x.php/..\status /status/x.php/.. /status/x.php/%2e%2e /status/x.php/%2e%2e/. /x.php//%2e%2e/status /x.php/status
      /x.php//status /x.php/%73tatus /x%2ephp/status /a/x.php/./status /x.php/a/%2e%2e/status /x.php/status/a/.. /.php/status`;
      for (const path of paths.split(/\s+/))
        for (const query of ['?full', '?full&a=.php', '?full&a=/'])
          expect((await get(path + query)).body, path + query).not.to.include('process manager');
    });
  });
