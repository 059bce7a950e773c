import { expect } from 'chai';

import { servedRules } from '../../../../src/tools/cli/welcome.js';
import { CACHING_POLICY } from '../../../support/engine/cache-harness.js';
import { simpleConfiguration } from '../../../support/engine/simple-configuration.js';

describe('servedRules', () => {
  const configuration = simpleConfiguration({ port: 80, origins: [] });
  const [route] = configuration.routes;
  const [host] = configuration.virtualHosts;
  if (!route || !host) throw new Error('there is one of each');
  const linesWith = (policy: typeof CACHING_POLICY, hostnames: readonly string[]): readonly string[] =>
    servedRules({
      policies: [policy],
      routes: [{ ...route, rules: route.rules.map((rule) => ({ ...rule, policy: policy.key })) }],
      virtualHosts: hostnames.map((hostname) => ({ ...host, key: hostname, hostname })),
    });

  it('names hosts, for routes of several often have the same paths', () => {
    expect(linesWith(CACHING_POLICY, ['a.test'])[0]).to.match(/^a\.test\/.*, cached$/);
    expect(linesWith(CACHING_POLICY, ['a.test', 'b.test'])[0]).to.match(/^a\.test and 1 more \//);
  });

  it('calls nothing cached that has a policy for something else', () => {
    expect(linesWith({ ...CACHING_POLICY, handler: 'proxy' }, ['a.test'])[0])
      .to.contain('a.test/')
      .and.not.contain('cached');
  });
});
