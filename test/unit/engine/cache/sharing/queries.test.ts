import { expect } from 'chai';

import { CacheKeys } from '../../../../../src/engine/cache/keys/cache-keys.js';
import { permitQuery, permitResult } from '../../../../../src/engine/cache/sharing/query-gate.js';
import type { Caller } from '../../../../../src/engine/pipeline/exchange/authentication/caller.js';
import { directivesOf } from '../../../../../src/engine/pipeline/exchange/caching/cache-directives.js';
import type { Exchange } from '../../../../../src/engine/pipeline/exchange/exchange.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { responseChangesOf } from '../../../../../src/engine/pipeline/filters/policy-response-headers.js';
import type { CachePolicy } from '../../../../../src/shared/ir/cache-policy.js';
import { CACHING_POLICY } from '../../../../support/engine/cache-harness.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

type Headers = Readonly<Record<string, string | readonly string[]>>;

interface Given {
  readonly policy?: Partial<CachePolicy>;
  /** What the steps before the cache do. */
  readonly steps?: (exchange: Exchange) => void;
}

function queryOf(headers: Headers, { policy: changes, steps }: Given = {}) {
  const policy = { ...CACHING_POLICY, ...changes };
  const [keys, responseOperations] = [new CacheKeys('', policy), responseChangesOf(policy)];
  const plan = {
    policy,
    keys,
    responseOperations,
    bypass: undefined,
    stripper: undefined,
    reloads: undefined,
  };
  const exchange: Exchange = new FakeExchange({ headers });
  steps?.(exchange);
  return { exchange, plan, permit: permitQuery(exchange, plan) };
}

/** The tenant's key, or the reason for a bypass. */
function keyOf(headers: Headers, given?: Given): string {
  const { permit } = queryOf(headers, given);
  return typeof permit === 'string' ? permit : permit.tenant.key;
}

/** The headers that other clients get, or why they get nothing. */
function resultOf(fields: string[], given?: Given, headers: Headers = {}): readonly string[] | string {
  const { exchange, plan, permit } = queryOf(headers, given);
  if (typeof permit === 'string') throw new Error(permit);
  const result = permitResult({ permit, plan }, exchange, { status: 200, fields: new FieldList(fields) });
  return typeof result === 'string' ? result : result.fields.toFlat();
}

function signIn(user: string): (exchange: Exchange) => void {
  const caller: Caller = { user, principal: user, identity: ['x-user', user], credentialHeader: 'x-token' };
  return (exchange) => {
    exchange.caller = caller;
    exchange.request.fields.set('x-user', user);
  };
}

describe('the sharing of time-series data between queries', () => {
  it('keeps the stored key format for requests without additional headers', () => {
    const usual = { accept: '*/*', 'user-agent': 'Grafana', 'x-panel-id': '4', 'x-forwarded-host': 'a.test' };
    expect(keyOf(usual)).to.equal('');
    expect(keyOf({ ...usual, 'x-scope-orgid': 'a' })).to.equal('[[[],[],[],["a"],[],[],[],[],[]],[]]');
    expect(keyOf(usual, { steps: signIn('ann') })).to.equal(
      '[[[],[],[],[],[],[],[],[],[]],["x-user","ann"]]',
    );
  });

  it('gives different keys to different forwarded headers', () => {
    const requests: readonly Headers[] = [
      {},
      { 'x-team': '' },
      { 'x-team': ['a', 'b'] },
      { 'x-team': ['b', 'a'] },
      { accept: ['*/*', 'application/csv'] },
      { accept: 'application/csv' },
      { 'x-forwarded-host': 'b.test' },
      { 'x-forwarded-user': 'ann' },
      { 'x-grafana-id': 'token' },
      { 'x-grafana-org-id': '2' },
    ];
    expect(new Set(requests.map((headers) => keyOf(headers))).size).to.equal(requests.length);
  });

  it('changes the key when a header is no longer ignored', () => {
    const policy = { seriesIgnoredHeaders: ['accountid'] };
    expect(keyOf({ accountid: '1' }, { policy }))
      .to.equal(keyOf({}, { policy }))
      .and.not.equal(keyOf({}));
  });

  it('keeps a header of key.headers in the key, even if it is irrelevant or a step removes it', () => {
    const policy = { keyHeaders: ['user-agent'] };
    const steps = ({ request }: Exchange): void => {
      request.fields.remove('user-agent');
    };
    for (const given of [{ policy }, { policy, steps }])
      expect(keyOf({ 'user-agent': 'a' }, given)).to.not.equal(keyOf({ 'user-agent': 'b' }, given));
  });

  it('gives authenticated users one key under Shared only if their other headers are equal, and refuses Vary on an identity header', () => {
    const policy = { keyAuthenticated: 'shared' } as const;
    const of = (user: string, accountid: string): string =>
      keyOf({ 'x-token': user, cookie: `id=${user}`, accountid }, { policy, steps: signIn(user) });
    expect(of('ann', '1')).to.equal(of('bob', '1')).and.not.equal(of('bob', '2'));
    expect(resultOf(['vary', 'X-User'], { policy, steps: signIn('ann') })).to.equal('series-vary');
    expect(resultOf(['vary', 'X-User'], { steps: signIn('ann') })).to.deep.equal(['vary', 'X-User']);
  });

  it('obeys a filter that bypasses the cache or forbids storing', () => {
    expect(keyOf({}, { steps: (exchange) => (directivesOf(exchange).bypass = 'filter') })).to.equal('filter');
    expect(resultOf([], { steps: (exchange) => (directivesOf(exchange).refusal = 'set-cookie') })).to.equal(
      'set-cookie',
    );
  });

  it('does not share Set-Cookie, or the headers that the private directive lists', () => {
    const control = ['cache-control', 'private="x-quota"'];
    expect(resultOf([...control, 'x-quota', '5', 'set-cookie', 'a=1'])).to.deep.equal(control);
  });

  it('shares a result with Vary only if the policy keys that header or ignores Vary, and none that the policy marks private', () => {
    const vary = ['vary', 'User-Agent'];
    expect(resultOf(vary)).to.equal('series-vary');
    expect(resultOf(vary, { policy: { keyHeaders: ['user-agent'] } })).to.deep.equal(vary);
    expect(resultOf(vary, { policy: { vary: 'ignore' } })).to.deep.equal(vary);
    const responseHeaders = [{ operation: 'set', name: 'cache-control', value: 'private' }] as const;
    expect(resultOf([], { policy: { responseHeaders } })).to.equal('private');
  });
});
