/** What the views say about routes, certificates and the cache is what the gateway does. */
import assert from 'node:assert/strict';

import { type IssuedCertificate, TestAuthority } from '../../test/support/certificates.js';
import * as k8s from '../../test/support/manifests.js';
import { freePort } from '../../test/support/free-port.js';
import { sendRequest } from '../../test/support/send-request.js';
import { httpRoute, rule } from '../demo/shop-objects.js';
import { type Session, shows } from './checks.js';
import { TENANTS, withObjects } from './finding.js';

const OUTCOME = '[aria-label=Outcome]';

function inDays(days: number): Date {
  return new Date(Date.now() + days * 86_400_000);
}

/** One HTTPS listener for each certificate, beside one without a hostname. The route attaches to all of them. */
function certificateObjects(port: number): readonly object[] {
  const root = new TestAuthority('Root', { notAfter: inDays(900) });
  const ending = new TestAuthority('Ending CA', { notAfter: inDays(3) }, root);
  const chained = ending.server(['chained.localhost'], { notAfter: inDays(90) });
  const pairs: Readonly<Record<string, IssuedCertificate>> = {
    good: root.server(['good.localhost'], { notAfter: inDays(90) }),
    early: root.server(['early.localhost'], { notBefore: inDays(1), notAfter: inDays(90) }),
    expired: root.server(['expired.localhost'], { notBefore: inDays(-9), notAfter: inDays(-1) }),
    chained: { ...chained, certificate: chained.certificate + ending.certificate },
  };
  const listener = (name: string, hostname?: string): object => ({
    ...{ name, port, protocol: 'HTTPS', tls: { certificateRefs: [{ name }] } },
    ...(hostname !== undefined && { hostname }),
  });
  const names = Object.keys(pairs);
  return [
    ...Object.entries(pairs).map(([name, pair]) => k8s.tlsSecret(`default/${name}`, pair)),
    k8s.tlsSecret('default/wildcard', root.server(['*.wild.localhost'], { notAfter: inDays(90) })),
    k8s.addressPool('second', ['127.0.0.2']),
    k8s.gateway('default/secure', [
      listener('wildcard'),
      ...names.map((name) => listener(name, `${name}.localhost`)),
    ]),
    k8s.httpRoute('default/secure', 'secure', [k8s.ruleTo('web')], {
      hostnames: [...names.map((name) => `${name}.localhost`), 'a.wild.localhost'],
    }),
  ];
}

export async function checkDecisions(session: Session): Promise<void> {
  const [tlsPort, closedPort] = [await freePort(), await freePort()];
  const objects = [
    TENANTS,
    ...certificateObjects(tlsPort),
    httpRoute('broken', 'broken.localhost', [rule('all', '/', ['broken'])]),
    k8s.serviceAt('default/broken', closedPort),
    k8s.manifest('TricksterCachePolicy', 'default/broken', {
      targetRefs: [{ kind: 'HTTPRoute', name: 'broken' }],
      handler: 'proxycache',
    }),
    k8s.httpRoute('default/refused', { name: 'demo', sectionName: 'absent' }, [k8s.ruleTo('web')], {
      hostnames: ['refused.localhost'],
    }),
  ];
  await withObjects(session.gateway, objects, async () => {
    await checkRoutes(session);
    await checkCertificates(session, tlsPort);
    await checkCache(session);
  });
}

async function checkRoutes({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  const { http } = gateway.ports;
  await check('route search finds no route for a URL that gets 404', async () => {
    assert.equal((await sendRequest(http, { host: 'api.localhost', path: '/unknown' })).status, 404);
    await open('routes');
    await page.getByLabel('Search').fill(`http://api.localhost:${http}/unknown`);
    await shows(page, OUTCOME, 'gets 404');
    assert.equal(await page.locator('tbody tr').count(), 0);
    await screenshot('routes-unmatched');
  });
  await check('route search for a host leads with the route without hostnames that serves it', async () => {
    await page.getByLabel('Search').fill('localhost');
    await shows(page, OUTCOME, 'GET http://localhost/');
    await shows(page, 'tbody tr:first-child', 'default/shop');
    await screenshot('routes-host');
  });
  await check(
    'route search without a scheme finds the route for HTTPS, and a wildcard finds its route',
    async () => {
      await page.getByLabel('Search').fill('a.wild.localhost/page');
      await shows(page, 'tbody', 'default/secure');
      await page.getByLabel('Search').fill('*.tenants.localhost');
      await shows(page, 'tbody', 'default/tenants');
    },
  );
  await check('explain takes a URL without its port, and names a rejected route of the host', async () => {
    await open('explain?url=http://refused.localhost/');
    await shows(page, OUTCOME, 'default/shop', `the result for port ${http}`);
    await shows(page, '.problems', 'default/refused');
  });
}

async function checkCertificates({ page, check, open, screenshot }: Session, port: number): Promise<void> {
  const rowOf = (name: string): string => `tbody tr:has(td[data-title=Secret]:has-text("default/${name}"))`;
  await check('a host with a listener and a certificate of its own has no warning', async () => {
    await open(`explain?url=https://good.localhost:${port}/`);
    await shows(page, `${OUTCOME}.ok`, 'default/secure');
    assert.equal(await page.locator('.problems').count(), 0);
  });
  for (const [name, severity, cause] of [
    ['early', 'error', 'The certificate is not valid before'],
    ['expired', 'error', 'The certificate expired at'],
    ['chained', 'warning', 'The CA certificate CN=Ending CA in the chain expires at'],
  ] as const)
    await check(`Certificates and Explain say "${cause}"`, async () => {
      await open('certificates');
      await shows(page, `${rowOf(name)}:has(.badge.${severity})`, cause);
      await screenshot('certificates-problems');
      await open(`explain?url=https://${name}.localhost:${port}/`);
      await shows(page, '.problems', cause);
      await shows(page, `${OUTCOME}.${severity === 'error' ? 'warning' : 'ok'}`, 'default/secure');
      await screenshot(`explain-${name}`);
    });
  await check('the search of certificates finds the one that a host gets', async () => {
    await open('certificates?search=a.wild.localhost');
    await shows(page, `${rowOf('wildcard')} .badge.ok`);
    await shows(page, '[role=status]', '1 certificate ');
  });
}

async function checkCache({ page, gateway, check, open, screenshot }: Session): Promise<void> {
  const { http } = gateway.ports;
  await check('the cache says that the backend of a URL fails', async () => {
    assert.ok((await sendRequest(http, { host: 'broken.localhost' })).status >= 500);
    await open('cache?url=http://broken.localhost/');
    await shows(page, '.lines', 'The backend Service default/broken:80 fails', 'refused');
    assert.doesNotMatch(await page.locator('.lines').innerText(), /not been requested/);
  });
  await check('the cache finds a URL with and without its port', async () => {
    await sendRequest(http, { host: 'a.localhost', path: '/cached/a' });
    await sendRequest(http, { host: `b.localhost:${http}`, path: '/cached/b' });
    for (const name of ['a', 'b'])
      for (const port of ['', `:${http}`]) {
        const url = `http://${name}.localhost${port}/cached/${name}`;
        await open(`cache?url=${url}`);
        await shows(page, `[aria-label="${url}"] .lines`, 'Cached: 200');
      }
    await open('cache?url=http://b.localhost/cached/b');
    await shows(page, '.lines', `"Host: b.localhost:${http}"`);
    await screenshot('cache-other-port');
  });
}
