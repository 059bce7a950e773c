/** What the recipes for PHP applications share: PHP-FPM behind Apache, and checks of hits. */
import assert from 'node:assert/strict';

import { freePort } from '../../../test/support/free-port.js';
import * as k8s from '../../../test/support/manifests.js';
import { startApache } from './apache.js';
import { type Manifest, service } from './manifests.js';
import { installDebian } from './packages.js';
import type { TestRun } from './test-run.js';
import { type Page, Visitor } from './visitor.js';
import { cookiesOf } from './visits.js';

/** Serves `root`, with `index.php` for every path that is no file. Returns the ports of Apache and of PHP-FPM. */
export async function startPhpSite(
  run: TestRun,
  root: string,
  directives = '',
): Promise<{ http: number; fastCgi: number }> {
  installDebian('php-fpm', 'media-types');
  const fastCgi = await freePort();
  const pool = `[global]\nerror_log = /dev/stderr\n[www]\nuser = www-data\nlisten = 127.0.0.1:${fastCgi}\npm = static\npm.max_children = 4\n`;
  const version = await run.exec('php', ['-r', 'echo PHP_MAJOR_VERSION, ".", PHP_MINOR_VERSION;']);
  await run.start(`/usr/sbin/php-fpm${version}`, ['-F', '-y', run.directory.write('fpm.conf', pool)], {
    port: fastCgi,
  });
  const site = `DocumentRoot ${root}
TypesConfig /etc/mime.types
<Directory ${root}>
AllowOverride None
CGIPassAuth On
DirectoryIndex index.php
FallbackResource /index.php
</Directory>
<FilesMatch \\.php$>
SetHandler proxy:fcgi://127.0.0.1:${fastCgi}
</FilesMatch>
${directives}`;
  return {
    fastCgi,
    http: await startApache(run, ['dir', 'mime', 'proxy', 'proxy_fcgi', 'remoteip', 'setenvif'], site),
  };
}

/** The sample's route would compete with that of a recipe for `localhost`. */
const DETACHED_SAMPLE_ROUTE: Manifest = k8s.manifest('HTTPRoute', 'shop/shop', {});

/** Points the Services of a recipe at loopback ports. */
export function withEndpoints(
  objects: readonly Manifest[],
  ports: Readonly<Record<string, readonly [port: number, endpoint: number]>>,
): Manifest[] {
  return [
    DETACHED_SAMPLE_ROUTE,
    ...objects,
    ...Object.entries(ports).map(([name, [port, endpoint]]) => service(name, endpoint, { port })),
  ];
}

export async function assertHit(origin: string, path: string): Promise<Page> {
  await new Visitor({ origin }).open(path);
  const page = await new Visitor({ origin }, cookiesOf(5)).open(path);
  assert.deepEqual([path, page.status, page.isHit], [path, 200, true]);
  return page;
}
