import { expect } from 'chai';

import { IngressExpander } from '../../../src/ingress/expand-ingresses.js';
import { clusterFrom, objectFrom } from '../../support/translation/cluster.js';
import { CONTROLLER_NAME, testSettings } from '../../support/translation/settings.js';

describe('IngressExpander', () => {
  it('honours annotations of ingress-nginx of a class that old manifests name and nobody has made', () => {
    const { ingress } = testSettings();
    const cluster = clusterFrom([
      objectFrom({
        kind: 'Ingress',
        metadata: {
          name: 'old',
          namespace: 'shop',
          annotations: {
            'kubernetes.io/ingress.class': 'nginx',
            'nginx.ingress.kubernetes.io/whitelist-source-range': '10.0.0.0/8',
          },
        },
        spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
      }),
    ]);
    const expander = new IngressExpander({ ...ingress, className: 'nginx' }, CONTROLLER_NAME);
    const [served] = expander.expand(cluster).ingresses;
    expect(served?.traits.traffic?.ipACL).to.deep.equal({ match: 'ordered', allow: ['10.0.0.0/8'] });
  });
});
