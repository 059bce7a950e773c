import { expect } from 'chai';

import { type FixtureIngress, IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';
import { describeWithModSecurity } from '../../support/modsecurity.js';

const SQL = "/?q=1'+or+'1'='1";
const RECOMMENDED = 'Include /etc/nginx/modsecurity/modsecurity.conf';
const RULE_SET = '/etc/nginx/owasp-modsecurity-crs';

const snippet = (...lines: readonly string[]): string =>
  JSON.stringify({ 'enable-modsecurity': true, 'modsecurity-snippet': lines.join('\n') });

const statusOf = async (ingress: FixtureIngress, ...request: Parameters<FixtureIngress['sendRequest']>) =>
  (await ingress.sendRequest(...request)).status;

const json = (body: object) => ({
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
});

function withConfigMap(data: object): IngressFixture {
  const fixture = new IngressFixture();
  fixture.add(k8s.configMap('infra/nginx', data));
  before(() => fixture.start({ ingress: { nginx_configmap: 'infra/nginx' } }));
  after(() => fixture.stop());
  return fixture;
}

describeWithModSecurity('ModSecurity in the ConfigMap of ingress-nginx', function () {
  this.timeout(120_000);
  const fixture = withConfigMap({
    'enable-modsecurity': 'true',
    'enable-owasp-modsecurity-crs': 'true',
    'modsecurity-snippet': `${RECOMMENDED}\nSecRuleEngine On\nSecAuditLog /dev/stdout`,
  });
  const plain = fixture.ingress('plain', '{}');
  const off = fixture.ingress('off', 'enable-modsecurity: false');
  const detecting = fixture.ingress('detecting', snippet('SecRuleEngine DetectionOnly'));
  const tuned = fixture.ingress('tuned', snippet('SecRuleUpdateTargetById 942100 "!ARGS:q"'));
  const paranoid = fixture.ingress(
    'paranoid',
    snippet('SecAction "id:900000,phase:1,pass,nolog,setvar:tx.blocking_paranoia_level=4"'),
  );
  const remembers = 'SecAction "id:1,phase:1,pass,nolog,setvar:tx.do_reput_block=1"';
  const wary = fixture.ingress('wary', snippet(remembers));

  it('blocks on every Ingress that does not say otherwise', async () => {
    const statuses = [];
    for (const ingress of [tuned, off, detecting, plain]) statuses.push(await statusOf(ingress, SQL));
    expect(statuses).to.deep.equal([200, 200, 200, 403]);
    expect(await statusOf(plain, '/', json({ q: "1' or '1'='1" }))).to.equal(403);
  });

  it('understands the paranoia level of version 4 of the rule set', async () => {
    expect([await statusOf(plain, '/?q=a%3Bb'), await statusOf(paranoid, '/?q=a%3Bb')]).to.deep.equal([
      200, 403,
    ]);
  });

  it('does not let what one rule set remembers about a client affect another', async () => {
    const request = { headers: { 'user-agent': 'Mozilla/5.0' } };
    const scan = { headers: { ...request.headers, 'x-scanner': '1' } };
    expect([await statusOf(plain, '/', scan), await statusOf(wary, '/', request)]).to.deep.equal([403, 200]);
    expect([await statusOf(wary, '/', scan), await statusOf(wary, '/', request)]).to.deep.equal([403, 403]);
  });
});

describeWithModSecurity('the ModSecurity annotations of ingress-nginx', function () {
  this.timeout(120_000);
  const fixture = withConfigMap({ 'modsecurity-snippet': 'SecRuleEngine On' });
  const detecting = fixture.ingress('detecting', '{enable-modsecurity: true, enable-owasp-core-rules: true}');
  const core = `Include ${RULE_SET}/nginx-modsecurity.conf`;
  const bare = fixture.ingress('bare', snippet(core, 'SecRuleEngine On'));
  const recommended = fixture.ingress('recommended', snippet(RECOMMENDED, core, 'SecRuleEngine On'));

  it("only detects by default, and ignores the ConfigMap's snippet unless the ConfigMap enables ModSecurity", async () => {
    expect([await statusOf(detecting, SQL), await statusOf(bare, SQL)]).to.deep.equal([200, 403]);
  });

  it('limits bodies only with the recommended configuration', async () => {
    const large = json({ text: 'some words '.repeat(13_000) });
    expect([await statusOf(bare, '/', large), await statusOf(recommended, '/', large)]).to.deep.equal([
      200, 413,
    ]);
  });
});

describe("a file of the user's in the directory of the Core Rule Set", function () {
  this.timeout(120_000);
  const fixture = new IngressFixture();
  const own = fixture.ingress('own', snippet('SecRuleEngine On', `Include ${RULE_SET}/custom/own.conf`));
  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  it('fails closed instead of being dropped', async () => {
    expect(await statusOf(own)).to.equal(503);
    expect(own.problems()).to.match(/line 2: a file cannot be included/);
  });
});
