import { expect } from 'chai';
import * as fc from 'fast-check';

import type { AnyObject } from '../../../../../src/control-plane/apis/objects.js';
import { hostnameChain } from '../../../../../src/control-plane/graph/references/hostname.js';
import type { ProxyConfiguration } from '../../../../../src/shared/ir/proxy-configuration.js';
import type { VirtualHost } from '../../../../../src/shared/ir/http.js';
import { translate } from '../../../../../src/control-plane/translation/translate.js';
import { clusterFrom } from '../../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../../support/translation/fake-libraries.js';
import { arbitraryChange, healthyCluster } from '../../../../support/translation/random-cluster.js';
import { testInput, testSettings } from '../../../../support/translation/settings.js';

const settings = testSettings();
const libraries = fakeLibraries();

describe('ownership of hosts', () => {
  it('never lets routes of two namespaces respond for one host of the shared address', async () => {
    await fc.assert(
      fc.property(fc.array(arbitraryChange(), { minLength: 10, maxLength: 40 }), (changes) => {
        const objects = new Map(healthyCluster());
        for (const { key, object } of changes) {
          if (object) objects.set(key, withoutParameters(object));
          else objects.delete(key);
        }
        const { configuration } = translate(
          settings,
          libraries,
          testInput(clusterFrom([...objects.values()])),
        );
        const shared = configuration.virtualHosts.filter(
          (host) => host.key.startsWith('tcp/[::]') && isRequested(host, configuration),
        );
        const namespaceOf = new Map(configuration.routes.map(({ key, namespace }) => [key, namespace]));
        for (const { key, routes } of shared) {
          const namespaces = new Set(routes.map((route) => namespaceOf.get(route)));
          expect([...namespaces].length, key).to.be.at.most(1);
        }
      }),
      { numRuns: 40 },
    );
  });
});

/** A request meets the most specific server alone: what a broader one has for its host answers nobody. */
function isRequested({ key, hostname }: VirtualHost, { listeners }: ProxyConfiguration): boolean {
  const { servers = [] } = listeners.find((listener) => key.startsWith(`${listener.key}|`)) ?? {};
  const [met] = hostnameChain(hostname).flatMap((one) => servers.filter((server) => server.hostname === one));
  if (!met) throw new Error(`${key} has no server`);
  return met.application.type === 'http' && met.application.virtualHosts.some((one) => one === key);
}

/** No class lifts the rule. */
function withoutParameters(object: AnyObject): AnyObject {
  return object.kind === 'ConfigMap' ? { ...object, data: { addressing: 'pool' } } : object;
}
