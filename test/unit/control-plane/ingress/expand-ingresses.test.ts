import { expect } from 'chai';

import { IngressExpander } from '../../../../src/control-plane/ingress/expand-ingresses.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { CONTROLLER_NAME, testSettings } from '../../../support/translation/settings.js';

const OPTIONS = { controllerName: CONTROLLER_NAME, regexProblem: () => undefined };

describe('IngressExpander', () => {
  it('reuses its result when an unreferenced Service changes, and updates it when a referenced one does', () => {
    const service = (name: string, port: number) =>
      objectFrom(k8s.service(`shop/${name}`, [{ name: 'http', port }]));
    const web = service('web', 80);
    const cluster = clusterFrom([
      web,
      objectFrom(k8s.ingressClass('ours', CONTROLLER_NAME)),
      objectFrom(
        k8s.manifest('Ingress', 'shop/web', {
          ingressClassName: 'ours',
          defaultBackend: { service: { name: 'web', port: { name: 'http' } } },
        }),
      ),
    ]);
    const expander = new IngressExpander(testSettings().ingress, OPTIONS);
    const among = (...services: readonly (typeof web)[]) =>
      expander.expand({ ...cluster, Service: clusterFrom(services).Service });
    const [first, second] = [among(web), among(web, service('other', 80))];
    expect(second.ingresses).to.equal(first.ingresses);
    expect(second.cluster.HTTPRoute).to.equal(first.cluster.HTTPRoute);
    const [route] = among(service('web', 81)).cluster.HTTPRoute.values();
    expect(route?.spec.rules[0]?.backendRefs?.[0]?.port).to.equal(81);
  });

  it('applies ingress-nginx annotations for a class from the legacy annotation that has no IngressClass', () => {
    const { ingress } = testSettings();
    const cluster = clusterFrom([
      objectFrom(
        k8s.manifest(
          'Ingress',
          'shop/old',
          { defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
          {
            annotations: {
              'kubernetes.io/ingress.class': 'nginx',
              'nginx.ingress.kubernetes.io/whitelist-source-range': '10.0.0.0/8',
            },
          },
        ),
      ),
    ]);
    const expander = new IngressExpander({ ...ingress, className: 'nginx' }, OPTIONS);
    const [served] = expander.expand(cluster).ingresses;
    expect(served?.features.traffic?.ipACL).to.deep.equal({ match: 'ordered', allow: ['10.0.0.0/8'] });
  });
});
