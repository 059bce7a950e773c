import { expect } from 'chai';

import {
  accessLifetimeMs,
  hasCredentialParameter,
} from '../../../../../src/engine/time-series/query/confirmed-access.js';

describe('The access of a time-series client', () => {
  it('is confirmed again however the name of a credential is encoded', () => {
    const paths = ['/query?u=a&p=b', '/query?db=x&%75=a&%70=b', '/?%75ser=a', '/?x=%&pa%73sword=b'];
    expect(paths.filter((path) => !hasCredentialParameter(path))).to.deep.equal([]);
    expect(
      ['/query?q=u=a', '/series?match%5B%5D=up', '/?%=1', '/u=a'].filter(hasCredentialParameter),
    ).to.deep.equal([]);
  });

  it('is judged without the request, which is reused once its client has left', () => {
    const lifetimeOf = (hasUrlCredentials: boolean) =>
      accessLifetimeMs({
        hasUrlCredentials,
        plan: { policy: {} },
        permit: { tenant: { callerKey: '', headers: [] } },
      } as never);
    expect([lifetimeOf(true), lifetimeOf(false)]).to.deep.equal([60_000, Infinity]);
  });
});
