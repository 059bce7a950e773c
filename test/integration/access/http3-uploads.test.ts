import type { IncomingMessage, ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { describeWithHttp3 } from '../../support/client-protocols.js';
import { digestOf, patterned } from '../../support/engine/http3-fixture.js';
import { describeWithModSecurity, signalInspectors } from '../../support/modsecurity.js';
import { until } from '../../support/until.js';

/** Two of them exceed the window of a new connection. */
const BODY = patterned(1_000_000);
const DIGEST = digestOf(BODY);

function sendDigest(request: IncomingMessage, response: ServerResponse): void {
  void buffer(request).then((body) => response.end(digestOf(body)));
}

/** All requests share one connection. Returns the digests of what the backend has received. */
function upload(fixture: AccessFixture, name: string, count: number): Promise<readonly string[]> {
  const headers = { 'content-type': 'application/octet-stream' };
  const send = async (): Promise<string> =>
    (await fixture.send({ host: `${name}.test`, method: 'POST', headers, body: BODY })).body;
  return Promise.all(Array.from({ length: count }, send));
}

const digests = (count: number): readonly string[] => Array<string>(count).fill(DIGEST);

describeWithHttp3('paused uploads on an HTTP/3 connection', () => {
  let fixture: AccessFixture;
  /** The responses of the backend `narrow` and of the login service that the test has not sent yet. */
  let held: ServerResponse[];
  let isHolding: boolean;

  function hold(response: ServerResponse): void {
    if (isHolding) held.push(response);
    else response.end();
  }

  function release(): void {
    isHolding = false;
    for (const response of held) response.end();
  }

  // The window of a connection grows as it is used, so each test has a new one.
  beforeEach(async () => {
    [fixture, held, isHolding] = [new AccessFixture('HTTP/3'), [], true];
    fixture.service('app', sendDigest);
    fixture.service('login', (_request, response) => {
      hold(response);
    });
    fixture.service('narrow', (request, response) => {
      if (request.method === 'GET') hold(response);
      else sendDigest(request, response);
    });
    fixture.route('plain');
    fixture.route('queue', [{ backendRefs: [{ name: 'narrow', port: 80 }] }]);
    fixture.traffic('narrow', {
      targetRefs: [{ kind: 'Service', name: 'narrow' }],
      backends: { concurrency: { maxRequests: 2 } },
    });
    const externalAuth = { protocol: 'HTTP', backendRef: { name: 'login', port: 80 }, http: {} };
    fixture.route('login', [{ filters: [{ type: 'ExternalAuth', externalAuth }] }]);
    await fixture.start();
  });
  afterEach(() => fixture.stop());

  it("do not block those that have left the backend's queue", async () => {
    expect(await upload(fixture, 'queue', 8)).to.deep.equal(digests(8));
  });

  it('complete with a later upload after all of them have waited in the queue [extended]', async () => {
    const slow = [1, 2].map(() => fixture.send({ host: 'queue.test' }));
    await until(() => held.length === 2);
    const paused = upload(fixture, 'queue', 3);
    const later = upload(fixture, 'plain', 1);
    release();
    await Promise.all(slow);
    expect([...(await paused), ...(await later)]).to.deep.equal(digests(4));
  });

  it('do not block another upload while they wait for a login service', async () => {
    const paused = upload(fixture, 'login', 3);
    await until(() => held.length > 0);
    expect(await upload(fixture, 'plain', 1)).to.deep.equal(digests(1));
    release();
    expect(await paused).to.deep.equal(digests(3));
  });
});

describeWithHttp3('over HTTP/3,', () => {
  describeWithModSecurity('uploads that wait for the firewall', () => {
    const fixture = new AccessFixture('HTTP/3');
    let arrived = 0;
    fixture.service('app', (request, response) => {
      if (request.headers.host === 'firewall.test') arrived++;
      sendDigest(request, response);
    });
    fixture.route('plain');
    fixture.route('firewall');
    // The firewall reads the beginning of each body, and pauses the rest during the inspection.
    const waf = { coreRuleSet: false, rules: 'SecRule ARGS:q "@streq bad" "id:1,phase:2,deny"' };
    fixture.traffic('firewall', {
      waf: { ...waf, maxBodySize: '16Ki', maxUploadSize: '16Ki', partialInspection: 'all' },
    });
    before(() => fixture.start(1, { engine: { workers: 1, waf: { timeout: '50s' } } }));
    after(() => fixture.stop());

    it('do not block another upload [extended]', async () => {
      // This starts the inspector for large requests, and leaves the window as it is.
      const headers = { 'content-type': 'application/octet-stream' };
      await fixture.send({ host: 'firewall.test', method: 'POST', headers, body: BODY.subarray(0, 10_000) });
      signalInspectors('SIGSTOP');
      const paused = upload(fixture, 'firewall', 4);
      try {
        expect([await upload(fixture, 'plain', 1), arrived]).to.deep.equal([digests(1), 1]);
      } finally {
        signalInspectors('SIGCONT');
      }
      expect(await paused).to.deep.equal(digests(4));
    });
  });
});
