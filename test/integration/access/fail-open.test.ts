import type { IncomingMessage, ServerResponse } from 'node:http';
import { Http2ServerResponse } from 'node:http2';

import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import { describeWithModSecurity } from '../../support/modsecurity.js';
import { NO_LOAD_SHEDDING } from '../../support/no-load-shedding.js';
import { until } from '../../support/until.js';

const UNUSUAL = {
  'a large cookie': { cookie: `a=${'b'.repeat(6_000)}` },
  'a large CDN-Loop': { 'cdn-loop': 'b'.repeat(6_000) },
  'a byte outside ASCII': { 'x-a': 'a\xffb' },
};
const SERVICE_PROTOCOLS = { http1: 'http', http2: 'kubernetes.io/h2c' };

describeOverProtocols('an authentication service that fails open', (protocol) => {
  const fixture = new AccessFixture(protocol);
  let isDown = false;
  /** Like uWSGI, it drops a request that it cannot read. */
  const respond = ({ rawHeaders }: IncomingMessage, response: ServerResponse): void => {
    if (rawHeaders.includes('x-fatal') && response instanceof Http2ServerResponse)
      response.stream.session?.destroy();
    else if (isDown || !/^[ -~]{0,4096}$/.test(rawHeaders.join('')))
      response.destroy(new Error('unreadable'));
    else response.writeHead(401).end();
  };
  const services = Object.entries(SERVICE_PROTOCOLS).map(([name, appProtocol]) => {
    const port = { port: 80, appProtocol };
    return new FixtureService(name, [respond], { ports: [port] });
  });

  const halfDown = new FixtureService(
    'half',
    [503, 200].map((status) => (_request, response) => response.writeHead(status).end()),
  );

  before(async () => {
    fixture.service('app', (_request, response) => response.end());
    for (const service of [...services, halfDown]) {
      const { name } = service;
      fixture.object(await service.start());
      fixture.route(name);
      fixture.traffic(name, {
        authentication: { service: { backendRef: { name, port: 80 }, failOpen: true } },
      });
    }
    await fixture.start();
  });

  after(async () => {
    await fixture.stop();
    for (const service of [...services, halfDown]) service.stop();
  });

  it('allows no request while some requests keep breaking the shared HTTP/2 connection to the service', async () => {
    isDown = false;
    const client = async (index: number): Promise<void> => {
      const headers = index % 3 === 0 ? {} : { 'x-fatal': '1' };
      for (let round = 0; round < 8; round++)
        expect((await fixture.send({ host: 'http2.test', headers })).status).to.be.oneOf([401, 503]);
    };
    await Promise.all(Array.from({ length: 9 }, (_, index) => client(index)));
  });

  it('allows every request while one of two endpoints of the service responds with 503', async () => {
    for (let round = 0; round < 10; round++)
      expect((await fixture.send({ host: 'half.test' })).status).to.equal(200);
  });

  // Node's clients refuse to send a control character.
  const control = { headers: { 'x-a': 'a\x01b' }, isHttp10: true };
  for (const { name } of services) {
    const statusOf = async (request: object): Promise<number> =>
      (await fixture.send({ host: `${name}.test`, ...request })).status;

    it(`allows a request whose headers the service cannot read over ${name} only while the service is down`, async () => {
      for (isDown of [false, true]) {
        for (const [title, headers] of Object.entries(UNUSUAL))
          for (const isHttp2 of [false, true])
            expect(await statusOf({ headers, isHttp2 }), title).to.equal(isDown ? 200 : 503);
        expect(await statusOf(control)).to.be.oneOf(isDown ? [200, 400] : [400, 401, 503]);
        expect(await statusOf({})).to.equal(isDown ? 200 : 401);
      }
    });
  }
});

describeWithModSecurity('a firewall that fails open [extended]', () => {
  const fixture = new AccessFixture();
  /** Each backtracks up to PCRE's limit on each argument of `slow`. */
  const slowRules = Array.from(
    { length: 100 },
    (_, index) => `SecRule ARGS "@rx ^(a|a)+$" "id:${1001 + index},phase:1,pass"`,
  );
  const slow = {
    path: `/?${Array.from({ length: 80 }, (_, index) => `q${index}=${'a'.repeat(40)}b`).join('&')}`,
  };

  before(async () => {
    fixture.service('app', (_request, response) => response.end());
    const rules = [...slowRules, 'SecRule ARGS marker "id:1000,phase:1,deny,status:403"'].join('\n');
    for (const mode of ['block', 'detect']) {
      fixture.route(mode);
      fixture.traffic(mode, { waf: { mode, rules, coreRuleSet: false, failOpen: true } });
    }
    await fixture.start(2, { engine: { workers: 2, waf: { timeout: '2s' }, ...NO_LOAD_SHEDDING } });
    // While its first process starts, the firewall is unavailable.
    await until(
      async () => (await fixture.send({ host: 'block.test', path: '/?q=marker' })).status === 403,
      100,
      120_000,
    );
  });

  after(() => fixture.stop());

  it('refuses a request that makes its own inspection fail, except in detect mode', async () => {
    expect((await fixture.send({ host: 'block.test', ...slow })).status).to.equal(503);
    const queued = await Promise.all(
      Array.from({ length: 7 }, () => fixture.send({ host: 'block.test', ...slow })),
    );
    expect(queued.map(({ status }) => status)).to.deep.equal(Array(7).fill(503));
    expect((await fixture.send({ host: 'detect.test', ...slow })).status).to.equal(200);
  });
});
