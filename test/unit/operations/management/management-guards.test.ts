import { PassThrough } from 'node:stream';

import { expect } from 'chai';

import { createLogger } from '../../../../src/shared/telemetry/logger.js';
import type { ActionGate } from '../../../../src/operations/management/action-gate.js';
import { adviceHandlers } from '../../../../src/operations/management/advice-handlers.js';
import { cacheHandler } from '../../../../src/operations/management/cache-handler.js';
import { dashboardHandlers } from '../../../../src/operations/management/dashboard-handlers.js';
import { ManagementServer } from '../../../../src/operations/management/management-server.js';
import { purgeAction } from '../../../../src/operations/management/purge-action.js';
import { tailHandler, tailReply } from '../../../../src/operations/management/tail-handler.js';
import { openResponse, type TestRequest } from '../../../support/send-request.js';

/** Every source is busy or fails, so a request that passes all guards gets 409, 429 or 500. */
const fail = (): never => {
  throw new Error('the request has passed');
};
const routePrefixes = (): undefined => undefined;
const OPTIONS = {
  address: '127.0.0.1',
  port: 0,
  handlers: {
    '/tail': tailHandler(
      { isFull: true, routePrefixes, normalisedPath: fail, loggedHeaders: fail, open: fail },
      'replica',
    ),
    '/cache': cacheHandler({ report: fail, inspect: fail }),
    ...dashboardHandlers({} as never),
    ...adviceHandlers({ state: { observingUntilMs: 1 }, routePrefixes, observe: fail }, () => []),
  },
  actions: { '/purge': purgeAction({ purge: fail }, createLogger('silent')) },
  signedActions: { '/signed': fail },
};
const gate: ActionGate = {
  admit: (token) => Promise.resolve(token === 'right' ? { caller: 'ann' } : { status: 403, reason: 'wrong' }),
};
const REMOTE = { host: 'gateway.test' };
const TOKEN = { authorization: 'right' };

async function statusOf(
  { port }: ManagementServer,
  options: TestRequest,
  body?: string,
): Promise<number | undefined> {
  const response = await openResponse(port, { ...options, body });
  response.destroy();
  return response.statusCode;
}

describe('the guards of the management port', () => {
  let gated: ManagementServer;
  let ungated: ManagementServer;

  before(async () => {
    gated = await ManagementServer.listen({ ...OPTIONS, gate });
    ungated = await ManagementServer.listen(OPTIONS);
  });

  after(() => Promise.all([gated.close(), ungated.close()]));

  for (const [path, passed] of Object.entries({
    '/tail': 429,
    '/trickster/routes': 500,
    '/cache?url=http://a.test/': 500,
    '/cache?host=a.test': 500,
    '/trickster/advice': 200,
    '/trickster/advise': 409,
  }))
    it(`serve ${path} only through localhost or with a token`, async () => {
      for (const [headers, status] of [
        [{}, passed],
        [{ ...REMOTE, ...TOKEN }, passed],
        [{ ...REMOTE, authorization: 'wrong' }, 403],
        [REMOTE, 401],
        [{ via: '1.1 proxy' }, 401],
        [{ forwarded: 'for=192.0.2.1' }, 401],
        [{ 'x-forwarded-for': '192.0.2.1' }, 401],
        [{ 'sec-fetch-site': 'cross-site' }, 401],
      ] as const)
        expect(await statusOf(gated, { path, headers }), JSON.stringify(headers)).to.equal(status);
      expect(await statusOf(ungated, { path, headers: { ...REMOTE, ...TOKEN } })).to.equal(403);
    });

  it('refuse invalid parameters', async () => {
    for (const [route, queries] of Object.entries({
      '/trickster/overview': ['since=a'],
      '/tail': ['host=[', 'route=a', 'status=6xx'],
      '/cache': ['url=a', 'most=1.5', 'most=0', 'most=1001'],
      '/trickster/advise': ['for=1ms', 'for=25h', 'route=a'],
    }))
      for (const query of queries)
        expect(await statusOf(gated, { path: `${route}?${query}` }), query).to.equal(400);
  });

  it('allow a change only by POST, with a token and known parameters', async () => {
    const purge = { method: 'POST', path: '/purge?everything', headers: TOKEN };
    expect(await statusOf(gated, purge)).to.equal(500);
    expect(await statusOf(ungated, purge)).to.equal(403);
    expect(await statusOf(gated, { ...purge, headers: {} })).to.equal(403);
    expect(await statusOf(gated, { ...purge, method: 'GET' })).to.equal(405);
    expect(await statusOf(gated, { ...purge, path: '/tail' })).to.equal(405);
    expect(await statusOf(gated, purge, 'namespaze=shop')).to.equal(400);
    expect(await statusOf(ungated, { method: 'POST', path: '/signed' })).to.equal(500);
  });

  it('refuse a form above 1 MiB, with or without a length', async () => {
    const [purge, bytes] = [{ method: 'POST', path: '/purge' }, 2 ** 20 + 1];
    expect(await statusOf(gated, { ...purge, headers: { 'content-length': bytes } })).to.equal(413);
    expect(
      await statusOf(gated, { ...purge, headers: { 'transfer-encoding': 'chunked' } }, 'a'.repeat(bytes)),
    ).to.equal(413);
  });
});

describe('the work that the management port accepts', () => {
  const caller = {};
  const urlOf = (query = ''): URL => new URL(`http://localhost/?${query}`);

  it('is one cache report at a time', async () => {
    const handler = cacheHandler({ report: () => new Promise(() => undefined), inspect: fail });
    void handler(urlOf('most=1'), caller);
    expect(await handler(urlOf('most=2'), caller)).to.include({ status: 503 });
  });

  it('is one observation at a time, also if two callers arrive together', async () => {
    const state: { observingUntilMs?: number } = {};
    const reply = await adviceHandlers({ state, routePrefixes, observe: fail }, () => [])[
      '/trickster/advise'
    ]?.(urlOf(), caller);
    state.observingUntilMs = 1;
    const output = new PassThrough();
    reply?.stream?.(output);
    expect([reply?.status, output.destroyed]).to.deep.equal([200, true]);
  });

  it('includes no queue for a slow reader of the tail', () => {
    const output = new PassThrough({ highWaterMark: 100 });
    tailReply((write) => {
      for (let line = 0; line < 1_000; line++) write([{ dropped: 1, replica: 'a' }]);
      return () => undefined;
    }).stream?.(output);
    const { writableLength } = output;
    output.destroy();
    expect(writableLength).to.be.within(1, 200);
  });
});
