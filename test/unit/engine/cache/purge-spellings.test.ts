import { expect } from 'chai';
import { CacheAdministration } from '../../../../src/engine/cache/admin/cache-administration.js';
import { MissReasons } from '../../../../src/engine/cache/admin/miss-reasons.js';
import type { PurgeRequest } from '../../../../src/shared/ir/purge-request.js';
import { CacheHarness } from '../../../support/engine/cache-harness.js';
import { trickResultOf } from '../../../support/engine/fake-exchange.js';

const NOTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: false, soft: false };
const FRESH = { 'cache-control': 'max-age=60' };
const utf8 = (text: string): string => Buffer.from(text).toString('latin1');

interface Stored {
  readonly host?: string;
  readonly target?: string;
  readonly tag?: string;
}

/** Stores a response, purges, and returns the cache status of the next request. */
async function statusAfter({ host = 'a.test', target = '/', tag }: Stored, purge: Partial<PurgeRequest>) {
  const harness = new CacheHarness();
  const request = { authority: host, target };
  const response = { headers: { ...FRESH, ...(tag !== undefined && { 'cache-tag': tag }) }, body: 'x' };
  harness.sendRequest(request, response);
  const caches = { stores: [harness.store], misses: new MissReasons(), policies: () => [] };
  await new CacheAdministration(caches).purge({ ...NOTHING, ...purge, atMs: harness.nowMs });
  return trickResultOf(harness.sendRequest(request, response));
}

describe('purges', () => {
  const FOUND: readonly (readonly [Stored, Partial<PurgeRequest>])[] = [
    [{ target: '/caf%c3%a9' }, { urls: ['http://a.test/caf%C3%A9'] }],
    [{ target: '/caf%C3%A9' }, { urls: ['http://a.test/caf%c3%a9'] }],
    [{ target: '/caf%c3%a9' }, { urls: ['https://a.test/café'] }],
    [{ target: utf8('/café') }, { urls: ['https://a.test/caf%C3%A9'] }],
    [{ target: '/~ann?q=%7e%2f' }, { urls: ['http://a.test/%7Eann?q=~%2F'] }],
    [{ target: '/?q=%27a%22' }, { urls: [`http://a.test/?q='a"`] }],
    [{ target: `/?q='a"` }, { urls: ['http://a.test/?q=%27a%22'] }],
    [{ target: '/caf%c3%a9/menu' }, { prefixes: ['http://a.test/café/'] }],
    [{ host: 'A.test.' }, { urls: ['http://a.test/'] }],
    [{ host: 'a.test.:8080' }, { urls: ['http://a.test:8080/'] }],
    [{ host: 'a.test:443' }, { urls: ['https://a.test/'] }],
    [{}, { urls: ['https://a.test.:443/'] }],
    [{ host: 'a.test.' }, { hosts: ['a.test'] }],
    [{}, { hosts: ['A.test.'] }],
    [{}, { hosts: ['a.test:443'] }],
    [{ host: 'xn--bro-hoa.test' }, { hosts: ['büro.test'] }],
    [{ tag: utf8('other, voilà-tout') }, { tags: ['voilà-tout'] }],
    [{ tag: utf8('商品') }, { tags: ['商品'] }],
    [{ tag: 'café' }, { tags: ['café'] }],
  ];
  for (const [stored, purge] of FOUND)
    it(`find ${JSON.stringify(stored)} by ${JSON.stringify(purge)}`, async () => {
      expect(await statusAfter(stored, purge)).to.equal('kmiss');
    });

  const SPARED: typeof FOUND = [
    [{ target: '/a%2Fb' }, { urls: ['http://a.test/a/b'] }],
    [{ target: '/A' }, { urls: ['http://a.test/a'] }],
    [{ host: 'a.test:8080' }, { hosts: ['a.test:443'] }],
    [{ host: 'a.test:8080' }, { urls: ['http://a.test/'] }],
  ];
  for (const [stored, purge] of SPARED)
    it(`spare ${JSON.stringify(stored)} from ${JSON.stringify(purge)}`, async () => {
      expect(await statusAfter(stored, purge)).to.equal('hit');
    });

  it('by an unsafe request find the other spellings of its URL and its Location', () => {
    const harness = new CacheHarness();
    const statuses = () =>
      ['/a%c3%a9', '/b%c3%a9'].map((target) =>
        trickResultOf(harness.sendRequest({ authority: 'a.test', target }, { headers: FRESH, body: 'x' })),
      );
    statuses();
    const location = 'http://a.test./b%C3%A9';
    harness.sendRequest(
      { method: 'PUT', authority: 'a.test.:80', target: '/a%C3%A9' },
      { headers: { location } },
    );
    expect(statuses()).to.deep.equal(['kmiss', 'kmiss']);
  });
});
