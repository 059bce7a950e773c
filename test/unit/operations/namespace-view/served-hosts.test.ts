import { expect } from 'chai';

import { translate } from '../../../../src/control-plane/translation/translate.js';
import { exclusiveHosts } from '../../../../src/operations/namespace-view/served-hosts.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';
import { certificateOf, toObjects } from '../../../support/translation/team-objects.js';

const allowedRoutes = { namespaces: { from: 'All' } };

const route = (namespace: string, sectionName: string, hostnames?: readonly string[]) =>
  k8s.httpRoute(
    `${namespace}/${sectionName}`,
    { namespace: 'infra', name: 'edge', sectionName },
    [{ matches: [{ path: { value: `/${namespace}` } }] }],
    { hostnames },
  );

function hostsOfShop(...routes: readonly object[]): readonly string[] {
  const cluster = clusterFrom(
    toObjects([
      k8s.gatewayClass(),
      certificateOf('infra'),
      k8s.gateway('infra/edge', [
        { name: 'http', protocol: 'HTTP', port: 80, allowedRoutes },
        {
          name: 'https',
          protocol: 'HTTPS',
          port: 443,
          allowedRoutes,
          tls: { certificateRefs: [{ name: 'tls' }] },
        },
      ]),
      ...routes,
    ]),
  );
  const served = { ...translate(testSettings(), fakeLibraries(), testInput(cluster)), cluster };
  const admitting = new Set(['Gateway/infra/edge/http', 'Gateway/infra/edge/https']);
  return Object.keys(exclusiveHosts('shop', served, admitting).exclusiveHosts);
}

describe('the hosts that a namespace serves alone', () => {
  const HOST = ['shop.x.test'];

  it('exclude a host on port 80 that another namespace serves on port 443', () => {
    expect(hostsOfShop(route('shop', 'http', HOST))).to.deep.equal(['shop.x.test:80']);
    for (const hostnames of [HOST, ['*.x.test']])
      expect(hostsOfShop(route('shop', 'http', HOST), route('blog', 'https', hostnames))).to.deep.equal([]);
  });

  it('exclude a wildcard on port 80 above a host that another namespace serves on port 443', () => {
    for (const hostnames of [['*.x.test'], undefined]) {
      expect(hostsOfShop(route('shop', 'http', hostnames))).to.have.length(1);
      expect(hostsOfShop(route('shop', 'http', hostnames), route('blog', 'https', HOST))).to.deep.equal([]);
    }
  });

  it('exclude a host on port 443 that another team serves on port 80', () => {
    for (const hostnames of [HOST, ['*.x.test']])
      expect(hostsOfShop(route('shop', 'https', hostnames), route('blog', 'http', HOST))).to.deep.equal([]);
  });

  it('exclude a host on port 443 that another team serves on port 80 of its own Gateway', () => {
    const own = [
      k8s.gateway('blog/gw', [{ name: 'http', protocol: 'HTTP', port: 80, hostname: HOST[0] }]),
      k8s.httpRoute('blog/web', 'gw', [{}], { hostnames: HOST }),
    ];
    expect(hostsOfShop(route('shop', 'https', HOST), ...own)).to.deep.equal([]);
  });

  it("include a host on port 443 that the platform's route has on port 80", () => {
    for (const hostnames of [HOST, undefined])
      expect(hostsOfShop(route('shop', 'https', HOST), route('infra', 'http', hostnames))).to.deep.equal([
        'shop.x.test:443',
      ]);
  });
});
