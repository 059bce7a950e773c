import { hash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';

import { expect } from 'chai';

import {
  PURGE_RELAYED,
  PURGE_TO_RELAY,
  PurgeResponder,
  RELAYS_PURGES,
} from '../../../../../src/engine/cache/admin/purge-responder.js';
import type { PurgeRequest } from '../../../../../src/shared/ir/purge-request.js';
import { CACHING_POLICY } from '../../../../support/engine/cache-harness.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';
import type { RequestFixture } from '../../../../support/engine/routing-fixture.js';
import { BusNode } from '../../../../../src/engine/base/threads/message-bus.js';
import { workerBusOf } from '../../../../support/linked-buses.js';
import { purgeRequest } from '../../../../support/purge-request.js';
import { RecordingLogger } from '../../../../support/recording-logger.js';

const ACCESS = {
  scope: 'shop/pages',
  allowFrom: ['10.0.0.0/8'],
  tokenDigests: ['secret', ''].map((token) => hash('sha256', token)),
};

interface Upload {
  /** Negative if the length is unknown. */
  readonly contentLength: number;
  readonly text: string;
}

function setUp({ isShared = false, fails = false } = {}) {
  const [bus, { logger, messages }] = [new BusNode(), new RecordingLogger()];
  const purged: PurgeRequest[] = [];
  const purge = (request: PurgeRequest): Promise<number> => {
    purged.push(request);
    return fails ? Promise.reject(new Error('the disk is full')) : Promise.resolve(3);
  };
  const responder = new PurgeResponder({ purge, isShared: () => isShared, bus: workerBusOf(bus), logger });
  const send = async (request: RequestFixture = {}, remoteAddress = '10.0.0.1', upload?: Upload) => {
    const exchange = new FakeExchange({ method: 'PURGE', ...request }, { context: { remoteAddress } });
    if (upload) {
      Object.assign(exchange.request, { contentLength: upload.contentLength });
      exchange.collectBody = (limit, done) => {
        done(upload.text.length > limit ? undefined : Buffer.from(upload.text));
      };
    }
    const isTaken = responder.takes(exchange, { ...CACHING_POLICY, tagHeaders: ['x-groups'] }, ACCESS);
    await setImmediate();
    expect(exchange.ended).to.equal(isTaken);
    const { status, cause, body, sent } = exchange;
    return { status, cause, sent, result: JSON.parse(body || '{}') as unknown };
  };
  return { send, purged, bus, messages };
}

describe('PurgeResponder', () => {
  const tokens = [
    [{ authorization: 'Bearer secret' }, 200],
    [{ authorization: 'bearer  secret' }, 200],
    [{ 'x-purge-token': 'secret' }, 200],
    [{}, 403],
    [{ 'x-purge-token': '' }, 403],
    [{ 'x-purge-token': 'secrets' }, 403],
    [{ authorization: 'Not-Bearer secret' }, 403],
    [{ authorization: 'Bearer secret more' }, 403],
  ] as const;
  for (const [headers, status] of tokens)
    it(`sends ${status} to an unlisted address with ${JSON.stringify(headers)}`, async () => {
      const { send, purged } = setUp();
      for (const method of ['PURGE', 'BAN'])
        expect(await send({ method, headers }, '192.0.2.1')).to.include({ status });
      expect(purged).to.have.length(status === 200 ? 2 : 0);
    });

  it('purges only within its policy', async () => {
    const { send, purged, messages } = setUp();
    const { result, sent } = await send({ headers: { 'x-groups': 'news' } });
    expect(purged).to.deep.equal([purgeRequest({ tags: ['news'], scope: 'shop/pages' })]);
    expect(result).to.deep.equal({ complete: true, objects: 3, replicas: 1 });
    expect(sent).to.include({ 'content-type': 'application/json', 'cache-control': 'no-store' });
    expect(messages).to.deep.equal([]);
  });

  it('purges nothing for other methods and invalid requests', async () => {
    const { send, purged } = setUp();
    expect(await send({ method: 'GET' })).to.include({ status: 0 });
    expect(await send({ authority: 'a b' })).to.deep.include({
      status: 400,
      result: { complete: false, problems: ['the URL is invalid'] },
    });
    expect(purged).to.deep.equal([]);
  });

  const uploads = [
    [{ contentLength: 4, text: 'news' }, 400],
    [{ contentLength: -1, text: 'news' }, 400],
    [{ contentLength: -1, text: '' }, 200],
  ] as const;
  for (const [upload, status] of uploads)
    it(`sends ${status} for the body ${JSON.stringify(upload)}`, async () => {
      const { send, purged } = setUp();
      expect(await send({}, undefined, upload)).to.include({ status });
      expect(purged).to.have.length(status === 200 ? 1 : 0);
    });

  it('runs at most 64 purges at a time', async () => {
    const { send } = setUp();
    const responses = await Promise.all(Array.from({ length: 65 }, () => send()));
    expect(responses.findIndex(({ status }) => status === 429)).to.equal(64);
    expect(responses.at(-1)?.cause).to.equal('purge-limit');
    expect(await send()).to.include({ status: 200 });
  });

  it('reports a purge that has failed', async () => {
    const { send, messages } = setUp({ fails: true });
    const result = { complete: false, objects: 0, replicas: 1, problems: ['the disk is full'] };
    expect(await send()).to.deep.include({ status: 503, result });
    expect(messages).to.deep.equal(['cache purge is incomplete']);
  });

  for (const isShared of [false, true])
    it(
      isShared ? 'leaves an unreachable replica to the shared tier' : 'reports an unreachable replica',
      async () => {
        const { send, bus } = setUp({ isShared });
        bus.publish(RELAYS_PURGES, true);
        bus.subscribe(PURGE_TO_RELAY, ({ id }) => {
          bus.publish(PURGE_RELAYED, {
            id: 'of another worker',
            outcome: { replicas: 0, objects: 0, problems: [] },
          });
          bus.publish(PURGE_RELAYED, { id, outcome: { replicas: 1, objects: 2, problems: ['unreachable'] } });
        });
        expect((await send()).result).to.include({ complete: isShared, objects: 5, replicas: 2 });
      },
    );
});
