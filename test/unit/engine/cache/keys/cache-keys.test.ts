import { expect } from 'chai';
import * as fc from 'fast-check';
import { CacheKeys } from '../../../../../src/engine/cache/keys/cache-keys.js';
import { cacheKeyOf } from '../../../../../src/engine/cache/stores/cache-key.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

const WHOLE_URL = { keyHeaders: [] };

function exchangeOf(authority: string, path: string): FakeExchange {
  return new FakeExchange({ authority, target: path });
}

describe('CacheKeys', () => {
  const authority = fc.constantFrom('a.test', 'A.test', 'b.test', 'b.test:80');
  const path = fc.constantFrom('/', '/a', '/a?b', '/a?b=1', `/${'x'.repeat(255)}`, `/${'x'.repeat(256)}`);

  it('makes the key that it would make without having made others', async () => {
    const keys = new CacheKeys('owner', WHOLE_URL);
    const owners = new Map<string, string>();
    await fc.assert(
      fc.property(fc.array(fc.tuple(authority, path), { maxLength: 12 }), (requests) => {
        for (const [host, target] of requests) {
          const { text: key, hash } = keys.of(exchangeOf(host, target));
          expect(hash).to.equal(cacheKeyOf(key).hash);
          expect(key).to.equal(new CacheKeys('owner', WHOLE_URL).of(exchangeOf(host, target)).text);
          const uri = `${host.toLowerCase()}${target}`;
          expect(owners.get(key) ?? uri).to.equal(uri);
          owners.set(key, uri);
        }
      }),
    );
  });

  it('still makes the keys that earlier versions have stored under', () => {
    expect(new CacheKeys('owner', WHOLE_URL).of(exchangeOf('A.test', '/a?b')).text).to.equal(
      'Jki4tZKDuvNBx0lAuLSgyg4:/a?b',
    );
  });

  it('goes on telling paths apart when it has seen more than it keeps', () => {
    const keys = new CacheKeys('owner', WHOLE_URL);
    const made = new Set<string>();
    for (let i = 0; i < 3000; i++) made.add(keys.of(exchangeOf('a.test', `/${i}`)).text);
    expect(made.size).to.equal(3000);
    for (let i = 0; i < 3000; i++)
      expect(made.has(keys.of(exchangeOf('a.test', `/${i}`)).text)).to.equal(true);
  });

  it('knows a path that a filter has changed from one that it has not', () => {
    const keys = new CacheKeys('owner', WHOLE_URL);
    const plain = keys.of(exchangeOf('a.test', '/a'));
    const changed = exchangeOf('a.test', '/a');
    changed.request.path = '/b';
    expect(keys.of(changed).text).not.to.equal(plain.text);
    expect(keys.of(exchangeOf('a.test', '/a'))).to.deep.equal(plain);
  });
});
