import { expect } from 'chai';

import { translateSnapshot } from '../../../../src/app/translation/translate-files.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import { servedParts } from '../../../../src/tools/cli/plugin/served-parts.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom } from '../../../support/translation/cluster.js';
import { toObjects } from '../../../support/translation/team-objects.js';

describe('the served parts of a configuration', () => {
  it('omit a host at a server that never gets its requests', () => {
    const http = { name: 'all', port: 80, protocol: 'HTTP' };
    const objects = toObjects([
      k8s.gatewayClass(),
      k8s.gateway('shop/gw', [http, { ...http, name: 'wildcard', hostname: '*.x.test' }]),
      k8s.httpRoute('shop/web', 'gw', [{}], { hostnames: ['b.x.test'] }),
    ]);
    const { configuration } = translateSnapshot(parseOptions('{}', 'test'), clusterFrom(objects));
    const virtualHosts = [...configuration.virtualHosts].map(({ key }) => key);
    const listeners = configuration.listeners.map((listener) => ({
      ...listener,
      servers: listener.servers.map((server) => ({
        ...server,
        application: { type: 'http', virtualHosts } as const,
      })),
    }));
    const parts = servedParts({ ...configuration, listeners }).filter(({ subject }) =>
      subject.includes('web'),
    );
    expect(parts.map(({ part }) => part)).to.deep.equal(['rule 0 for b.x.test on port 80']);
  });
});
