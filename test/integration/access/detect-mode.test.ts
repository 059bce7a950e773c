import { hash } from 'node:crypto';

import { expect } from 'chai';

import type { Detection } from '../../../src/operations/management/api/detections.js';
import { detectionsCommand } from '../../../src/tools/cli/detections-command.js';
import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';
import { diffOf } from '../../support/diff.js';
import * as k8s from '../../support/manifests.js';
import { Dice } from '../../support/seeded-random.js';
import { sendRequest } from '../../support/send-request.js';
import { until } from '../../support/until.js';

const COLOGNE = '192.0.2.1';
const LYON = '192.0.2.200';
const UNKNOWN = '203.0.113.1';
const GEOIP = { country_database: 'test/support/geoip/city.mmdb' };
const DETECT = { mode: 'detect' };
const OFFICE = { allow: [COLOGNE] };
const ONE_A_DAY = { limit: 1, window: '24h' };

/** Responds with the headers that it received, except those that differ for every request or route. */
function withEcho(fixture: AccessFixture): AccessFixture {
  fixture.service('app', ({ rawHeaders }, response) => {
    const lines = rawHeaders.flatMap((name, at) => (at % 2 === 0 ? `${name}: ${rawHeaders[at + 1]}` : []));
    response.end(lines.filter((line) => !/^(?:host|x-forwarded-host|forwarded):/i.test(line)).join('\n'));
  });
  return fixture;
}

function accessTo(fixture: AccessFixture) {
  return { mgmt: `http://127.0.0.1:${fixture.managementPort}` };
}

async function detectionsOf(fixture: AccessFixture, policy?: string): Promise<readonly Detection[]> {
  return JSON.parse(await detectionsCommand(policy, { ...accessTo(fixture), output: 'json' })) as Detection[];
}

describe('detect mode, beside no control and beside block', function () {
  this.timeout(60_000);
  const SITES = 16;
  const fixture = withEcho(new AccessFixture());
  const dice = new Dice(156);

  function generateControls(): (mode: string) => object {
    const keys = () =>
      dice.pick(['client_ip'], [], ['header:X-Key'], ['cookie:id', 'client_ip'], ['query:k']);
    const limits = Array.from({ length: 1 + dice.roll(3) }, () => ({
      keys: keys(),
      limit: 1 + dice.roll(12),
      window: '24h',
      ...(dice.chance(20) && { exceptAddresses: [COLOGNE] }),
    }));
    const [hasAcl, hasGeo, hasHeaders] = [dice.chance(30), dice.chance(30), dice.chance(30)];
    return (mode) => ({
      rateLimits: limits.map((limit) => ({ ...limit, mode })),
      ...(hasAcl && { ipACL: { deny: [UNKNOWN], mode } }),
      ...(hasGeo && { geoIP: { denyCountries: ['FR'], mode } }),
      ...(hasHeaders && { denyHeaders: [{ name: 'X-Key', patterns: ['c'], mode }] }),
    });
  }

  let entries = '';
  const stopTail = new AbortController();

  before(async () => {
    fixture.route('plain');
    for (let site = 0; site < SITES; site++) {
      const controls = generateControls();
      for (const mode of ['detect', 'block']) {
        fixture.route(`${mode}-${site}`);
        fixture.traffic(`${mode}-${site}`, controls(mode));
      }
    }
    await fixture.start(1, { geoip: GEOIP });
    const url = `${accessTo(fixture).mgmt}/trickster/tail?status=200`;
    const { body } = await fetch(url, { signal: stopTail.signal });
    void body
      ?.pipeThrough(new TextDecoderStream())
      .pipeTo(new WritableStream({ write: (text) => void (entries += text) }))
      .catch(() => undefined);
  });

  after(async () => {
    stopTail.abort();
    await fixture.stop();
  });

  /** Sends one request in both modes and without controls. Detect mode must make no difference. */
  async function isRefusedInBlockMode(site: number, client: string): Promise<boolean> {
    const path = `/?k=${dice.roll(2)}`;
    const headers = {
      'x-forwarded-for': client,
      cookie: `id=${dice.roll(2)}`,
      'x-key': dice.pick('a', 'b', 'c'),
      ...(dice.chance(30) && { x_key: 'other' }),
    };
    const sendTo = (route: string) => fixture.send({ host: `${route}.test`, path, headers });
    const [plain, detecting, blocking] = await Promise.all([
      sendTo('plain'),
      sendTo(`detect-${site}`),
      sendTo(`block-${site}`),
    ]);
    expect(detecting.status).to.equal(200);
    expect(detecting.body).to.equal(plain.body);
    expect(Object.keys(detecting.headers)).to.deep.equal(Object.keys(plain.headers));
    return blocking.status !== 200;
  }

  it('serves every request as without the controls, and counts what each of them refuses in block mode', async () => {
    let refusals = 0;
    for (let site = 0; site < SITES; site++) {
      const refusedByClient = new Map<string, number>();
      for (let sent = 0; sent < 20; sent++) {
        const client = dice.pick(COLOGNE, LYON, UNKNOWN);
        if (await isRefusedInBlockMode(site, client))
          refusedByClient.set(client, (refusedByClient.get(client) ?? 0) + 1);
      }
      const refused = [...refusedByClient.values()].reduce((sum, count) => sum + count, 0);
      refusals += refused;
      const policy = `shop/policy-${String(4 * site + 2).padStart(3, '0')}`;
      await until(async () => (await detectionsOf(fixture, policy)).every(({ checked }) => checked === 20));
      const detectedByClient = new Map<string, number>();
      for (const { name, count } of (await detectionsOf(fixture, policy)).flatMap(({ clients }) => clients))
        detectedByClient.set(name, (detectedByClient.get(name) ?? 0) + count);
      expect(detectedByClient, `site ${site}`).to.deep.equal(refusedByClient);
    }
    expect(refusals).to.be.within(50, 20 * SITES - 50);
  });

  it('counts refusals and detections alike in the metric', async () => {
    const countsOf = async (result: string): Promise<readonly string[]> => {
      const { body } = await sendRequest(fixture.metricsPort, { path: '/metrics' });
      const series =
        /^trickster_access_denials_total\{.*control="([^"]+)",route="[^"]+-(\d+)",result="(\w+)"\} (\d+)$/gm;
      return [...body.matchAll(series)]
        .filter((match) => match[3] === result)
        .map(([, control, site, , count]) => `${site} ${control} ${count}`)
        .sort();
    };
    const detected = await countsOf('detected');
    expect(detected.length).to.be.above(SITES);
    await until(async () => String(await countsOf('blocked')) === String(detected));
  });

  it('marks the requests in the tail', async () => {
    await until(() => /"wouldDeny":\["shop\/policy-\d+:rateLimits\[\d\]"\]/.test(entries));
  });
});

describe('detect mode', () => {
  const fixture = withEcho(new AccessFixture());
  const get = async (route: string, client: string, headers = {}, path = '/') =>
    fixture.send({ host: `${route}.test`, path, headers: { 'x-forwarded-for': client, ...headers } });
  const statusOf = async (...request: Parameters<typeof get>) => (await get(...request)).status;
  const policy = (route: string, spec: object, name = route): void => {
    fixture.object(k8s.trafficPolicy(`shop/${name}`, route, spec));
  };
  const site = (name: string, spec: object, rule: object = {}): void => {
    fixture.route(name, [rule]);
    policy(name, spec);
  };
  const detected = async (name: string, checked: number): Promise<Detection | undefined> => {
    await until(async () => (await detectionsOf(fixture, `shop/${name}`))[0]?.checked === checked);
    return (await detectionsOf(fixture, `shop/${name}`))[0];
  };

  before(async () => {
    const keys = ['header:Authorization', 'cookie:id', 'query:key', 'user'];
    site('keys', { authentication: { basic: BASIC }, rateLimits: [{ keys, ...ONE_A_DAY, ...DETECT }] });
    site('beside', {
      rateLimits: [
        { ...ONE_A_DAY, ...DETECT },
        { limit: 3, window: '24h' },
      ],
    });
    site('masking', { ipACL: { ...OFFICE, ...DETECT } });
    policy('masking', { rateLimits: [{ ...ONE_A_DAY, ...DETECT }] }, 'other');
    const authentication = { basic: BASIC, satisfy: 'any' };
    site('any', { authentication, ipACL: { ...OFFICE, ...DETECT } });
    site('any-block', { authentication, ipACL: OFFICE });
    const extensionRef = { group: 'trickstercache.org', kind: 'TricksterTrafficPolicy', name: 'required' };
    site(
      'required',
      { ipACL: { ...OFFICE, ...DETECT } },
      { filters: [{ type: 'ExtensionRef', extensionRef }] },
    );
    const missing = { allowFrom: { name: 'missing' }, ...DETECT };
    site('missing', { ipACL: missing, denyHeaders: [{ name: 'X-Bot', patterns: ['.+'] }] });
    site('no-database', { geoIP: { denyASNs: [64_500], ...DETECT } });
    site('invalid', { denyHeaders: [{ name: 'X-Bot', patterns: ['('], ...DETECT }] });
    const badPattern = [{ name: 'X-Bot', patterns: ['*bot*'], ...DETECT }];
    site('invalid-beside', { denyHeaders: [...badPattern, { name: 'X-Bot', patterns: ['.+'] }] });
    site('invalid-answer', { denyHeaders: badPattern, answer: { status: 503 } });
    const externalAuth = {
      protocol: 'HTTP',
      backendRef: { name: 'app', port: 80 },
      http: { allowedResponseHeaders: ['X-User'] },
    };
    const backendRefs = [{ name: 'app', port: 80, filters: [{ type: 'ExternalAuth', externalAuth }] }];
    site(
      'late-user',
      { rateLimits: [{ keys: ['header:X-User'], ...ONE_A_DAY, ...DETECT }] },
      { backendRefs },
    );
    site('country', { geoIP: { allowCountries: ['DE'], countryHeader: 'X-Country', ...DETECT } });
    site('enforced', { ipACL: { deny: [UNKNOWN] }, geoIP: { denyCountries: ['FR'] } });
    site('backend', { rateLimits: [{ ...ONE_A_DAY, count: 'Backend', ...DETECT }] });
    await fixture.start(2, { geoip: GEOIP });
  });

  after(() => fixture.stop());

  it('shows the values of headers, cookies and queries only as digests', async () => {
    const headers = { ...passwordOf('ann'), cookie: 'id=cookie-secret' };
    for (let sent = 0; sent < 4; sent++)
      expect(await statusOf('keys', LYON, headers, '/?key=query-secret')).to.equal(200);
    await detected('keys', 4);
    const text = await detectionsCommand('shop/keys', { ...accessTo(fixture), output: 'text' });
    const digest = hash('sha256', 'cookie-secret').slice(0, 12);
    expect(text).to.include('3 of 4 requests (75%)').and.include(`3  ${LYON}`);
    expect(text).to.include(`cookie:id=sha256:${digest}`).and.include('user=ann');
    expect(text).to.not.match(/secret|Basic/);
  });

  it('leaves an enforced limit of the same policy as it is', async () => {
    const responses = [];
    for (let sent = 0; sent < 4; sent++) responses.push(await get('beside', LYON));
    expect(responses.map(({ status }) => status)).to.deep.equal([200, 200, 200, 429]);
    for (const { headers } of responses) expect(headers['ratelimit']).to.match(/^"beside-1";r=\d;t=\d+$/);
  });

  it("does not hide requests from another policy's limit", async () => {
    for (let sent = 0; sent < 3; sent++) expect(await statusOf('masking', LYON)).to.equal(200);
    expect((await detected('masking', 3))?.detected).to.equal(3);
    expect((await detected('other', 3))?.detected).to.equal(2);
  });

  it('replaces no credentials under satisfy: any', async () => {
    expect(await statusOf('any-block', COLOGNE)).to.equal(200);
    expect(await statusOf('any', COLOGNE)).to.equal(401);
    expect(await statusOf('any', LYON, passwordOf('ann'))).to.equal(200);
  });

  it('satisfies an ExtensionRef', async () => {
    expect(await statusOf('required', LYON)).to.equal(200);
  });

  it('closes no route if the control cannot be applied, and keeps the enforced ones', async () => {
    for (const route of ['missing', 'no-database', 'invalid'])
      expect(await statusOf(route, LYON), route).to.equal(200);
    expect(await statusOf('missing', LYON, { 'x-bot': '1' })).to.equal(403);
  });

  it('skips only the invalid entry of a policy', async () => {
    expect(await statusOf('invalid-beside', LYON)).to.equal(200);
    expect(await statusOf('invalid-beside', LYON, { 'x-bot': '1' })).to.equal(403);
    expect(await statusOf('invalid-answer', LYON)).to.equal(503);
  });

  it("closes no route whose backendRef's ExternalAuth sets the key of the limit", async () => {
    expect(await statusOf('late-user', LYON)).to.equal(200);
  });

  it('still replaces the country header of a client', async () => {
    const { body } = await get('country', LYON, { 'x-country': 'DE' });
    expect(body)
      .to.match(/^x-country: FR$/im)
      .and.not.match(/^x-country: DE$/im);
    expect((await detected('country', 1))?.keys).to.deep.equal([{ name: 'country=FR', count: 1 }]);
  });

  it('counts backend requests without refusing them', async () => {
    for (let sent = 0; sent < 3; sent++) expect(await statusOf('backend', LYON)).to.equal(200);
    expect((await detected('backend', 3))?.detected).to.equal(2);
  });

  it('names the policies to choose from', async () => {
    const error: unknown = await detectionsOf(fixture, 'shop/enforced').catch((thrown: unknown) => thrown);
    expect(String(error)).to.match(/shop\/enforced has no control in detect mode. Choose from .*shop\/keys/);
  });

  describe('explain --client', () => {
    const explain = (route: string, client: string) =>
      explainCommand([`http://${route}.test:${fixture.httpPort}/`], { ...accessTo(fixture), client });

    it('agrees with the responses', async () => {
      for (const client of [COLOGNE, LYON, UNKNOWN]) {
        const isRefused = (await explain('enforced', client)).includes(`The client ${client} is refused`);
        expect(isRefused, client).to.equal((await statusOf('enforced', client)) === 403);
      }
      expect(await explain('enforced', LYON)).to.include('shop/enforced geoIP - denied (country=FR)');
    });

    it('tells detect mode and satisfy: any from a refusal', async () => {
      expect(await explain('masking', LYON))
        .to.include('would be denied')
        .and.not.include('is refused');
      expect(await explain('any-block', COLOGNE)).to.include('needs no credentials');
      expect(await explain('any-block', LYON)).to.include('needs credentials');
    });

    it('refuses what is no address', async () => {
      const error: unknown = await explain('enforced', '10.0.0.0/8').catch((thrown: unknown) => thrown);
      expect(String(error)).to.include('The client "10.0.0.0/8" is not an IP address');
    });
  });
});

describe('diff of detect mode', () => {
  const siteWith = (...specs: readonly object[]): string =>
    k8s.yamlOf([
      k8s.gatewayClass(),
      k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: 80 }]),
      k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
      k8s.serviceAt('shop/web', 8080),
      ...specs.map((spec) => k8s.trafficPolicy('shop/guard', 'web', spec)),
    ]);
  const kindsOf = (before: string, after: string) => diffOf(before, after).findings.map(({ kind }) => kind);

  for (const [field, controlIn] of Object.entries({
    ipACL: (mode: string) => ({ ...OFFICE, mode }),
    rateLimits: (mode: string) => [{ ...ONE_A_DAY, mode }],
    denyHeaders: (mode: string) => [{ name: 'X-Bot', patterns: ['.+'], mode }],
  }))
    it(`calls a change of ${field} to detect unprotected, and a new one in detect mode no protection`, () => {
      const detecting = siteWith({ [field]: controlIn('detect') });
      const blocking = siteWith({ [field]: controlIn('block') });
      expect(kindsOf(blocking, detecting)).to.include('unprotected');
      expect(kindsOf(detecting, blocking)).to.include('protected');
      expect(kindsOf(siteWith(), detecting)).to.deep.equal(['settings']);
    });
});
