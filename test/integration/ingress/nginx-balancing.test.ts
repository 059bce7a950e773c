import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import type { Response } from '../../support/ingress/fixture-service.js';
import { until } from '../../support/until.js';

const three = ['a', 'b', 'c'].map(
  (name): Response =>
    (_request, response) =>
      response.end(name),
);

describe('load balancing annotations of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const hashed = (name: string, variable: string) =>
    fixture.ingress(name, `upstream-hash-by: ${variable}`, { service: fixture.service(name, ...three) });
  const byUri = hashed('by-uri', '"${request_uri}-text"');
  const byHeader = hashed('by-header', '$host$http_x_user');
  const byAddress = hashed('by-address', '$binary_remote_addr');
  const byRoom = hashed('by-room', '$http_x_tenant$arg_room');
  const byEither = hashed('by-either', '$uri$cookie_id$arg_id$msec');
  const byUrl = hashed('by-url', '$scheme$host$request_uri');
  const byNothing = hashed('by-nothing', '$msec');
  const ewma = fixture.ingress('ewma', 'load-balance: ewma', {
    service: fixture.service(
      'ewma',
      // Far slower than the others, also on a busy machine.
      (_request, response) => setTimeout(() => response.end('slow'), 1_500),
      ...three,
    ),
  });

  // Which endpoint has a value depends on its address, which others have for the migrated form.
  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  const responsesOf = async (sendRequest: (index: number) => Promise<{ readonly body: string }>) => {
    const responses = [];
    // The endpoints have random ports. With this many values, none is left out by chance.
    for (let index = 0; index < 60; index += 1) responses.push((await sendRequest(index)).body);
    return new Set(responses).size;
  };

  it('send requests with the same hash key to one endpoint, and spread different keys over all', async () => {
    expect(await responsesOf(() => byUri.sendRequest('/one?a=1'))).to.equal(1);
    expect(await responsesOf((index) => byUri.sendRequest(`/one?a=${String(index)}`))).to.equal(3);
    expect(await responsesOf(() => byHeader.sendRequest('/', { headers: { 'x-user': 'alice' } }))).to.equal(
      1,
    );
    expect(
      await responsesOf((index) => byHeader.sendRequest('/', { headers: { 'x-user': String(index) } })),
    ).to.equal(3);
    expect(await responsesOf((index) => byAddress.sendRequest(`/${String(index)}`))).to.equal(1);
  });

  it('hash on all variables together', async () => {
    const inRoom = (tenant: unknown, room: unknown) =>
      byRoom.sendRequest(`/?room=${String(room)}`, { headers: { 'x-tenant': String(tenant) } });
    expect(await responsesOf((index) => inRoom('a', index))).to.equal(3);
    expect(await responsesOf((index) => inRoom(index, 'a'))).to.equal(3);
    expect(await responsesOf(() => inRoom('a', 'b'))).to.equal(1);
    expect(byRoom.problems()).to.deep.equal([]);
    // A missing value is empty, and `$uri` has no query.
    const withId = (index: number) =>
      index % 2 === 0
        ? byEither.sendRequest(`/?id=7&page=${index}`)
        : byEither.sendRequest('/', { headers: { cookie: 'id=7' } });
    expect(await responsesOf(withId)).to.equal(1);
    expect(byEither.problems()).to.match(/"\$msec" is not one of/);
  });

  it('hash on a whole URL without a report about $scheme', async () => {
    expect(await responsesOf(() => byUrl.sendRequest('/one'))).to.equal(1);
    expect(await responsesOf((index) => byUrl.sendRequest(`/${index}`))).to.equal(3);
    expect(byUrl.problems()).to.deep.equal([]);
  });

  it('report an unsupported variable in upstream-hash-by', async () => {
    expect(await responsesOf(() => byNothing.sendRequest())).to.equal(3);
    expect(byNothing.problems()).to.match(/"\$msec" is not one of/);
  });

  it('send most requests to endpoints that are fast', async () => {
    const bodyOfNext = async () => (await ewma.sendRequest()).body;
    await until(async () => (await Promise.all(Array.from({ length: 8 }, bodyOfNext))).includes('slow'));
    const responses = [];
    for (let index = 0; index < 30; index += 1) responses.push(await bodyOfNext());
    // Round robin would give it seven or eight.
    expect(responses.filter((body) => body === 'slow').length).to.be.at.most(4);
  });
});
