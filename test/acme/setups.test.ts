import { randomBytes } from 'node:crypto';

import { expect } from 'chai';

import { codeBlocks } from '../support/docs/pages.js';
import { freePort } from '../support/free-port.js';
import * as k8s from '../support/manifests.js';
import { useSite } from './site.js';
import { sendRequest } from '../support/send-request.js';

const GUIDE = codeBlocks('docs/guides/automatic-https.md').find(({ text }) =>
  text.includes('kind: Gateway'),
)!.text;

const listener = (name: string, port: number): string =>
  `    - { name: ${name}, protocol: HTTPS, port: ${port}, hostname: ${name}.test, tls: { options: { trickstercache.org/acme: 'true' } } }\n`;

/** The HTTP listener denies every client, and a cached route takes the path of the challenges. */
const others = (backend: string): string =>
  k8s.yamlOf([
    k8s.gatewayClass(),
    k8s.serviceAt('app', backend),
    k8s.httpRoute('app', { name: 'public', sectionName: 'shop' }, [k8s.ruleTo('app')]),
    k8s.httpRoute('guarded', { name: 'public', sectionName: 'http' }, [
      { matches: [{ path: { value: '/.well-known' } }], backendRefs: [{ name: 'app', port: 80 }] },
    ]),
    k8s.cachePolicy('guarded', 'guarded', { handler: 'proxycache' }),
    k8s.trafficPolicy('guarded', 'guarded', { ipACL: { allow: ['192.0.2.0/24'] } }),
  ]);

describe('automatic certificates in different setups', function () {
  this.timeout(180_000);
  const current = useSite();

  it("serves the guide's files behind access controls, and adds a hostname whose DNS record comes late", async () => {
    const site = current();
    const pebble = await site.startPebble();
    await pebble.addRecord('shop.test');
    const write = (port: number, more = ''): void => {
      const gateway = GUIDE.replace('port: 80', `port: ${pebble.httpPort}`)
        .replace('port: 443', `port: ${port}`)
        .replace('shop.example.com', 'shop.test')
        .replace('---', `${more}---`);
      site.files.write('source/gateway.yaml', gateway);
    };
    site.files.write('source/others.yaml', others(site.backend));
    const gateway = await site.start(pebble, (port) => {
      write(port);
      return ['run', '--source', site.files.at('source')];
    });
    const shop = await site.trusted(gateway, pebble);
    expect(shop.body).to.equal('backend /');
    expect((await sendRequest(pebble.httpPort, { host: 'shop.test', path: '/' })).headers.location).to.equal(
      'https://shop.test/',
    );
    expect(
      (await sendRequest(pebble.httpPort, { host: 'shop.test', path: '/.well-known/acme-challenge/another' }))
        .status,
    ).to.equal(403);

    write(gateway.ports.https, listener('blog', gateway.ports.https));
    await gateway.logs(/cannot obtain certificate/);
    const status = await gateway.status();
    expect(status).to.match(
      /BAD Certificate blog\.test\n.*\n.*self-signed.*\n.*Fix: .*A and AAAA records of blog\.test/,
    );
    expect(status).to.not.include('Certificate shop.test');
    expect((await site.visit(gateway, pebble, 'blog.test')).certificate.subject).to.include(
      'fallback certificate',
    );
    expect(await gateway.metrics()).to.include('trickster_acme_certificate_valid{hostname="blog.test"} 0');

    await pebble.addRecord('blog.test');
    await site.trusted(gateway, pebble, { host: 'blog.test' });
    expect((await site.visit(gateway, pebble)).certificate.serialNumber).to.equal(
      shop.certificate.serialNumber,
    );
  });

  it('reports a closed port, and two instances with one storage then share one certificate', async () => {
    const site = current();
    const pebble = await site.startPebble();
    await pebble.addRecord('shop.test');
    const hidden = await site.proxy(pebble, { httpPort: await freePort() });
    await hidden.logs(/cannot obtain certificate/);
    expect(await hidden.status()).to.match(/connection refused.*\n.*\n.*Fix: Open port 80.*forward port 80/);

    const reachable = await site.proxy(pebble);
    const visits = [await site.trusted(hidden, pebble), await site.trusted(reachable, pebble)];
    expect(visits[0]!.certificate.serialNumber).to.equal(visits[1]!.certificate.serialNumber);
    expect(pebble.log.match(/Issued certificate serial/g)).to.have.length(1);
  });

  it('moves to a CA that requires external account binding, and serves the old certificate meanwhile', async () => {
    const site = current();
    const key = randomBytes(32).toString('base64url');
    const old = await site.startPebble();
    const next = await site.startPebble({
      httpPort: old.httpPort,
      externalAccountBindingRequired: true,
      externalAccountMACKeys: { 'kid-1': key },
    });
    await Promise.all([old.addRecord('shop.test'), next.addRecord('shop.test')]);
    const before = await site.proxy(old);
    await site.trusted(before, old);
    await before.stop('SIGTERM');

    const keyFile = site.files.write('eab.key', randomBytes(32).toString('base64url'));
    const acme = { external_account: { key_id: 'kid-1', hmac_key_file: keyFile } };
    const gateway = await site.proxy(next, { httpPort: old.httpPort, acme });
    await gateway.logs(/cannot obtain certificate/);
    expect(await gateway.status()).to.match(
      /WARN Certificate shop\.test\n.*\n.*\n.*Fix: Set acme\.external_account/,
    );
    expect((await site.visit(gateway, old)).isTrusted).to.equal(true);

    site.files.write('eab.key', `\uFEFF${key} \r\n`);
    await site.trusted(gateway, next);
    expect(gateway.output).to.not.include(key);
  });

  it('certifies every --hostname at a CA that always requires a binding and has renewal information elsewhere', async () => {
    const site = current();
    const key = randomBytes(32).toString('base64url');
    const pebble = await site.startPebble({
      externalAccountBindingRequired: true,
      externalAccountMACKeys: { 'kid-1': key },
    });
    await Promise.all([pebble.addRecord('shop.test'), pebble.addRecord('blog.test')]);
    const words = `proxy --to ${site.backend} --hostname shop.test --hostname blog.test --hostname Shop.test --acme`;
    const gateway = await site.start(
      { directory: await pebble.commercialDirectory() },
      (port) => `${words} --http-port ${pebble.httpPort} --port ${port}`.split(' '),
      { acme: { external_account: { key_id: 'kid-1', hmac_key_file: site.files.write('eab.key', key) } } },
    );
    const [shop, blog] = [
      await site.trusted(gateway, pebble),
      await site.trusted(gateway, pebble, { host: 'blog.test' }),
    ];
    expect([shop.body, blog.body, pebble.orders]).to.eql(['backend /', 'backend /', 2]);

    await site.revoke(pebble, shop.certificate);
    await site.trusted(gateway, pebble, { except: shop.certificate.serialNumber });
    expect(await gateway.status()).to.not.match(/BAD|WARN/);
  });

  it('downloads the issued certificate after an outage, without another order', async () => {
    const site = current();
    const pebble = await site.startPebble();
    await pebble.addRecord('shop.test');
    pebble.failAtIssuance();
    const gateway = await site.proxy(pebble);
    await gateway.logs(/cannot obtain certificate/);
    pebble.setDown(false);
    await site.trusted(gateway, pebble);
    expect(pebble.log.match(/Issued certificate serial/g)).to.have.length(1);
  });
});
