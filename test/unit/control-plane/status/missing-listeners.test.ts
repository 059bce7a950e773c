import { expect } from 'chai';

import { findMissingListeners } from '../../../../src/control-plane/status/missing-listeners.js';
import type { ListenerStatus } from '../../../../src/control-plane/planning/status-plan.js';
import { OUR_CLASS, TranslatedManifests, gatewayManifest } from '../../../support/translation/manifests.js';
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

  it('reports a port that cannot be opened here', () => {
    const unopened = {
      ...listener('https', 'tcp/443'),
      conditions: [condition('Programmed', 'False', 'Port in use')],
    };
    expect(missing(unopened, 'True')).to.deep.equal(['listener https of Gateway ns/x: Port in use']);
  });

  for (const [title, spec] of Object.entries({
    'a Service that only a newer leader creates': { addresses: [{ routability: 'Cluster' }] },
    'a Gateway that only an older leader serves': {
      infrastructure: { annotations: { 'example.com/scheme': 'internal' } },
    },
  })) {
    it(`does not wait for ${title}`, () => {
      const { statuses } = new TranslatedManifests([OUR_CLASS, gatewayManifest('ns/x', spec)]).translation;
      const { generation = 0, status } = [...statuses].find(({ object }) => object.kind === 'Gateway') ?? {};
      expect(status).to.have.deep.nested.property('listeners[0].sockets', []);
      const conditions = [{ type: 'Programmed', status: 'True', observedGeneration: generation }];
      const observed = {
        apiVersion: '',
        uid: '',
        generation,
        resourceVersion: '',
        status: { listeners: [{ name: 'http', conditions }] },
      };
      expect(findMissingListeners(statuses, () => observed)).to.deep.equal([]);
    });
  }
});
