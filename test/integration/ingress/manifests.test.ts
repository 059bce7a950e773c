import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { stringify } from 'yaml';

import { IngressLab } from '../../support/ingress/ingress-lab.js';
import { type ManifestCase, readCases } from '../../support/ingress/manifest-cases.js';
import { withoutPort } from '../../support/ingress/same-response.js';
import { environmentOf } from '../../support/ingress/manifest-environment.js';

const DIRECTORY = join(import.meta.dirname, 'manifests');

describe('manifests that were written for ingress-nginx', function () {
  this.timeout(90_000);
  const lab = new IngressLab();
  const manifests = readdirSync(DIRECTORY, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.yaml'))
    .sort()
    .map((name) => ({ name, text: readFileSync(join(DIRECTORY, name), 'utf8') }));

  before(async () => {
    const all = manifests.map(({ text }) => text).join('\n---\n');
    const { services, secrets } = environmentOf(all);
    lab.add([all, ...secrets.map((secret) => stringify(secret))].join('\n---\n'));
    for (const service of services) lab.addService(service);
    await lab.start();
  });
  after(() => lab.stop());

  for (const { name, text } of manifests)
    it(name.replace('.yaml', ''), async () => {
      for (const asked of readCases(text)) await check(lab, asked);
    });
});

async function check(lab: IngressLab, asked: ManifestCase): Promise<void> {
  const { line, host, path, asking, status, location, answeredBy, responseHeaders, requestHeaders } = asked;
  const response = await lab.ask({ host, path }, asking);
  expect(response.status, line).to.equal(status);
  if (location !== undefined) {
    const { href } = new URL(
      response.headers.location ?? '',
      `${asking.isSecure === true ? 'https' : 'http'}://${host}`,
    );
    expect(withoutPort(href), line).to.equal(location);
  }
  for (const [name, value] of Object.entries(responseHeaders))
    expect(String(response.headers[name]), `${line}: ${name}`).to.match(patternOf(value));
  if (answeredBy === undefined) return;
  const seen = JSON.parse(response.body) as { answeredBy: string; headers: Record<string, string> };
  expect(seen.answeredBy, line).to.equal(answeredBy);
  for (const [name, value] of Object.entries(requestHeaders))
    expect(seen.headers[name], `${line}: ${name}`).to.equal(value);
}

/** An asterisk at the end stands for any text. */
function patternOf(value: string): RegExp {
  const isOpen = value.endsWith('=*');
  const text = (isOpen ? value.slice(0, -1) : value).replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`^${text}${isOpen ? '' : '$'}`);
}
