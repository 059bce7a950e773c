import { expect } from 'chai';

import { publishedService } from '../../../../src/app/translation/published-service.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

const NAME = { namespace: 'infra', name: 'edge' };

/** What is published of a Service with these fields. */
function published(spec: object, status: object = {}) {
  const service = { kind: 'Service', metadata: NAME, spec: { ports: [{ port: 80 }], ...spec }, status };
  return publishedService(clusterFrom([objectFrom(service, 'tolerant')]), NAME);
}

const balanced = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }, { hostname: 'lb.test' }] } };

describe('publishedService', () => {
  for (const [title, spec, status, expected] of [
    ['what its load balancer says', { type: 'LoadBalancer' }, balanced, ['192.0.2.1', 'lb.test']],
    [
      'its external IPs while its load balancer says nothing',
      { type: 'LoadBalancer', externalIPs: ['192.0.2.7'], clusterIP: '10.0.0.1' },
      {},
      ['192.0.2.7'],
    ],
    [
      'nothing while its load balancer has no address',
      { type: 'LoadBalancer', clusterIP: '10.0.0.1' },
      {},
      [],
    ],
    [
      'external IPs rather than cluster IPs',
      { externalIPs: ['192.0.2.7'], clusterIP: '10.0.0.1' },
      {},
      ['192.0.2.7'],
    ],
    ['cluster IPs without a load balancer', { clusterIP: '10.0.0.1' }, {}, ['10.0.0.1']],
    ['nothing of a headless Service', { clusterIP: 'None' }, {}, []],
  ] as const) {
    it(`has ${title}`, () => {
      const { publishedAddresses = [] } = published(spec, status);
      expect(publishedAddresses.map(({ value }) => value)).to.deep.equal(expected);
    });
  }

  it('tells names from addresses, and the ports with their protocol', () => {
    const ports = [{ port: 80 }, { port: 53, protocol: 'UDP', name: 'dns' }];
    expect(published({ type: 'LoadBalancer', ports }, balanced)).to.deep.equal({
      publishedAddresses: [
        { type: 'IPAddress', value: '192.0.2.1' },
        { type: 'Hostname', value: 'lb.test' },
      ],
      publishedPorts: { service: 'infra/edge', ports: ['80/TCP', '53/UDP'] },
    });
  });

  it('knows no ports of a Service that does not exist, and nothing when none is configured', () => {
    expect(publishedService(clusterFrom([]), NAME)).to.deep.equal({ publishedAddresses: [] });
    expect(publishedService(clusterFrom([]), undefined)).to.deep.equal({ publishedAddresses: undefined });
  });
});
