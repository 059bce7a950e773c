import { expect } from 'chai';

import { translateCommand } from '../../../../src/tools/cli/translate-command.js';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';

const POLICY = `
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: cache, namespace: shop }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop }]
  handler: proxycache
  cacheKeyParams: [page]
`;

describe('output that scripts read', () => {
  it('translate prints loadBalancing and keyParams', () => {
    const options = { output: 'json', addMissingResources: true, standardInput: Buffer.from(POLICY) };
    const printed: unknown = JSON.parse(translateCommand(['examples/shop', '-'], options).text);
    expect(printed).to.have.nested.property('configuration.upstreams[0].loadBalancing', 'rr');
    expect(printed).to.have.deep.nested.property('configuration.policies[0].keyParams', ['page']);
  });

  it('validate does not expect files to hold the address that a cluster assigns', () => {
    const config = 'config/manager/trickster-gateway.yaml';
    expect(validateCommand(['examples/shop'], { config })).to.include({ exitCode: 0 });
  });

  it('validate reports YAML that does not parse and names no kind, with its line', () => {
    const standardInput = Buffer.from('a: 1\nb: c: d\n');
    const { text, exitCode } = validateCommand(['-'], { standardInput });
    expect(text).to.match(/:2: .*is not valid YAML/);
    expect(exitCode).to.equal(0);
    expect(validateCommand(['-'], { standardInput, strict: true }).exitCode).to.equal(1);
  });
});
