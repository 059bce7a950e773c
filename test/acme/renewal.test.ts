import { generateKeyPairSync } from 'node:crypto';
import { statSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';

import { expect } from 'chai';

import { AcmeClient } from '../../src/control-plane/acme/acme-client.js';
import type { IssuedCertificate } from '../../src/control-plane/acme/issued-certificate.js';
import { systemClock } from '../../src/shared/util/async/clock.js';
import { sendRequest } from '../support/send-request.js';
import { once, until } from '../support/until.js';
import { CA_FILE, SIX_DAYS_S } from './pebble.js';
import { useSite, type Visit } from './site.js';

describe('the life of an automatic certificate', function () {
  this.timeout(180_000);
  const current = useSite();

  it('is issued, replaced under traffic after revocation, and kept through an outage', async () => {
    const site = current();
    const pebble = await site.startPebble();
    await pebble.addRecord('shop.test');
    const gateway = await site.proxy(pebble, {
      workers: 2,
      acme: { profile: 'shortlived', email: 'ops@example.com' },
    });
    const { certificate: first, body } = await site.trusted(gateway, pebble);
    expect(body).to.equal('backend /');
    expect(first.validToDate.getTime() - first.validFromDate.getTime()).to.be.closeTo(
      SIX_DAYS_S * 1000,
      2000,
    );
    const { status, headers } = await sendRequest(pebble.httpPort, { host: 'shop.test', path: '/cart?id=1' });
    expect([status, headers.location]).to.eql([308, `https://shop.test:${gateway.ports.https}/cart?id=1`]);
    expect(await gateway.status()).to.not.match(/BAD|WARN/);
    expect(site.stored('**/*.pem')).to.have.length(2);
    for (const path of [...site.stored('**/*.pem'), ...site.stored('v1'), ...site.stored('v1/*')])
      expect(statSync(path).mode & 0o077, path).to.equal(0);

    const visits: (Visit | Error)[] = [];
    const finished = new AbortController();
    const traffic = (async () => {
      while (!finished.signal.aborted) {
        visits.push(await site.visit(gateway, pebble).catch((error: unknown) => error as Error));
        await wait(20);
      }
    })();
    try {
      await site.revoke(pebble, first);
      const { certificate: second } = await site.trusted(gateway, pebble, { except: first.serialNumber });
      expect(second.publicKey.equals(first.publicKey)).to.equal(false);
      expect(pebble.orders).to.equal(2);

      pebble.failAtNextOrder('down');
      await site.revoke(pebble, second);
      await gateway.logs(/cannot obtain certificate/);
      expect(await gateway.status()).to.match(
        /WARN Certificate shop\.test\n.*The request to https:.* failed.*\n.*in service is valid until.*next attempt.*\n.*Fix: Allow outgoing/,
      );
      pebble.setDown(false);
      await site.trusted(gateway, pebble, { except: second.serialNumber });
    } finally {
      finished.abort();
      await traffic;
    }
    expect(visits.filter((one) => one instanceof Error || one.status !== 200 || !one.isTrusted)).to.eql([]);
    expect(visits).to.have.length.above(2);
    const metrics = await gateway.metrics();
    expect(metrics).to.include('trickster_acme_orders_total{hostname="shop.test",result="success"} 3');
    expect(metrics).to.match(/trickster_acme_orders_total\{hostname="shop.test",result="failure"\} [1-9]/);
    expect(metrics).to.include('trickster_acme_certificate_valid{hostname="shop.test"} 1');
    expect(gateway.output).to.not.include('PRIVATE KEY');
    expect(await gateway.stop('SIGTERM')).to.equal(0);
  });

  it('survives kill -9, both at rest and in the middle of a renewal', async () => {
    const site = current();
    const pebble = await site.startPebble();
    await pebble.addRecord('shop.test');
    let gateway = await site.proxy(pebble);
    const { certificate } = await site.trusted(gateway, pebble);
    const { serialNumber } = certificate;
    await until(() => site.stored('**/lock').length === 0);
    await gateway.stop('SIGKILL');

    gateway = await site.proxy(pebble);
    expect((await site.visit(gateway, pebble)).certificate.serialNumber).to.equal(serialNumber);
    await until(async () => (await gateway.metrics()).includes('acme_renewal_time_seconds{'), 100);
    expect(pebble.orders).to.equal(1);

    pebble.failAtNextOrder('stalled');
    await site.revoke(pebble, certificate);
    await until(() => pebble.orders === 2);
    await gateway.stop('SIGKILL');
    expect(site.stored('**/lock')).to.have.length(1);
    pebble.setDown(false);

    gateway = await site.proxy(pebble);
    expect((await site.visit(gateway, pebble)).isTrusted).to.equal(true);
    await site.trusted(gateway, pebble, { except: serialNumber });
    expect(gateway.output).to.not.include('cannot obtain');
  });

  it('is replaced again although the CA knows a successor', async () => {
    const pebble = await current().startPebble();
    await pebble.addRecord('shop.test');
    let proof = '';
    const server = createServer((_request, response) => response.end(proof));
    await once(server.listen(pebble.httpPort, '127.0.0.1'), 'listening');
    const client = new AcmeClient({
      settings: {
        directory: pebble.directory,
        caFile: CA_FILE,
        retryIntervalMs: 1000,
        maxCheckIntervalMs: 1000,
      },
      userAgent: 'test',
      clock: systemClock,
      signal: new AbortController().signal,
    });
    const accountKey = generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).privateKey;
    const order = (replaces?: IssuedCertificate) =>
      client.order({
        hostname: 'shop.test',
        accountKey,
        replaces,
        withChallenge: (_token, response, validate) => {
          proof = response;
          return validate();
        },
      });
    try {
      const first = await order();
      const serials = [first, await order(first), await order(first)].map(({ leaf }) => leaf.serialNumber);
      expect(new Set(serials).size).to.equal(3);
      await until(() => pebble.log.includes('is a replacement of'));
    } finally {
      server.close().closeAllConnections();
    }
  });
});
