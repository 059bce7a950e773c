import { expect } from 'chai';

import type { TricksterTrafficPolicy } from '../../../../../src/control-plane/apis/policy/traffic/trickster-traffic-policy.js';
import { trafficPolicyProblems } from '../../../../../src/control-plane/apis/rules/trickster-traffic-policy.js';

type Authentication = NonNullable<TricksterTrafficPolicy['spec']['authentication']>;

function problemsOf(authentication: Authentication): readonly string[] {
  const policy: TricksterTrafficPolicy = {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'TricksterTrafficPolicy',
    metadata: { name: 'p', namespace: 'ns' },
    spec: { targetRefs: [], authentication },
  };
  return [...trafficPolicyProblems(policy)].map(({ path, message }) => `${path} ${message}`);
}

describe('the rules of spec.authentication', () => {
  const url = 'https://issuer.test/keys';

  it('require one method at least, and one source for keys and service', () => {
    expect(problemsOf({})).to.deep.equal([
      'spec.authentication must have one of clientCertificate, apiKey, jwt, basic, digest, oidc, service',
    ]);
    expect(problemsOf({ jwt: { keys: {} }, service: {} })).to.deep.equal([
      'spec.authentication.jwt.keys must have one of inline, configMap, secret, backendRef, url',
      'spec.authentication.service must have one of backendRef, url',
    ]);
    expect(problemsOf({ jwt: { keys: { inline: '{}', url } } })).to.deep.equal([
      'spec.authentication.jwt.keys.url must not be set together with inline',
    ]);
  });

  it('names parts of requests that there are', () => {
    const keys = { url };
    const problem = 'must be a part of a request such as header:X-Token or cookie:session, not';
    expect(problemsOf({ jwt: { keys, tokenFrom: ['header:X-Token', 'client_ip'] } })).to.deep.equal([
      `spec.authentication.jwt.tokenFrom[1] ${problem} "client_ip"`,
    ]);
    expect(problemsOf({ service: { url, cache: { key: ['client_ip', 'cookie:a', 'body'] } } })).to.deep.equal(
      [`spec.authentication.service.cache.key[2] ${problem} "body"`],
    );
  });
});
