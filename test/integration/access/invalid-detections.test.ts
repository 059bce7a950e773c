import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import type { Detection } from '../../../src/operations/management/api/detections.js';
import { detectionsCommand } from '../../../src/tools/cli/detections-command.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const DETECT = { mode: 'detect' };
const ONE_A_DAY = { limit: 1, window: '24h' };
const NO_BOTS = { denyHeaders: [{ name: 'X-Bot', patterns: ['.+'] }] };

/** By the rule as `detections` names it. */
const INVALID: readonly (readonly [control: string, spec: object, problem: string])[] = [
  ['ipACL', { ipACL: { deny: ['127.0.0.300'], ...DETECT } }, 'spec.ipACL.deny[0]'],
  ['ipACL', { ipACL: { denyy: ['127.0.0.1'], ...DETECT } }, 'spec.ipACL.denyy'],
  ['ipACL', { ipACL: { denyFrom: { name: 'absent' }, ...DETECT } }, 'ConfigMap shop/absent'],
  ['ipACL', { ipACL: [{ deny: ['127.0.0.1'], ...DETECT }] }, 'spec.ipACL'],
  ['rateLimits[0]', { rateLimits: [{ limit: 1, window: '1d', ...DETECT }] }, 'spec.rateLimits[0].window'],
  ['rateLimits[0]', { rateLimits: [{ limit: 'ten', ...DETECT }, DETECT] }, 'spec.rateLimits[0].limit'],
  ['rateLimits[0]', { rateLimits: [{ limit: 1, per: '1m', ...DETECT }] }, 'spec.rateLimits[0].per'],
  ['rateLimits[0]', { rateLimits: [{ limit: 1, key: 'client_ip', ...DETECT }] }, 'spec.rateLimits[0].key'],
  ['rateLimits', { rateLimits: { limit: 1, ...DETECT } }, 'spec.rateLimits'],
  ['geoIP', { geoIP: { denyCountries: ['France'], ...DETECT } }, 'spec.geoIP.denyCountries[0]'],
];

describe('a rule in detect mode', function () {
  this.timeout(60_000);
  const origin = createServer(({ headers }, response) => response.end(String(headers['x-country'])));
  let gateway: TestGateway;

  const site = (port: number, spec?: object) => [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port }]),
    k8s.serviceAt('shop/web', (origin.address() as AddressInfo).port),
    k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
    ...(spec ? [k8s.trafficPolicy('shop/trial', 'web', spec)] : []),
  ];
  const serve = (spec?: object) => gateway.edit(site(gateway.ports.http, spec));
  const send = (headers: Record<string, string> = {}) => sendRequest(gateway.ports.http, { headers });
  const statusOf = async (headers?: Record<string, string>) => (await send(headers)).status;
  const detections = async () =>
    JSON.parse(await detectionsCommand(undefined, { mgmt: gateway.mgmt, output: 'json' })) as Detection[];
  const text = () => detectionsCommand(undefined, { mgmt: gateway.mgmt, output: 'text' });

  before(async () => {
    await once(origin.listen(0, '127.0.0.1'), 'listening');
    // The gateway starts, although the file has an error.
    gateway = await startGateway({
      objects: ({ http }) => site(http, INVALID[0]![1]),
      config: { listeners: { default: { trusted_proxies: ['127.0.0.1'] } } },
    });
  });
  beforeEach(() => serve());

  after(async () => {
    await gateway.stop();
    origin.close().closeAllConnections();
  });

  for (const [control, spec, problem] of INVALID)
    it(`is skipped and says why, and its policy applies: ${JSON.stringify(spec)}`, async () => {
      await serve(spec);
      expect([await statusOf(), await statusOf()]).to.deep.equal([200, 200]);
      await serve({ ...spec, ...NO_BOTS });
      expect([await statusOf(), await statusOf({ 'x-bot': '1' })]).to.deep.equal([200, 403]);
      const found = (await detections()).find((one) => one.control === control);
      expect(found?.problems?.join()).to.contain(problem);
    });

  it('is skipped if it is an invalid firewall, unless its rules may block', async () => {
    for (const [waf, status] of [
      [{ paranoiaLevel: 9 }, 200],
      [{ rules: 'Include /etc/passwd' }, 200],
      [{ paranoiaLevel: 9, rules: 'SecAction \\\n  "id:1,\\\n  phase: 1,\\\n  pass"\n' }, 200],
      [{ rulesFrom: { name: 'absent' } }, 500],
      [{ rules: 'SecRuleRemoveById 1 ipACL: {allow: [10.0.0.1]}' }, 500],
      [{ rules: 'SecRuleRemoveById 1\nrulesFrom:\n  name: rules\n' }, 500],
      [{ paranoiaLevel: 9, rules: `SecAction "id:1,pass,ctl:'ruleEngine=On'"` }, 500],
    ] as const) {
      await serve({ waf: { ...waf, ...DETECT }, ...NO_BOTS });
      expect(await statusOf(), JSON.stringify(waf)).to.equal(status);
    }
  });

  it('closes no route for an error elsewhere in a policy that only detects', async () => {
    await serve({ ipACL: { deny: ['127.0.0.1'], ...DETECT }, compression: { minSize: 'big' } });
    expect(await statusOf()).to.equal(200);
  });

  it('does not hide an invalid rule that is enforced, or a restriction that is indented into it', async () => {
    const login = { authentication: { basic: { usersFrom: { name: 'users' } } } };
    for (const spec of [
      {
        rateLimits: [
          { window: '1d', ...DETECT },
          { limit: 5, window: '1d' },
        ],
      },
      { ipACL: { deny: ['127.0.0.1'], ...DETECT, ...login } },
      { ipACL: { deny: ['127.0.0.1'], ...DETECT, ...login.authentication } },
      { ipACL: { deny: ['127.0.0.1'], ...DETECT, requestRewriter: [['header', 'delete', 'X-User']] } },
      { ipACL: { deny: ['127.0.0.1'], ...DETECT, targetSelectors: [{ kind: 'HTTPRoute' }] } },
      { denyHeaders: [{ name: 'X-Try', ...DETECT, patterns: ['a', ...NO_BOTS.denyHeaders] }] },
      { rateLimits: [{ ...ONE_A_DAY, ...DETECT, keys: ['client_ip', ONE_A_DAY] }] },
      { waf: { ...DETECT, rules: 'SecRuleRemoveById 1\nauthentication:\n  basic: {}\n' } },
      { waf: { ...DETECT, rulesfrom: { name: 'rules' } } },
      { waf: { ...DETECT, ruleFrom: 'rules' } },
      { ipACL: { deny: ['127.0.0.300'], mode: 'Detect' } },
    ]) {
      await serve();
      await serve(spec);
      expect(await statusOf(), JSON.stringify(spec)).to.equal(500);
    }
  });

  it("still removes a client's country header when it is skipped", async () => {
    for (const key of ['countryHeader', 'countryheader', 'contryHeader']) {
      await serve();
      await serve({ geoIP: { denyCountries: ['France'], [key]: 'X-Country', ...DETECT } });
      expect(await send({ 'x-country': 'DE' }), key).to.include({ status: 200, body: 'undefined' });
    }
  });

  it('keeps its position when an earlier one is skipped, and stops counting when it becomes invalid', async () => {
    const valid = { ...ONE_A_DAY, ...DETECT };
    await serve({ rateLimits: [{ ...valid, limit: 2 }, valid] });
    await serve({ rateLimits: [{ ...valid, window: '1d' }, valid] });
    for (let sent = 0; sent < 3; sent++) await send();
    await until(async () => (await detections())[1]?.checked === 3);
    expect(await text()).to.match(
      /^shop\/trial rateLimits\[0\]\nspec\.rateLimits\[0\]\.window .* is skipped\n\nshop\/trial rateLimits\[1\], in .*\n.*limit: 1; window: 24h.*\nIt would have refused 2 of 3 requests/,
    );
  });

  it('starts its figures anew when it changes back, is enforced in between, or is recreated', async () => {
    const acl = { deny: ['127.0.0.1'] };
    for (const between of [{ ipACL: { deny: ['192.0.2.1'], ...DETECT } }, { ipACL: acl }, undefined]) {
      await serve({ ipACL: { ...acl, ...DETECT } });
      expect((await detections())[0]?.checked).to.equal(0);
      await send();
      await until(async () => (await detections())[0]?.detected === 1);
      await serve(between);
    }
    await serve({ ipACL: { ...acl, ...DETECT } });
    expect((await detections())[0]?.checked).to.equal(0);
  });

  it('keeps a leading client among thousands, and says "at least"', async () => {
    await serve({ ipACL: { default: 'deny', ...DETECT } });
    const from = (client: string) => send({ 'x-forwarded-for': client });
    for (let sent = 0; sent < 10; sent++) await from('192.0.2.7');
    await until(async () => (await detections())[0]?.detected === 10);
    expect(await text()).to.match(/^ +10 {2}192\.0\.2\.7$/m);
    for (let high = 0; high < 22; high++)
      await Promise.all(Array.from({ length: 100 }, (_, low) => from(`10.0.${high}.${low}`)));
    await until(async () => (await detections())[0]?.detected === 2_210);
    expect(await text())
      .to.match(/client\n *at least 10 {2}192\.0\.2\.7\n/)
      .and.to.contain('at most 2,191  others')
      .and.to.match(/route\n +2,210 {2}HTTPRoute/);
  });
});
