import { expect } from 'chai';

import { policySettings } from '../../../../src/operations/diagnostics/settings.js';

function lines(spec: object): readonly string[] {
  return policySettings(spec).map(({ name, value }) => `${name}: ${value}`);
}

describe('policy settings on the management port', () => {
  it('show limits, lifetimes and rewrite targets', () => {
    const spec = {
      targetRefs: [{ kind: 'HTTPRoute', name: 'shop' }],
      rateLimits: [{ limit: 4, window: '1s' }],
      freshness: { maxTTL: '5m' },
      requestRewriter: [['path', 'set', '/v2']],
    };
    expect(lines(spec)).to.deep.equal([
      'rateLimits[0].limit: 4',
      'rateLimits[0].window: 1s',
      'freshness.maxTTL: 5m',
      'requestRewriter[0]: path set /v2',
    ]);
  });

  it('hide header values, keys, URLs, bodies, snippets and unknown fields', () => {
    const secret = 's3cret';
    const shown = lines({
      requestHeaders: { Authorization: secret, timeout: secret },
      denyHeaders: [{ name: 'X-Key', patterns: [secret] }],
      requestRewriter: [
        ['header', 'set', 'X-Key', secret],
        ['param', 'set', 'key', secret],
        ['path', 'set', `/a?key=${secret}`],
      ],
      authentication: {
        jwt: { keys: { inline: secret } },
        service: { url: `https://user:${secret}@auth.test`, setHeaders: { realm: secret } },
      },
      backends: { healthCheck: { http: { path: `/?key=${secret}`, headers: { method: secret } } } },
      invalidation: { purgeRequests: { tokenSHA256: [secret] } },
      answer: { body: secret },
      nginx: { locationSnippet: secret },
      addedLater: secret,
    });
    expect(shown).to.include('requestHeaders.Authorization: hidden');
    expect(shown.join('\n')).not.to.include(secret);
  });
});
