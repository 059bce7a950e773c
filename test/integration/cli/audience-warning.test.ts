import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';

const manifests = (jwt: string): Buffer =>
  Buffer.from(`
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: edge}
spec: {controllerName: trickstercache.org/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec: {gatewayClassName: edge, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec: {parentRefs: [{name: edge}]}
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: {name: tokens}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}]
  authentication: {jwt: {keys: {url: 'https://login.example.com/keys'}, ${jwt}}}
`);

describe('validate, for JWT authentication', () => {
  it('warns of a policy that checks neither audience nor a claim', () => {
    const standardInput = manifests('issuer: login');
    const { text, exitCode } = validateCommand(['-'], { standardInput });
    expect(text).to.match(/warning.*spec\.authentication\.jwt checks neither audiences nor requiredClaims/);
    expect([exitCode, validateCommand(['-'], { standardInput, strict: true }).exitCode]).to.deep.equal([
      0, 1,
    ]);
  });

  for (const check of ['audiences: [shop]', 'requiredClaims: [{claim: client_id}]'])
    it(`does not warn of a policy with ${check}`, () => {
      expect(validateCommand(['-'], { standardInput: manifests(check) }).text).to.not.include(
        'checks neither',
      );
    });

  it('warns of such an authenticator in the configuration file', () => {
    const directory = mkdtempSync(join(tmpdir(), 'audience-'));
    const config = join(directory, 'config.yaml');
    writeFileSync(
      config,
      "authenticators: {sso: {provider: jwt, jwt: {keys_url: 'https://login.example.com/keys'}}}",
    );
    const { text } = validateCommand(['-'], { standardInput: manifests('audiences: [shop]'), config });
    rmSync(directory, { recursive: true });
    expect(text).to.include('authenticators.sso.jwt checks neither audiences nor required_claims');
  });
});
