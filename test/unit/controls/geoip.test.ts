import { expect } from 'chai';

import { geoipStep } from '../../../src/controls/geoip/step.js';
import { FakeExchange } from '../../support/engine/fake-exchange.js';

describe('a GeoIP control without its database', () => {
  for (const [deny, status] of [
    [['SE'], 500],
    [[], undefined],
  ] as const)
    it(status ? 'fails closed if it denies a country' : 'allows requests if it restricts nothing', () => {
      const exchange = new FakeExchange();
      const rules = [{ database: 'country', allow: [], deny }] as const;
      geoipStep
        .compile(
          { type: 'geoip', key: 'geo', rules, status: 403 },
          { onDenials: () => undefined } as never,
          undefined as never,
          undefined as never,
        )
        .admit(exchange);
      expect(exchange.refusedWith?.status).to.equal(status);
    });

  it('still allows an excepted address', () => {
    const rules = [{ database: 'country', allow: ['SE'], deny: [] }] as const;
    const guard = geoipStep.compile(
      { type: 'geoip', key: 'geo', rules, exceptAddresses: ['10.0.0.0/8'], status: 403 },
      { onDenials: () => undefined } as never,
      undefined as never,
      undefined as never,
    );
    expect(
      ['10.0.0.1', '11.0.0.1'].map((address) =>
        guard.allowsAddress?.(address, { client: address, route: '', wouldDeny: undefined }),
      ),
    ).to.deep.equal([true, undefined]);
  });
});
