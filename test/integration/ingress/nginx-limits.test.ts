import type { ServerResponse } from 'node:http';

import { expect } from 'chai';

import { IngressFixture, type FixtureIngress } from '../../support/ingress/ingress-fixture.js';
import type { Response } from '../../support/ingress/fixture-service.js';
import { sendRequest } from '../../support/send-request.js';
import { until } from '../../support/until.js';

/** Responses that wait for {@link letGo}, those of both gateways of the fixture. */
const waiting: ServerResponse[] = [];
const hold: Response = (_request, response) => waiting.push(response);

async function letGo(requests: number): Promise<void> {
  await until(() => waiting.length === 2 * requests);
  for (const response of waiting.splice(0)) response.end();
}

describe('limits of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  fixture.ingress('per-second', '{limit-rps: 1, limit-burst-multiplier: 3}');
  const perMinute = fixture.ingress('per-minute', 'limit-rpm: 1');
  const excepted = fixture.ingress('excepted', '{limit-rpm: 1, limit-whitelist: 127.0.0.0/8}');
  const connections = fixture.ingress('connections', 'limit-connections: 2', {
    service: fixture.service('connections', hold),
  });
  const held = fixture.ingress('held', '{limit-rate: 2, limit-rate-after: 1}', {
    service: fixture.service('held', (_request, response) => response.end('x'.repeat(4096))),
  });
  const overall = fixture.ingress(
    'overall',
    '{global-rate-limit: 2, global-rate-limit-window: 24h, global-rate-limit-key: "$http_x_tenant"}',
  );
  const unlimited = fixture.ingress('unlimited', '{global-rate-limit: 2, global-rate-limit-key: "$msec"}');
  const unread = fixture.ingress('unread', 'limit-rps: many');

  before(() => fixture.start());
  after(() => fixture.stop());

  const statusesOf = async (ingress: FixtureIngress, times: number) => {
    const statuses = [];
    for (let time = 0; time < times; time += 1) statuses.push((await ingress.sendRequest()).status);
    return statuses;
  };

  it('respond with 503 once a client has used its burst plus one request', async () => {
    const begun = performance.now();
    // A migrated policy does not refill gradually, so only the Ingress gets these requests.
    const send = () => sendRequest(fixture.ports, { host: 'per-second.test', path: '/' });
    let allowed = 0;
    let response = await send();
    for (; response.status === 200 && allowed < 20; allowed++) response = await send();
    expect([response.status, response.headers['retry-after']]).to.deep.equal([503, '1']);
    // Each second that the requests take allows one more.
    expect(allowed).to.be.within(4, 4 + Math.floor((performance.now() - begun) / 1000));
    expect(await statusesOf(perMinute, 7)).to.deep.equal([200, 200, 200, 200, 200, 200, 503]);
  });

  it('respond with 429 beyond a global limit, which counts by its key', async () => {
    const of = async (tenant: string) =>
      (await overall.sendRequest('/', { headers: { 'x-tenant': tenant } })).status;
    expect([await of('a'), await of('a'), await of('a'), await of('b')]).to.deep.equal([200, 200, 429, 200]);
  });

  it('do not apply to the addresses in limit-whitelist', async () => {
    expect(await statusesOf(excepted, 7)).to.deep.equal(Array.from({ length: 7 }, () => 200));
  });

  it("count a client's concurrent requests for limit-connections", async () => {
    const received = [connections.sendRequest(), connections.sendRequest()];
    await until(() => waiting.length === 4);
    expect((await connections.sendRequest()).status).to.equal(503);
    await letGo(2);
    for (const one of received) expect((await one).status).to.equal(200);
    const next = connections.sendRequest();
    await letGo(1);
    expect((await next).status).to.equal(200);
  });

  it('throttle a response to limit-rate after limit-rate-after', async () => {
    const begun = performance.now();
    expect((await held.sendRequest()).body).to.have.length(4096);
    expect(performance.now() - begun).to.be.greaterThan(800);
  });

  it('fail closed if an annotation is invalid', async () => {
    expect((await unread.sendRequest()).status).to.equal(503);
    expect(unread.problems()).to.match(/must be a whole number/);
    expect((await unlimited.sendRequest()).status).to.equal(503);
    expect(unlimited.problems()).to.have.length(2);
  });
});
