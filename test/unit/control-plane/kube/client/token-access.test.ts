import { expect } from 'chai';

import { valueAt } from '../../../../../src/control-plane/kube/client/json.js';
import { reviewToken } from '../../../../../src/control-plane/kube/client/token-access.js';

const ANN = { username: 'ann', uid: '1', groups: ['shop'], extra: { scopes: ['a'] } };

/** An API server that knows one token and one permission. */
class Reviews {
  readonly requests: unknown[] = [];

  create(path: string, body: object): Promise<unknown> {
    this.requests.push(valueAt(body, 'spec'));
    if (path.endsWith('/tokenreviews')) {
      const authenticated = valueAt(body, 'spec', 'token') === 't';
      return Promise.resolve({ status: authenticated ? { authenticated, user: ANN } : { user: {} } });
    }
    const allowed = valueAt(body, 'spec', 'resourceAttributes', 'namespace') === 'shop';
    return Promise.resolve({ status: { allowed } });
  }
}

describe('reviewToken', () => {
  it('permits what the user could do by a CachePurge, and no more', async () => {
    const reviews = new Reviews();
    expect(await reviewToken(reviews, 't', 'shop')).to.deep.equal({ caller: 'ann' });
    const { username: user, ...rest } = ANN;
    expect(reviews.requests).to.deep.equal([
      { token: 't' },
      {
        user,
        ...rest,
        resourceAttributes: {
          group: 'trickstercache.org',
          resource: 'cachepurges',
          verb: 'create',
          namespace: 'shop',
        },
      },
    ]);
    for (const namespace of ['blog', undefined])
      expect(await reviewToken(reviews, 't', namespace)).to.have.property('status', 403);
  });

  it('knows nobody by a token that the cluster does not know', async () => {
    const reviews = new Reviews();
    expect(await reviewToken(reviews, 'wrong', 'shop')).to.have.property('status', 401);
    expect(reviews.requests).to.have.length(1);
  });
});
