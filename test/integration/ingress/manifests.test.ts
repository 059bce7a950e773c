import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { stringify } from 'yaml';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { type ManifestCase, readCases } from '../../support/ingress/manifest-cases.js';
import { withoutPort } from '../../support/ingress/same-response.js';
import { environmentOf } from '../../support/ingress/manifest-environment.js';

const DIRECTORY = join(import.meta.dirname, 'manifests');

describe('manifests that were written for ingress-nginx', function () {
  this.timeout(90_000);
  const fixture = new IngressFixture();
  const manifests = readdirSync(DIRECTORY, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.yaml'))
    .sort()
    .map((name) => ({ name, text: readFileSync(join(DIRECTORY, name), 'utf8') }));

  before(async () => {
    const all = manifests.map(({ text }) => text).join('\n---\n');
    const { services, secrets } = environmentOf(all);
    fixture.add([all, ...secrets.map((secret) => stringify(secret))].join('\n---\n'));
    for (const service of services) fixture.addService(service);
    await fixture.start();
  });
  after(() => fixture.stop());

  for (const { name, text } of manifests)
    it(name.replace('.yaml', ''), async () => {
      for (const requests of readCases(text)) await check(fixture, requests);
    });
});

async function check(fixture: IngressFixture, requests: ManifestCase): Promise<void> {
  const { line, host, path, sending, status, location, servedBy, responseHeaders, requestHeaders } = requests;
  const response = await fixture.sendRequest({ host, path }, sending);
  expect(response.status, line).to.equal(status);
  if (location !== undefined) {
    const { href } = new URL(
      response.headers.location ?? '',
      `${sending.isSecure === true ? 'https' : 'http'}://${host}`,
    );
    expect(withoutPort(href), line).to.equal(location);
  }
  for (const [name, value] of Object.entries(responseHeaders))
    expect(String(response.headers[name]), `${line}: ${name}`).to.match(patternOf(value));
  if (servedBy === undefined) return;
  const seen = JSON.parse(response.body) as { servedBy: string; headers: Record<string, string> };
  expect(seen.servedBy, line).to.equal(servedBy);
  for (const [name, value] of Object.entries(requestHeaders))
    expect(seen.headers[name], `${line}: ${name}`).to.equal(value);
}

/** An asterisk at the end stands for any text. */
function patternOf(value: string): RegExp {
  const isOpen = value.endsWith('=*');
  const text = (isOpen ? value.slice(0, -1) : value).replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`^${text}${isOpen ? '' : '$'}`);
}
