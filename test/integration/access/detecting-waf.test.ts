import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { describeWithModSecurity } from '../../support/modsecurity.js';

const STRIPPED = {
  name: 'app',
  matches: [{ path: { value: '/app' } }],
  filters: [
    { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } } },
  ],
};
const HIDDEN_DOTS = '/app/..%2Fx';
const ENFORCING = 'SecRule ARGS:deny "@eq 1" "id:1,phase:1,ctl:ruleEngine=On,deny,status:403"';

for (const [mode, status] of [
  ['detect', 200],
  ['block', 400],
] as const)
  describeWithModSecurity(`similar paths, with a class's firewall in ${mode} mode`, function () {
    this.timeout(60_000);
    const fixture = new AccessFixture();
    fixture.service('app', (_request, response) => response.end());
    for (const name of ['class', 'policy', 'enforcing']) fixture.route(name, [STRIPPED, {}]);
    fixture.traffic('policy/app', { waf: { mode: 'detect', coreRuleSet: false } });
    fixture.traffic('enforcing/app', { waf: { mode: 'detect', coreRuleSet: false, rules: ENFORCING } });

    before(() =>
      fixture.start(1, {
        wafs: { all: { mode, core_rule_set: false } },
        defaults: { waf_name: 'all' },
        engine: { workers: 1, waf: { timeout: '50s' } },
      }),
    );
    after(() => fixture.stop());

    it(`respond with ${status} to a hidden dot segment in a rewritten path`, async () => {
      for (const host of ['class.test', 'policy.test'])
        expect((await fixture.send({ host, path: HIDDEN_DOTS })).status, host).to.equal(status);
    });

    it('are protected by a firewall in detect mode whose rule turns blocking on', async () => {
      for (const path of ['/app/x?deny=1', '/APP/x?deny=1'])
        expect((await fixture.send({ host: 'enforcing.test', path })).status, path).to.equal(403);
    });
  });
