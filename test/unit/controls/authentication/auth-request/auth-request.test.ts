import { setImmediate as nextTurn } from 'node:timers/promises';

import { expect } from 'chai';
import type { RequestPart } from '../../../../../src/controls/authentication/auth-request/config.js';
import {
  ServiceAuthenticator,
  type AuthRequestOptions,
} from '../../../../../src/controls/authentication/auth-request/step.js';
import { AuthenticationGuard } from '../../../../../src/engine/pipeline/exchange/authentication/authentication-guard.js';
import { PlainResponseHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { SUSPENDED } from '../../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { FakeExchange, fieldsOf } from '../../../../support/engine/fake-exchange.js';
import { PlayedService } from '../../../../support/engine/played-service.js';

describe('an authentication service queried about each request', () => {
  let service: PlayedService;
  let nowMs: number;
  let wheel: TimerWheel;

  beforeEach(() => {
    service = new PlayedService();
    nowMs = 0;
    wheel = new TimerWheel(20, () => nowMs);
  });

  function guardOf(options: Partial<AuthRequestOptions> = {}): AuthenticationGuard {
    return new AuthenticationGuard(
      new ServiceAuthenticator({
        key: 'authentication/shop/app',
        upstream: () => service,
        wheel,
        scheme: 'http',
        authority: 'auth.test',
        path: '/oauth2/auth',
        method: 'GET',
        timeoutMs: 1_000,
        setHeaders: [],
        responseHeaders: ['X-User'],
        clientHeaders: ['Set-Cookie'],
        failOpen: false,
        now: () => nowMs,
        ...options,
      }),
    );
  }

  /** Runs the guard until it has settled. */
  async function run(
    exchange: FakeExchange,
    guard: AuthenticationGuard,
    reply: () => void = () => undefined,
  ): Promise<FakeExchange> {
    const settled = new Promise<void>((resolve) => {
      exchange.onSettled = resolve;
    });
    expect(guard.admit(exchange)).to.equal(SUSPENDED);
    reply();
    await settled;
    return exchange;
  }

  it('is told of the request without its body, by the names that such services read', async () => {
    const headers = {
      cookie: 'session=1',
      'x-user': 'admin',
      'x-original-url': 'http://evil.test/',
      'if-none-match': '"a"',
      'content-type': 'text/plain',
    };
    const exchange = new FakeExchange({ method: 'POST', target: '/a?b=1', authority: 'a.test:80', headers });
    await run(exchange, guardOf({ setHeaders: [{ name: 'X-Tenant', value: 't' }] }), () => {
      service.sendResponse(200);
    });
    expect(service.requests).to.include({ method: 'GET', authority: 'auth.test', path: '/oauth2/auth' });
    expect(fieldsOf(service.requests!.fields)).to.deep.equal({
      'cdn-loop': 'trickster-gateway',
      cookie: 'session=1',
      'x-original-url': 'http://a.test:80/a?b=1',
      'x-original-uri': '/a?b=1',
      'x-forwarded-host': 'a.test:80',
      'x-original-method': 'POST',
      'x-forwarded-method': 'POST',
      'x-forwarded-uri': '/a?b=1',
      'x-auth-request-redirect': '/a?b=1',
      'x-real-ip': '192.0.2.1',
      'x-tenant': 't',
    });
  });

  it('tells the backend who it is and gives the client its cookie', async () => {
    const guard = guardOf({ userHeader: 'X-User' });
    const exchange = await run(new FakeExchange({ headers: { 'x-user': 'admin' } }), guard, () => {
      service.sendResponse(202, [
        'x-user',
        'alice',
        'x-internal',
        '1',
        'set-cookie',
        'a=1',
        'set-cookie',
        'b=2',
      ]);
    });
    expect(exchange.proceeded).to.equal(1);
    expect(exchange.caller?.user).to.equal('alice');
    expect(fieldsOf(exchange.request.fields)).to.deep.equal({ 'x-user': 'alice' });
    const response = new PlainResponseHead(200);
    guard.respond(exchange, response);
    exchange.sendResponse(response);
    expect(exchange.sent).to.deep.equal({ 'set-cookie': 'a=1 | b=2', 'cache-control': 'private' });
  });

  it('may replace the credentials that it was queried about', async () => {
    const exchange = new FakeExchange({ headers: { authorization: 'Bearer short' } });
    await run(exchange, guardOf({ responseHeaders: ['Authorization'] }), () => {
      service.sendResponse(200, ['authorization', 'Bearer long']);
    });
    expect(service.requests?.fields.get('authorization')).to.equal('Bearer short');
    expect(exchange.request.fields.getAll('authorization')).to.deep.equal(['Bearer long']);
  });

  it('sends a client that has to sign in to where that is done, with the way back', async () => {
    const signIn = { url: 'https://login.test/start?x=1', parameter: 'rd' };
    const exchange = new FakeExchange(
      {
        target: '/a?b=1&rd=//evil.test',
        headers: { 'x-forwarded-proto': 'https' },
      },
      { context: { trusted: true } },
    );
    await run(exchange, guardOf({ signIn }), () => {
      service.sendResponse(401, ['set-cookie', 'csrf=1']);
    });
    expect(exchange.status).to.equal(302);
    expect(exchange.sent).to.include({
      location: 'https://login.test/start?x=1&rd=https%3A%2F%2Fa.test%2Fa%3Fb%3D1%26rd%3D%2F%2Fevil.test',
      'set-cookie': 'csrf=1',
    });
  });

  for (const [url, location] of [
    ['/oauth2/start', '/oauth2/start?rd=http%3A%2F%2Fa.test%2Fa%3Fb'],
    ['https://{host}/start?back={path}', 'https://a.test/start?back=%2Fa%3Fb'],
    ['/start?rd=/home', '/start?rd=/home'],
  ] as const) {
    it(`writes the way back as ${url} wants it`, async () => {
      const exchange = new FakeExchange({ target: '/a?b' });
      await run(exchange, guardOf({ signIn: { url, parameter: 'rd' } }), () => {
        service.sendResponse(401);
      });
      expect(exchange.sent['location']).to.equal(location);
    });
  }

  it('does not send pictures and scripts there', async () => {
    const exchange = new FakeExchange({ headers: { 'sec-fetch-mode': 'no-cors' } });
    await run(exchange, guardOf({ signIn: { url: '/start', parameter: 'rd' } }), () => {
      service.sendResponse(401);
    });
    expect(exchange.status).to.equal(401);
  });

  it('gives gRPC clients a gRPC status instead', async () => {
    const exchange = new FakeExchange({ method: 'POST', headers: { 'content-type': 'application/grpc' } });
    await run(exchange, guardOf({ signIn: { url: '/start', parameter: 'rd' } }), () => {
      service.sendResponse(401);
    });
    expect(exchange.refusedWith?.status).to.equal(401);
  });

  it('has its denials passed on', async () => {
    const exchange = await run(new FakeExchange(), guardOf(), () => {
      service.sendResponse(403, ['content-type', 'text/html'], '<p>no</p>');
    });
    expect(exchange).to.include({ status: 403, body: '<p>no</p>' });
  });

  it('denies every client while it is down, late or broken', async () => {
    service.unavailable = true;
    expect((await run(new FakeExchange(), guardOf())).refusedWith?.status).to.equal(503);
    service.unavailable = false;
    expect(
      (
        await run(new FakeExchange(), guardOf(), () => {
          service.sendResponse(500);
        })
      ).refusedWith?.status,
    ).to.equal(503);
    const late = await run(new FakeExchange(), guardOf(), () => {
      nowMs = 2_000;
      wheel.advance();
    });
    expect(late.refusedWith?.status).to.equal(503);
    expect(service.aborted).to.equal(true);
  });

  it('lets everybody in by being down where that is wanted, without a name that the client made up', async () => {
    service.unavailable = true;
    const exchange = await run(
      new FakeExchange({ headers: { 'x-user': 'admin' } }),
      guardOf({ failOpen: true }),
    );
    expect(exchange.proceeded).to.equal(1);
    expect(exchange.request.fields.has('x-user')).to.equal(false);
  });

  describe('with failOpen', () => {
    type Reply = number | 'early' | 'protocol' | 'truncated' | 'connect' | 'timeout';
    async function play(replies: readonly Reply[]): Promise<void> {
      for (const reply of replies) {
        if (typeof reply === 'number') service.sendResponse(reply);
        else service.handler?.onUpstreamFailure({ kind: reply, detail: reply });
        await nextTurn();
      }
    }

    // A second reply is that to the probe.
    for (const [replies, isAdmitted] of [
      [['timeout'], true],
      [[500], true],
      [[502], true],
      [[503], true],
      [['connect', 'connect'], true],
      [['early', 'early'], true],
      [[501, 401], false],
      [[505, 401], false],
      [['connect', 401], false],
      [['early', 401], false],
      [['protocol', 200], false],
      [['truncated', 302], false],
    ] as const)
      it(`${isAdmitted ? 'admits' : 'refuses'} a request after ${replies.join(' and ')}`, async () => {
        const exchange = new FakeExchange();
        guardOf({ failOpen: true }).admit(exchange);
        await play(replies);
        expect([exchange.proceeded, exchange.refusedWith?.status]).to.deep.equal(
          isAdmitted ? [1, undefined] : [0, 503],
        );
      });

    for (const [title, headers, replies, proceeded] of [
      ['a session of 5 kB', { cookie: 'a'.repeat(5_000) }, [500], 1],
      ['a session of 5 kB', { cookie: 'a'.repeat(5_000) }, [502, 401], 0],
      ['an oversized header', { cookie: 'a'.repeat(9_000) }, [500, 401], 0],
      ['an oversized header', { cookie: 'a'.repeat(9_000) }, [500, 500], 1],
      ['a control character', { a: 'a\x01b' }, [500, 401], 0],
      ['a control character', { a: 'a\x01b' }, ['early', 401], 0],
    ] as const)
      it(`${proceeded ? 'admits' : 'refuses'} ${title} after ${replies.join(' and ')}, and repeats no other check`, async () => {
        const guard = guardOf({ failOpen: true });
        guard.admit(new FakeExchange({ headers: { cookie: 'ann' } }));
        await play([200]);
        const exchange = new FakeExchange({ headers });
        guard.admit(exchange);
        await play(replies);
        expect([exchange.proceeded, exchange.refusedWith?.status]).to.eql([
          proceeded,
          proceeded ? undefined : 503,
        ]);
        expect(service.requests?.fields.get('cookie')).not.to.equal('ann');
      });

    it("probes without the client's text, and does not pass its failure on to a request with the same key", async () => {
      const guard = guardOf({ failOpen: true, memory: { key: [], durations: new Map([[503, 1_000]]) } });
      const [first, second] = [
        new FakeExchange({ target: '/canary', headers: { a: 'canary' } }),
        new FakeExchange(),
      ];
      first.cdnLoop = 'canary';
      for (const exchange of [first, second]) guard.admit(exchange);
      await play(['early']);
      expect(service.requests?.fields.toList().toFlat().join())
        .to.contain('x-original-url')
        .and.not.contain('canary');
      await play([401, 200]);
      expect([first.proceeded, second.proceeded]).to.deep.equal([0, 1]);
    });
  });

  it('is not queried again for the same key while its response counts', async () => {
    const guard = guardOf({
      signIn: { url: '/start', parameter: 'rd' },
      memory: {
        key: [{ type: 'cookie', name: 'session' }],
        durations: new Map([
          [200, 1_000],
          [401, 1_000],
        ]),
      },
    });
    const request = (session: string, target = '/'): FakeExchange =>
      new FakeExchange({ target, headers: { cookie: `session=${session}; other=${String(nowMs)}` } });
    await run(request('a'), guard, () => {
      service.sendResponse(200, ['x-user', 'alice']);
    });
    await run(request('b', '/first'), guard, () => {
      service.sendResponse(401);
    });
    service.handler = undefined;
    nowMs = 900;
    expect((await run(request('a'), guard)).request.fields.get('x-user')).to.equal('alice');
    expect((await run(request('b', '/second'), guard)).sent['location']).to.contain('%2Fsecond');
    nowMs = 1_100;
    const requests = await run(request('a'), guard, () => {
      service.sendResponse(403);
    });
    expect(requests.status).to.equal(403);
  });

  describe('with cached decisions', () => {
    type Request = ConstructorParameters<typeof FakeExchange>[0];
    const COOKIE = { type: 'cookie', name: 's' } as const;
    const HEADER = { type: 'header', name: 'X-Token' } as const;
    const QUERY = { type: 'query', name: 't' } as const;
    const PATH = { type: 'path', name: '' } as const;
    const ALL = [COOKIE, HEADER, QUERY, PATH];
    const cookie = (value: string): Request => ({ headers: { cookie: value } });

    interface Case {
      readonly key: readonly RequestPart[];
      readonly first: Request;
      /** Default: like the first. */
      readonly second?: Request;
      readonly identity?: string[];
      readonly responseHeaders?: readonly string[];
      readonly userHeader?: string;
      readonly isShared?: true;
    }

    const UNLISTED = { key: [COOKIE], first: cookie('s=x'), responseHeaders: [] };
    const ADMIN = { ...cookie('s=x'), target: '/admin' };
    const BY_PATH = { key: [COOKIE, PATH], first: cookie('s=x') };
    const OTHER_QUERY = { ...cookie('s=x'), target: '/?admin=1' };
    const CASES: Readonly<Record<string, Case>> = {
      'one of the credentials': { key: ALL, first: { target: '/?t=1' }, isShared: true },
      'a key without credentials': { key: [PATH], first: {}, isShared: true },
      'absent credentials': { key: ALL, first: {} },
      'empty credentials': { key: ALL, first: { target: '/?t=', headers: { cookie: 's=', 'x-token': '' } } },
      'a cleared cookie': { key: ALL, first: cookie('s=""') },
      'a split cookie': { key: [COOKIE], first: cookie('s_0=a; s_1=b'), second: {} },
      'a split cookie beside a shared header': {
        key: ALL,
        first: { headers: { cookie: 's_0=a; s_1=b', 'x-token': 'tenant' } },
        second: { headers: { 'x-token': 'tenant' } },
      },
      'a header and no cookies': { key: ALL, first: { headers: { 'x-token': 'a' } }, isShared: true },
      'a repeated cookie': { key: [COOKIE], first: cookie('s=x; s=a'), second: cookie('s=x') },
      'a repeated parameter': { key: [QUERY], first: { target: '/?t=x&t=a' }, second: { target: '/?t=x' } },
      'no identity': { key: [COOKIE], first: cookie('s=x'), identity: [] },
      'an empty identity': { key: [COOKIE], first: cookie('s=x'), identity: ['x-user', ''] },
      'no identity, and the path in the key': {
        key: ALL,
        first: cookie('s=x'),
        identity: [],
        isShared: true,
      },
      'no identity, after a preflight': {
        ...BY_PATH,
        identity: [],
        first: { ...cookie('s=x'), method: 'OPTIONS' },
        second: cookie('s=x'),
      },
      'no identity, for another query': { ...BY_PATH, identity: [], second: OTHER_QUERY },
      'an identity, for another query': { ...BY_PATH, second: OTHER_QUERY, isShared: true },
      'no listed headers, for another query': { ...UNLISTED, second: OTHER_QUERY },
      'no listed headers': { ...UNLISTED, isShared: true },
      'no listed headers, for another path': { ...UNLISTED, second: ADMIN },
      'no listed headers, for another method': { ...UNLISTED, second: { ...cookie('s=x'), method: 'PUT' } },
      'no listed headers, for another host': {
        ...UNLISTED,
        second: { ...cookie('s=x'), authority: 'b.test' },
      },
      'only userHeader': { ...UNLISTED, userHeader: 'X-User', second: ADMIN, isShared: true },
      'an absent userHeader': { ...UNLISTED, userHeader: 'X-User', identity: [] },
      "ingress-nginx's usual key": {
        ...UNLISTED,
        key: [
          { type: 'host', name: '' },
          { type: 'header', name: 'Authorization' },
        ],
        first: { headers: { authorization: 'a' } },
        second: { headers: { authorization: 'a' }, target: '/b' },
      },
    };

    for (const [name, one] of Object.entries(CASES))
      for (const when of ['waiting', 'later'])
        it(`${one.isShared ? 'gives' : 'does not give'} a ${when} request an admission with ${name}`, async () => {
          const {
            key,
            first,
            second = first,
            identity = ['x-user', 'alice'],
            responseHeaders = ['X-User'],
          } = one;
          const guard = guardOf({
            responseHeaders,
            ...(one.userHeader !== undefined && { userHeader: one.userHeader }),
            memory: { key, durations: new Map([[200, 1_000]]) },
          });
          const [firstService, other] = [service, new FakeExchange(second)];
          const admitted = run(new FakeExchange(first), guard);
          service = new PlayedService();
          if (when === 'waiting') guard.admit(other);
          firstService.sendResponse(200, identity);
          expect((await admitted).proceeded).to.equal(1);
          if (when === 'later') guard.admit(other);
          await nextTurn();
          expect([other.proceeded, service.requests !== undefined]).to.deep.equal(
            one.isShared ? [1, false] : [0, true],
          );
        });
  });
});
