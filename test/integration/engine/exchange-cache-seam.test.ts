import { expect } from 'chai';
import type { CachePolicy } from '../../../src/shared/ir/cache-policy.js';
import { FieldList } from '../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead, PlainResponseHead } from '../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../src/engine/pipeline/exchange/body/body-chunk.js';
import {
  FETCH,
  PASS,
  TAKEN,
  type ResponseCache,
} from '../../../src/engine/pipeline/exchange/caching/response-cache.js';
import type { ResponseTap } from '../../../src/engine/pipeline/exchange/exchange.js';
import { RELAY, INTERCEPT } from '../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { WeightedBackends } from '../../../src/engine/backends/upstream/weighted-backends.js';
import { fixtureSuite } from '../../support/engine/fixture-suite.js';
import { ok } from '../../support/engine/raw-origin.js';
import { until } from '../../support/until.js';

const policy: CachePolicy = {
  key: 'p',
  handler: 'proxycache',
  cacheName: 'c',
  keyHeaders: [],
  requestHeaders: [],
  responseHeaders: [],
  collapsedForwarding: 'basic',
  resultHeader: 'expose',
};

const source = { resume: () => undefined, cancel: () => undefined };

/** Notes what it hears; tests override what they need. */
class ProbeTap implements ResponseTap {
  readonly received: string[] = [];
  onHead: ResponseTap['onHead'] = (_exchange, head) => {
    this.received.push(`head ${String(head.status)}`);
    return RELAY;
  };
  onFailure: ResponseTap['onFailure'] = () => false;
  wants = false;

  onData(bodyChunk: BodyChunk): void {
    this.received.push(bodyChunk.copy().toString());
  }

  onEnd(): void {
    this.received.push('end');
  }

  onAbort(): void {
    this.received.push('abort');
  }

  wantsRest(): boolean {
    return this.wants;
  }
}

fixtureSuite('the seam between exchange and cache', ({ startFixture, responding, start }) => {
  async function cached(admit: ResponseCache['admit'], reply: string, extra: Partial<CachePolicy> = {}) {
    const origin = await responding(() => reply);
    const fixture = await startFixture({ cache: { admit } });
    fixture.route('/o', [origin.port]);
    const backend = fixture.backend('Service/test//o/80', { policy: { ...policy, ...extra } });
    fixture.rule('/', { backends: new WeightedBackends([backend]) });
    return { fixture, origin, client: await fixture.client() };
  }

  it('a tap receives the response and its end', async () => {
    const tap = new ProbeTap();
    const { client, fixture } = await cached((exchange) => {
      exchange.tap = tap;
      exchange.cacheResult = 'kmiss';
      return FETCH;
    }, ok('body'));
    expect((await client.get('/')).body).to.equal('body');
    expect(tap.received).to.deep.equal(['head 200', 'body', 'end']);
    expect(fixture.records[0]?.termination).to.equal('complete');
    client.destroy();
  });

  it('is not used without a caching policy', async () => {
    const { client } = await cached(() => TAKEN, ok('x'), { handler: 'proxy' });
    expect((await client.get('/')).body).to.equal('x');
    client.destroy();
  });

  it('responds by itself, at once or later, or passes after waiting', async () => {
    const { client, origin } = await cached((exchange) => {
      const hit = Buffer.from('stored');
      const respond = (): void => {
        const head = new PlainResponseHead(200, new FieldList(['x-hit', '1']), hit.length);
        exchange.respondHead(head, new BodyChunk().set(hit, 0, hit.length, true), source);
      };
      if (exchange.originalPath === '/now') respond();
      else if (exchange.originalPath === '/later') setImmediate(respond);
      else if (exchange.originalPath === '/wait')
        setImmediate(() => { exchange.forward(); }); // prettier-ignore
      else return PASS;
      return TAKEN;
    }, ok('fetched'));
    const bodies: string[] = [];
    for (const path of ['/now', '/later', '/wait', '/pass']) bodies.push((await client.get(path)).body);
    expect(bodies).to.deep.equal(['stored', 'stored', 'fetched', 'fetched']);
    expect(origin.requests).to.equal(2);
    client.destroy();
  });

  it('streams with back-pressure', async () => {
    const chunk = Buffer.alloc(256 * 1024, 'c');
    const chunks = 16;
    const { client } = await cached((exchange) => {
      let left = chunks;
      const bodyChunk = new BodyChunk();
      const push = (): void => {
        while (left > 0) {
          const outcome = exchange.respondData(bodyChunk.set(chunk, 0, chunk.length, --left === 0));
          if (outcome !== 0) return;
        }
      };
      const head = new PlainResponseHead(200, new FieldList(), chunk.length * chunks);
      if (exchange.respondHead(head, bodyChunk.clear(false), { resume: push, cancel: () => undefined }) === 0)
        push();
      return TAKEN;
    }, ok('x'));
    const response = await client.get('/');
    expect(response.body.length).to.equal(chunk.length * chunks);
    client.destroy();
  });

  it('intercepts a 304 and responds with what is stored', async () => {
    const tap = new ProbeTap();
    tap.onHead = (exchange, head) => {
      tap.received.push(`head ${String(head.status)}`);
      const stored = Buffer.from('stored');
      exchange.respondHead(
        new PlainResponseHead(200, new FieldList(), 6),
        new BodyChunk().set(stored, 0, 6, true),
        source,
      );
      return INTERCEPT;
    };
    const { client } = await cached((exchange) => {
      exchange.request.fields.set('if-none-match', '"e"');
      exchange.tap = tap;
      return FETCH;
    }, 'HTTP/1.1 304 Not Modified\r\nETag: "e"\r\n\r\n');
    expect((await client.get('/')).body).to.equal('stored');
    expect((await client.get('/')).body).to.equal('stored');
    expect(tap.received).to.deep.equal(['head 304', 'end', 'head 304', 'end']);
    client.destroy();
  });

  it('responds for a backend that fails (stale-if-error), or lets the gateway refuse', async () => {
    const tap = new ProbeTap();
    const { client } = await cached((exchange) => {
      exchange.tap = tap;
      return FETCH;
    }, 'nonsense\r\n\r\n');
    expect((await client.get('/')).status).to.equal(502);
    tap.onFailure = (exchange, status) => {
      tap.received.push(`failure ${String(status)}`);
      exchange.sendResponse(
        new PlainResponseHead(200, new FieldList(['x-stale', '1'])),
        Buffer.from('stale'),
      );
      return true;
    };
    expect((await client.get('/')).body).to.equal('stale');
    expect(tap.received).to.deep.equal(['abort', 'failure 502', 'abort']);
    client.destroy();
  });

  for (const wants of [true, false]) {
    it(`a client that leaves: the fetch ${wants ? 'goes on' : 'is aborted'} as the tap wants`, async () => {
      const tap = new ProbeTap();
      tap.wants = wants;
      const origin = await start((connection) => {
        connection.onRequest(() => {
          connection.send('HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhello');
        });
      });
      const fixture = await startFixture({
        cache: {
          admit: (exchange) => {
            exchange.tap = tap;
            return FETCH;
          },
        },
      });
      fixture.route('/o', [origin.port]);
      const backend = fixture.backend('Service/test//o/80', { policy });
      fixture.rule('/', { backends: new WeightedBackends([backend]) });
      const client = await fixture.client();
      client.send('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
      await client.until(() => client.text.endsWith('hello'));
      client.destroy();
      await until(() => fixture.records.length === 1);
      expect(fixture.records[0]?.termination).to.equal('client');
      if (wants) origin.connections[0]!.send('world');
      await until(() => ['end', 'abort'].includes(tap.received.at(-1) ?? ''));
      expect(tap.received).to.deep.equal(
        wants ? ['head 200', 'hello', 'world', 'end'] : ['head 200', 'hello', 'abort'],
      );
      expect(fixture.records).to.have.length(1);
    });
  }

  it('fetches for its own sake', async () => {
    const tap = new ProbeTap();
    const { client, fixture, origin } = await cached((exchange) => {
      fixture.runner.fetch(exchange, PlainRequestHead.of(exchange.request), tap);
      return PASS;
    }, ok('body'));
    await client.get('/');
    await until(() => tap.received.at(-1) === 'end');
    expect(tap.received).to.deep.equal(['head 200', 'body', 'end']);
    expect(origin.requests).to.equal(2);
    expect(fixture.records).to.have.length(1);
    client.destroy();
  });
});
