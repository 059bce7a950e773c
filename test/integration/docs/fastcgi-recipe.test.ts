/** Runs the FastCGI recipe of the manual against PHP-FPM. */
import { type ChildProcess, spawn } from 'node:child_process';
import { globSync } from 'node:fs';

import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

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
  'charset.php': '<?php header("charset=utf-8"); echo "page";',
  'fatal.php': '<?php throw new Error("broken\\n\\e[31m");',
};

describeNeeding('php-fpm', () => PHP_FPM !== undefined)('the FastCGI recipe with PHP-FPM [extended]', () => {
  let gateway: TestGateway;
  let php: ChildProcess;
  const get = (path: string, host = 'blog.example.com') =>
    sendRequest(gateway.ports, { path, headers: { host } });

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
      '--nodaemonize',
      '--allow-to-run-as-root',
    ];
    php = spawn(PHP_FPM!, [...flags, '-y', directory.write('fpm.conf', pool)], { stdio: 'ignore' });
    const text = codeBlocks('docs/guides/backend-protocols.md')[0]!.text.replace(
      '/var/www/html',
      directory.at('html'),
    );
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
      ],
      child: {},
    });
    await until(async () => (await get('/')).status === 200);
  });

  after(async () => {
    php.kill();
    await gateway.stop();
  });

  it('serves the index, scripts and PATH_INFO', async () => {
    for (const [path, body] of [
      ['/', 'index '],
      ['/index.php?a=b', 'index '],
      ['/index.php/a/b', 'index /a/b'],
    ] as const)
      expect((await get(path)).body, path).to.equal(body);
  });

  it('logs a fatal error once, as escaped text', async () => {
    for (let count = 0; count < 3; count++) expect((await get('/fatal.php')).status).to.equal(500);
    const lines = (): string[] =>
      gateway.child!.output.split('\n').filter((line) => line.includes('fastcgi-stderr'));
    await until(() => lines().length > 0);
    expect(lines()).to.have.length(1);
    expect(JSON.parse(lines()[0]!))
      .to.have.property('problem')
      .that.includes(String.raw`Error: broken\x0a\x1b[31m`);
  });

  it('does not serve the status page, which a route for all paths does', async () => {
    expect((await get('/status?full', 'all.test')).body).to.include('process manager');
    const paths = String.raw`/status /status/ //status /%73tatus /status/. /status/x/.. /status/x/../ /status// /status;.php
      /status%00.php /status%3f.php /status%23.php /status#.php /status/.php /status/index.php /index.php/status /x.php/../status
      /x.php/%2e%2e/status /x.php/.%2E/status /x.php%2f..%2fstatus /x.php/..%2fstatus /x.php//../status /x.php/..;/status
      /x.php/..\status /status/x.php/.. /status/x.php/%2e%2e /status/x.php/%2e%2e/. /x.php//%2e%2e/status`;
    for (const path of paths.split(/\s+/))
      for (const query of ['?full', '?full&a=.php', '?full&a=/'])
        expect((await get(path + query)).body, path + query).not.to.include('process manager');
  });

  it('serves a page with a header line that has no colon', async () => {
    expect(await get('/charset.php')).to.include({ status: 200, body: 'page' });
  });
});
