import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'chai';
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from 'jose';

import type { Verdict } from '../../../../../src/engine/pipeline/exchange/authentication/authenticator.js';
import {
  JwtAuthenticator,
  type JwtOptions,
} from '../../../../../src/controls/authentication/jwt/jwt-authenticator.js';
import {
  fixedKeys,
  RemoteKeys,
  type SigningKeys,
} from '../../../../../src/controls/authentication/jwt/signing-keys.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';
import { KnownKeySets } from '../../../../../src/controls/authentication/jwt/known-key-sets.js';
import { claimOf } from '../../../../../src/controls/authentication/jwt/claims.js';
import { BusNode } from '../../../../../src/engine/base/threads/message-bus.js';
import { workerBusOf } from '../../../../support/linked-buses.js';
import { jwtStep } from '../../../../../src/controls/authentication/jwt/step.js';
import { controlServices } from '../../../../support/engine/access-fixture.js';
import type { UpstreamTarget } from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';

const BEARER = { type: 'header', name: 'authorization', prefix: 'Bearer ' } as const;
const NOW_MS = 1_800_000_000_000;
const NOW = NOW_MS / 1000;
const ISSUER = 'https://issuer.test';

interface Signer {
  readonly jwk: Record<string, unknown>;
  sign(claims: JWTPayload, withKid?: boolean): Promise<string>;
}

async function signer(kid: string): Promise<Signer> {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  return {
    jwk: { ...(await exportJWK(publicKey)), kid, alg: 'ES256' },
    sign: (claims, withKid = true) =>
      new SignJWT({ iss: ISSUER, aud: 'shop', exp: NOW + 60, sub: 'alice', ...claims })
        .setProtectedHeader({ alg: 'ES256', ...(withKid && { kid }) })
        .sign(privateKey),
  };
}

describe('bearer tokens', () => {
  let first: Signer;
  let second: Signer;
  let nowMs: number;

  before(async () => {
    [first, second] = await Promise.all([signer('one'), signer('two')]);
  });

  beforeEach(() => {
    nowMs = NOW_MS;
  });

  function authenticator(options: Partial<JwtOptions> = {}): JwtAuthenticator {
    return new JwtAuthenticator({
      realm: 'shop',
      issuer: ISSUER,
      audiences: ['shop'],
      algorithms: ['ES256'],
      leewaySeconds: 0,
      places: [BEARER],
      requiredClaims: [],
      scopes: [],
      claimHeaders: [],
      userClaim: 'sub',
      forwardToken: true,
      keys: fixedKeys([first.jwk, second.jwk]),
      now: () => nowMs,
      ...options,
    });
  }

  function sendRequest(tested: JwtAuthenticator, token: string): Verdict | Promise<Verdict> {
    return tested.authenticate(new FakeExchange({ headers: { authorization: `bearer ${token}` } }));
  }

  it('are requested without a word of errors when there is none', () => {
    expect(authenticator().authenticate(new FakeExchange())).to.deep.include({
      status: 401,
      challenges: ['Bearer realm="shop"'],
    });
  });

  it('may follow the scheme after several spaces', async () => {
    expect(await sendRequest(authenticator(), `  ${await first.sign({})}`)).to.include({ user: 'alice' });
  });

  for (const [claims, isIdToken] of [
    [{ typ: 'ID', scope: 'openid' }, true],
    [{ token_use: 'id' }, true],
    [{ nonce: '1' }, true],
    [{ at_hash: '1' }, true],
    [{ nonce: '1', typ: 'Bearer' }, false],
    [{ nonce: '1', token_use: 'access' }, false],
    [{ nonce: '1', scp: 'orders' }, false],
  ] as const)
    it(`with ${JSON.stringify(claims)} count as ${isIdToken ? 'ID' : 'access'} tokens`, async () => {
      const token = await first.sign(claims);
      const verdicts = [
        await sendRequest(authenticator(), token),
        await sendRequest(authenticator({ allowIdTokens: true }), token),
      ];
      expect(verdicts.map(({ allowed }) => allowed)).to.deep.equal([!isIdToken, true]);
    });

  it('meet an email requirement unless the address is unverified, and name the claim otherwise', async () => {
    const email = { claim: 'email', values: ['a@shop.test'] };
    const resultOf = async (claims: JWTPayload, requiredClaims = [email]): Promise<string> => {
      const verdict = await sendRequest(authenticator({ requiredClaims }), await first.sign(claims));
      return verdict.allowed ? 'allowed' : verdict.detail;
    };
    expect(await resultOf({})).to.equal('the claim email is missing');
    expect(await resultOf({ email: 'a@shop.test' })).to.equal('allowed');
    const anyStatus = { claim: 'email_verified', values: ['true', 'false'] };
    for (const status of [false, 'false']) {
      const claims = { email: 'a@shop.test', email_verified: status };
      expect(await resultOf(claims)).to.include('email_verified is false');
      expect(await resultOf(claims, [email, anyStatus])).to.equal('allowed');
    }
  });

  for (const [claims, requiredClaims, isAllowed] of [
    [{ aud: 'other' }, [], false],
    [{ aud: ['other'] }, [{ claim: 'exp', values: [] }], false],
    [{ aud: undefined }, [], true],
    [{ aud: 'other' }, [{ claim: 'sub', values: [] }], false],
    [{ aud: 'other', groups: ['staff'] }, [{ claim: 'groups', values: ['staff'] }], false],
    [{ aud: 'other', azp: 'other' }, [{ claim: 'azp', values: [] }], false],
    [{ aud: ['other', 'shop'] }, [{ claim: 'aud', values: ['shop'] }], true],
    [{ aud: 'account', azp: 'shop' }, [{ claim: 'azp', values: ['shop'] }], true],
    [{ aud: 'account', client_id: 'shop' }, [{ claim: 'client_id', values: ['shop'] }], true],
  ] as const)
    it(`with ${JSON.stringify(claims)} are ${isAllowed ? 'accepted' : 'refused'} without audiences, if ${JSON.stringify(requiredClaims)} is required`, async () => {
      const token = await first.sign(claims as JWTPayload);
      expect(await sendRequest(authenticator({ audiences: [], requiredClaims }), token)).to.include(
        isAllowed ? { allowed: true } : { status: 401, detail: 'the token is for another audience' },
      );
    });

  it('pass on no unverified email, unless the policy accepts that', async () => {
    const passedOn = async (status: unknown, requiredClaims: JwtOptions['requiredClaims'] = []) => {
      const claimHeaders = [{ claim: 'email', header: 'X-Email' }];
      const verdict = await sendRequest(
        authenticator({ claimHeaders, userClaim: 'email', requiredClaims }),
        await first.sign({ email: 'a@shop.test', email_verified: status }),
      );
      return verdict.allowed && [verdict.user, verdict.identity, verdict.claim?.('email')];
    };
    const all = ['a@shop.test', ['x-email', 'a@shop.test'], 'a@shop.test'];
    for (const status of [false, 'false']) expect(await passedOn(status)).to.deep.equal(['', [], undefined]);
    for (const status of [true, undefined]) expect(await passedOn(status)).to.deep.equal(all);
    expect(await passedOn(false, [{ claim: 'email_verified', values: ['true', 'false'] }])).to.deep.equal(
      all,
    );
  });

  it('report who it is, once verified without another verification until they expire', async () => {
    const tested = authenticator({
      claimHeaders: [
        { claim: 'realm_access.roles', header: 'X-Roles' },
        { claim: 'https://a.test/team', header: 'X-Team' },
        { claim: 'missing', header: 'X-Missing' },
        { claim: 'evil', header: 'X-Evil' },
      ],
    });
    const token = await first.sign({
      realm_access: { roles: ['a', 'b'] },
      'https://a.test/team': 7,
      evil: 'a\r\nx-admin: 1',
    });
    const admission = { allowed: true, user: 'alice', identity: ['x-roles', 'a,b', 'x-team', '7'] };
    expect(await sendRequest(tested, token)).to.deep.include(admission);
    expect(sendRequest(tested, token)).to.deep.include(admission);
    nowMs += 61_000;
    expect(await sendRequest(tested, token)).to.deep.include({
      status: 401,
      challenges: ['Bearer realm="shop", error="invalid_token", error_description="the token has expired"'],
    });
  });

  for (const [what, claims, reason] of [
    ['another issuer', { iss: 'https://evil.test' }, 'the token is from another issuer'],
    ['another audience', { aud: 'bank' }, 'the token is for another audience'],
    ['a later time', { nbf: NOW + 10 }, 'the token is not valid yet'],
  ] as const) {
    it(`are refused when they are for ${what}`, async () => {
      const token = await first.sign(claims);
      expect(await sendRequest(authenticator(), token)).to.include({ status: 401, detail: reason });
    });
  }

  it('may be a little late when a leeway is given', async () => {
    const token = await first.sign({ exp: NOW - 5 });
    expect(await sendRequest(authenticator(), token)).to.include({ allowed: false });
    expect(await sendRequest(authenticator({ leewaySeconds: 10 }), token)).to.include({ allowed: true });
  });

  it('are refused when they are unsigned, damaged, or signed in another way or by somebody else', async () => {
    const token = await first.sign({});
    const [, payload = ''] = token.split('.');
    const unsigned = `${Buffer.from('{"alg":"none"}').toString('base64url')}.${payload}.`;
    const outsider = await (await signer('one')).sign({});
    for (const bad of [unsigned, `${token}x`, 'x', outsider, `${token.slice(0, -8)}AAAAAAAA`])
      expect(await sendRequest(authenticator(), bad)).to.include({ allowed: false, status: 401 });
    expect(await sendRequest(authenticator({ algorithms: ['RS256'] }), token)).to.include({ status: 401 });
  });

  it('are none when there are two, of which the backend could take the other one', async () => {
    const token = `Bearer ${await first.sign({})}`;
    const exchange = new FakeExchange({ headers: { authorization: [token, 'Bearer forged'] } });
    expect(authenticator().authenticate(exchange)).to.include({ allowed: false });
  });

  it('need not name their key', async () => {
    const tested = authenticator();
    expect(await sendRequest(tested, await first.sign({}, false))).to.include({ allowed: true });
    expect(await sendRequest(tested, await second.sign({}, false))).to.include({ allowed: true });
    expect(await sendRequest(tested, await (await signer('x')).sign({}, false))).to.include({ status: 401 });
  });

  it('without a wanted scope or claim are forbidden, and the client receives which scope it needs', async () => {
    const scoped = authenticator({ scopes: ['read', 'write'] });
    expect(await sendRequest(scoped, await first.sign({ scope: 'read other' }))).to.deep.include({
      status: 403,
      challenges: [
        'Bearer realm="shop", error="insufficient_scope", error_description="the token lacks a required scope", scope="read write"',
      ],
    });
    expect(await sendRequest(scoped, await first.sign({ scope: 'write read' }))).to.include({
      allowed: true,
    });
    expect(await sendRequest(scoped, await first.sign({ scp: ['read', 'write'] }))).to.include({
      allowed: true,
    });
    const claimed = authenticator({
      requiredClaims: [
        { claim: 'groups', values: ['ops', 'dev'] },
        { claim: 'email', values: [] },
      ],
    });
    expect(await sendRequest(claimed, await first.sign({ groups: ['dev'], email: 'a@b.c' }))).to.include({
      allowed: true,
    });
    expect(await sendRequest(claimed, await first.sign({ groups: ['dev'] }))).to.include({ status: 403 });
    expect(await sendRequest(claimed, await first.sign({ groups: 'sales', email: 'a@b.c' }))).to.include({
      status: 403,
    });
  });

  it('come from a cookie or the query as well, and leave neither there nor in the log', async () => {
    const tested = authenticator({
      forwardToken: false,
      places: [
        { type: 'cookie', name: 'token' },
        { type: 'query', name: 'access_token' },
      ],
    });
    const token = await first.sign({});
    const byCookie = new FakeExchange({ headers: { cookie: `a=1; token=${token}; b=2` } });
    const byQuery = new FakeExchange({ target: `/a?b=1&access%5Ftoken=${token}&c=2` });
    for (const exchange of [byCookie, byQuery]) {
      expect(await tested.authenticate(exchange)).to.include({ allowed: true });
      tested.strip?.(exchange.request);
    }
    expect(byCookie.request.fields.get('cookie')).to.equal('a=1; b=2');
    expect(byQuery.request.path).to.equal('/a?b=1&c=2');
    expect(byQuery.originalPath).to.equal('/a?b=1&c=2');
  });

  for (const [form, allowed] of [
    [{ key_ops: ['sign', 'verify'] }, true],
    [{ use: 'jwt-svid' }, true],
    [{ use: 'sig', key_ops: [] }, true],
    [{ use: 'sig', key_ops: null }, true],
    [{ key_ops: [] }, false],
    [{ use: 'sig', key_ops: ['encrypt'] }, false],
    [{ use: 'x509-svid' }, false],
  ] as const)
    it(`are ${allowed ? '' : 'not '}verified by a key with ${JSON.stringify(form)}`, async () => {
      const keys = remoteKeys(() => Promise.resolve(JSON.stringify({ keys: [{ ...first.jwk, ...form }] })));
      expect(await sendRequest(authenticator({ keys }), await first.sign({}))).to.include({ allowed });
    });

  it('have claims whose names contain dots at any level', () => {
    const nested = { 'a.b': { c: 1, 'd.e': 2 }, a: { b: { c: 3 }, 'b.c': 4 } };
    expect(['a.b.c', 'a.b.d.e', 'a.b.x', 'a.constructor'].map((name) => claimOf(nested, name))).to.deep.equal(
      [3, 2, undefined, undefined],
    );
    expect(claimOf({ ...nested, 'a.b.c': 5 }, 'a.b.c')).to.equal(5);
  });

  function remoteKeys(load: () => Promise<string>, share?: ReturnType<KnownKeySets['share']>): RemoteKeys {
    return new RemoteKeys({ load, onFault: () => undefined, now: () => nowMs, ...(share && { share }) });
  }

  it('are verified by the newest keys of another worker, only during an outage and with equal trust', async () => {
    const main = new BusNode();
    const shareOf = (trust: string) => new KnownKeySets(workerBusOf(main)).share('issuer', () => trust);
    const setOf = ({ jwk }: Signer) => JSON.stringify({ keys: [jwk] });
    const slowFetch = shareOf('ca').beginFetch();
    shareOf('ca').beginFetch()(setOf(first));
    slowFetch(setOf(second));
    const token = await first.sign({});
    const verdictWith = (load: () => Promise<string>, trust = 'ca') =>
      sendRequest(authenticator({ keys: remoteKeys(load, shareOf(trust)) }), token);
    const refused = () => Promise.reject(new Error('ECONNREFUSED'));
    expect(await verdictWith(refused)).to.include({ allowed: true });
    expect(await verdictWith(refused, 'another ca')).to.include({ status: 503 });
    expect(await verdictWith(() => delay(1_100, setOf(second)))).to.include({ status: 401 });
    expect(await verdictWith(refused)).to.include({ status: 401 });
    expect(await verdictWith(() => Promise.resolve(setOf(first)))).to.include({ allowed: true });
    expect(await verdictWith(() => Promise.resolve('<html>'))).to.include({ allowed: true });
    expect(await verdictWith(() => Promise.resolve('{"keys":[]}'))).to.include({ status: 503 });
    expect(await verdictWith(refused)).to.include({ status: 503 });
  }).timeout(15_000);

  it('have keys that policies share only with equal namespace, URL and trust', () => {
    const shares: ReturnType<KnownKeySets['share']>[] = [];
    const keySets = new KnownKeySets(new BusNode());
    const share = keySets.share.bind(keySets);
    keySets.share = (...given) => shares[shares.push(share(...given)) - 1]!;
    const shareOf = (policy: string, address = {}, ca = 'ca') => {
      const upstream = () => ({ tls: { ca } }) as unknown as UpstreamTarget;
      jwtStep.compile(
        {
          type: 'jwt',
          realm: '',
          audiences: [],
          algorithms: [],
          leewayMs: 0,
          places: [BEARER],
          requiredClaims: [],
          scopes: [],
          claimHeaders: [],
          userClaim: 'sub',
          forwardToken: true,
          keys: { upstream: 'issuer', scheme: 'https', authority: 'issuer.test', path: '/keys', ...address },
        },
        {
          ...controlServices({ keySets, upstream }),
          key: `authentication/${policy}`,
          memory: new SharedArrayBuffer(0),
        },
      );
      return shares.at(-1)!;
    };
    shareOf('shop/a').beginFetch()('keys');
    expect(shareOf('shop/b').latest()).to.equal('keys');
    expect(shareOf('other/a').latest()).to.equal(undefined);
    expect(shareOf('shop/a', {}, 'another ca').latest()).to.equal(undefined);
    for (const address of [{ scheme: 'http' }, { authority: 'b.test' }, { path: '/b' }, { upstream: 'b' }])
      expect(shareOf('shop/a', address).latest()).to.equal(undefined);
  });

  describe('of an issuer that publishes its keys', () => {
    let published: readonly Signer[];
    let loads: number;
    let isDown: boolean;
    let faults: string[];
    let keys: SigningKeys;
    let tested: JwtAuthenticator;

    beforeEach(() => {
      published = [first];
      loads = 0;
      isDown = false;
      faults = [];
      keys = new RemoteKeys({
        load: () => {
          loads++;
          return isDown
            ? Promise.reject(new Error('ECONNREFUSED'))
            : Promise.resolve(JSON.stringify({ keys: published.map(({ jwk }) => jwk) }));
        },
        onFault: (problem) => faults.push(problem),
        now: () => nowMs,
      });
      tested = authenticator({ keys });
    });

    it('are good with a key that it has just begun to use, and unknown keys do not make it work', async () => {
      expect(await sendRequest(tested, await first.sign({}))).to.include({ allowed: true });
      published = [first, second];
      expect(await sendRequest(tested, await second.sign({}))).to.include({ allowed: false });
      nowMs += 10_000;
      expect(await sendRequest(tested, await second.sign({}))).to.include({ allowed: true });
      const outsider = await signer('three');
      for (let i = 0; i < 5; i++) await sendRequest(tested, await outsider.sign({}));
      expect(loads).to.equal(2);
    });

    it('count on while it is gone, and are closed out when it never was there', async () => {
      isDown = true;
      expect(await sendRequest(tested, await first.sign({}))).to.include({ allowed: false, status: 503 });
      isDown = false;
      nowMs += 1_000;
      expect(await sendRequest(tested, await first.sign({}))).to.include({ allowed: true });
      isDown = true;
      nowMs += 40 * 60_000;
      expect(await sendRequest(tested, await first.sign({ exp: nowMs / 1000 + 60 }))).to.include({
        allowed: true,
      });
      expect(faults).to.deep.equal(['ECONNREFUSED', 'ECONNREFUSED']);
    });

    for (const isReplaced of [true, false])
      it(`are bad once it has ${isReplaced ? 'replaced' : 'withdrawn'} their key`, async () => {
        const token = await first.sign({ exp: NOW + 3600 });
        expect(await sendRequest(tested, token)).to.include({ allowed: true });
        published = isReplaced ? [second] : [];
        nowMs += 5 * 60_000;
        // Finds out that there are other keys, in the background.
        await sendRequest(tested, token);
        await new Promise(setImmediate);
        expect(await sendRequest(tested, token)).to.include({ allowed: false });
      });
  });
});
