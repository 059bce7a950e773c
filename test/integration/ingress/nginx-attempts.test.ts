import { expect } from 'chai';

import { IngressFixture, type FixtureIngress } from '../../support/ingress/ingress-fixture.js';
import type { Response } from '../../support/ingress/fixture-service.js';

const silent: Response = () => undefined;
const broken: Response = (request) => request.socket.destroy();
/** Once it has received everything: what is still being sent cannot be sent again. */
const failing: Response = (request, response) => {
  request.resume().on('end', () => response.writeHead(502).end('bad'));
};

describe('timeout and retry annotations of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const served = (name: string, annotations: string, reply: Response) =>
    fixture.ingress(name, annotations, { service: fixture.service(name, reply) });
  const read = served('read', 'proxy-read-timeout: 1', silent);
  const plain = served('plain', '{proxy-next-upstream: error timeout, proxy-read-timeout: 1}', broken);
  const bare = served('bare', '', broken);
  const half = fixture.ingress('half', '', {
    service: fixture.service('half', broken, (_request, response) => response.end()),
  });
  const off = served('off', 'proxy-next-upstream: "off"', broken);
  const tries = served('tries', 'proxy-next-upstream-tries: 2', broken);
  const status = served('status', 'proxy-next-upstream: error http_502', failing);
  const all = served('all', 'proxy-next-upstream: http_502 non_idempotent', failing);
  const unread = served('unread', 'proxy-next-upstream: sometimes', failing);

  before(() => fixture.start());
  after(() => fixture.stop());

  /** Requests that the backend has got, those for the migrated form left out. */
  const attemptsOf = async ({ sendRequest, service }: FixtureIngress, method = 'GET') => {
    const before = service.requests.length;
    const { status: hasResponse } = await sendRequest('/', { method });
    return [hasResponse, service.requests.length - before];
  };

  it('respond with 504 when a backend is silent for too long', async () => {
    expect((await read.sendRequest()).status).to.equal(504);
  });

  it('retry a request that got no response, as often as configured', async () => {
    expect(await attemptsOf(plain)).to.deep.equal([503, 3]);
    expect(await attemptsOf(tries)).to.deep.equal([503, 2]);
    expect(await attemptsOf(off)).to.deep.equal([503, 1]);
  });

  it('retry a GET by default, but not a POST', async () => {
    expect(await attemptsOf(bare)).to.deep.equal([503, 3]);
    expect(await attemptsOf(bare, 'POST')).to.deep.equal([503, 1]);
    for (let request = 0; request < 4; request++) expect((await half.sendRequest()).status).to.equal(200);
  });

  it('retry on a listed status, and retry a POST only if that is configured', async () => {
    expect(await attemptsOf(status)).to.deep.equal([502, 3]);
    expect(await attemptsOf(status, 'POST')).to.deep.equal([502, 1]);
    expect(await attemptsOf(all, 'POST')).to.deep.equal([502, 3]);
  });

  it('report an unknown condition in proxy-next-upstream', async () => {
    expect(await attemptsOf(unread)).to.deep.equal([502, 1]);
    expect(unread.problems()).to.match(/"sometimes" is not a valid condition/);
  });
});
