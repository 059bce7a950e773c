import { expect } from 'chai';

import { translate } from '../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

describe('messages', () => {
  it('are cut to what the API takes', () => {
    const backendRefs = Array.from({ length: 16 }, (_, index) => ({
      name: `${'n'.repeat(200)}${index}`,
      port: 80,
    }));
    const objects = [
      objectFrom(k8s.gatewayClass('lab')),
      objectFrom(
        k8s.gateway('infra/edge', [{ name: 'http', port: 80, protocol: 'HTTP' }], {
          gatewayClassName: 'lab',
        }),
      ),
      objectFrom(
        k8s.httpRoute(
          'infra/shop',
          'edge',
          Array.from({ length: 16 }, (_, index) => ({
            matches: [{ path: { value: `/${index}` } }],
            backendRefs,
          })),
        ),
      ),
    ];
    const { statuses } = translate(testSettings(), fakeLibraries(), testInput(clusterFrom(objects)));
    const route = statuses.find(({ object }) => object.kind === 'HTTPRoute');
    const messages =
      route?.status.shape === 'route'
        ? route.status.parents.flatMap(({ conditions }) => conditions.map(({ message }) => message))
        : [];
    expect(Math.max(...messages.map(({ length }) => length))).to.equal(32_768);
  });
});
