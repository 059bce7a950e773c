import { expect } from 'chai';

import { findMissingListeners } from '../../../../src/control-plane/status/missing-listeners.js';
import type { ListenerStatus } from '../../../../src/control-plane/planning/status-plan.js';
import { condition, gatewayStatus, listener, planned } from '../../../support/status/plans.js';

const BROKEN: ListenerStatus = {
  ...listener('https'),
  conditions: [
    condition('Accepted'),
    condition('ResolvedRefs', 'False', 'Secret infra/wild has a key that does not match the certificate'),
    condition('Programmed', 'False'),
  ],
};

describe('status/missing-listeners', () => {
  /** A Gateway whose status another replica has written. */
  const missing = (own: ListenerStatus, programmed: string, observedGeneration = 2): readonly string[] =>
    findMissingListeners([planned(gatewayStatus(listener('http'), own), 2)], ({ kind }) => ({
      apiVersion: '',
      uid: '',
      generation: 2,
      resourceVersion: '',
      status: {
        listeners: ['http', 'https'].map((name) => ({
          name,
          conditions: [
            { type: 'Programmed', status: kind === 'Gateway' ? programmed : '', observedGeneration },
          ],
        })),
      },
    }));

  it('tells what another replica serves and this one cannot', () => {
    const [only, ...more] = missing(BROKEN, 'True');
    expect(only).to.match(
      /^listener https of Gateway ns\/x: Secret infra\/wild has a key that does not match/,
    );
    expect(more).to.deep.equal([]);
  });

  it('misses nothing that nobody serves, that is served here, or that was another generation', () => {
    expect(missing(BROKEN, 'False')).to.deep.equal([]);
    expect(missing(listener('https'), 'True')).to.deep.equal([]);
    expect(missing(BROKEN, 'True', 1)).to.deep.equal([]);
    expect(findMissingListeners([planned(gatewayStatus(BROKEN))], () => undefined)).to.deep.equal([]);
  });
});
