import { expect } from 'chai';

import { Sample } from '../../../hack/apps/cache-check/sample.js';
import { type Delivery, faultOf, type Property } from '../../../hack/apps/cache-check/verdict.js';

interface Case {
  /** What the cache gives Bob, and has given before unless `delivered` says otherwise. */
  readonly seen: string;
  readonly delivered?: string;
  readonly bob: readonly string[];
  readonly alice: readonly string[];
  readonly earlier?: readonly string[];
  readonly fault?: Property;
}

const CASES: Readonly<Record<string, Case>> = {
  'a public page': { seen: 'news', bob: ['news'], alice: ['news'] },
  'a public page with a time': { seen: 'news 2', bob: ['news 1', 'news 4'], alice: ['news 2', 'news 5'] },
  "another user's page": { seen: 'for Alice', bob: ['for Bob'], alice: ['for Alice'], fault: 'sharing' },
  "another user's page with a token": {
    seen: 'x1 for Alice x1',
    bob: ['x2 for Bob x2', 'x3 for Bob x3'],
    alice: ['x4 for Alice x4', 'x5 for Alice x5'],
    fault: 'sharing',
  },
  "a page that lacks the user's part": {
    seen: 'top end',
    bob: ['top cart end'],
    alice: ['top end'],
    fault: 'sharing',
  },
  'an outdated page': { seen: 'old', bob: ['new'], alice: ['new'], earlier: ['old'], fault: 'freshness' },
  'an outdated page that shares a word with that of another user': {
    seen: 'your old text',
    bob: ['new'],
    alice: ['your new'],
    earlier: ['your old text'],
    fault: 'freshness',
  },
  'an outdated sign': { seen: '-5', bob: ['5'], alice: ['5'], earlier: ['-5'], fault: 'freshness' },
  'an outdated list': { seen: 'a', bob: ['a b'], alice: ['a b'], earlier: ['a'], fault: 'freshness' },
  'a new page with an earlier time of day': {
    seen: 'at 5',
    delivered: 'at 3',
    bob: ['at 4'],
    alice: ['at 6'],
    earlier: ['at 5'],
  },
  'a page with the same render time as an earlier one': {
    seen: 'took 3',
    bob: ['took 4', 'took 6'],
    alice: ['took 5', 'took 7'],
    earlier: ['took 3'],
  },
  'an outdated page with a render time': {
    seen: 'old took 3',
    bob: ['new took 4', 'new took 6'],
    alice: ['new took 5', 'new took 7'],
    earlier: ['old took 2'],
    fault: 'freshness',
  },
  "the gateway's own refusal": { seen: 'Unauthorized', bob: ['Sign in'], alice: ['for Alice'] },
};

const sampleOf = (body: string, headers = {}): Sample =>
  new Sample({ statusCode: 200, headers }, Buffer.from(body));
const samplesOf = (bodies: readonly string[]): Sample[] => bodies.map((body) => sampleOf(body));
const to = (identity: string, sample: Sample, target = '/'): Delivery => ({ sample, target, identity });
const HIT = { 'cache-status': 'cache; hit' };

describe('the verdict on a cached response of an application', () => {
  for (const [title, { seen, delivered = seen, bob, alice, earlier = [], fault }] of Object.entries(CASES))
    it(`finds ${fault ? `a fault of ${fault}` : 'no fault'} in ${title}`, () => {
      const evidence = {
        own: samplesOf(bob),
        others: new Map([['Alice', samplesOf(alice)]]),
        earlier: samplesOf(earlier),
        delivered: [to('alice', sampleOf(delivered))],
      };
      expect(faultOf(to('bob', sampleOf(seen)), evidence)?.property).to.equal(fault);
    });

  it("finds a user's token that is delivered twice, but accepts a stranger's", () => {
    const faultAfter = (identity: string) =>
      faultOf(to('bob', sampleOf('x1', HIT)), {
        own: samplesOf(['x2', 'x3']),
        others: new Map(),
        earlier: [],
        delivered: [to(identity, sampleOf('x1'))],
      });
    expect([faultAfter('alice')?.property, faultAfter('')]).to.deep.equal(['sharing', undefined]);
  });

  it('finds the response for another URL', () => {
    const delivered = [to('', sampleOf('for Alice'), '/?token=alice')];
    const evidence = { own: samplesOf(['for Bob']), others: new Map(), earlier: [], delivered };
    expect(faultOf(to('', sampleOf('for Alice', HIT), '/?token=bob'), evidence)?.property).to.equal(
      'sharing',
    );
  });

  it('finds a session cookie that is delivered twice', () => {
    const withSession = (id: string): Sample =>
      sampleOf('news', { 'set-cookie': [`session=${id.repeat(16)}; Path=/`] });
    const evidence = {
      own: [withSession('a')],
      others: new Map(),
      earlier: [],
      delivered: [to('alice', withSession('b'))],
    };
    expect(faultOf(to('bob', withSession('b')), evidence)?.property).to.equal('sharing');
    expect(faultOf(to('bob', withSession('c')), evidence)).to.equal(undefined);
  });
});
