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
    expect(text).to.match(/warning.*spec\.authentication\.jwt checks neither audiences nor a value of aud/);
    expect([exitCode, validateCommand(['-'], { standardInput, strict: true }).exitCode]).to.deep.equal([
      0, 1,
    ]);
  });

  for (const claim of ['{claim: exp}', '{claim: azp}', '{claim: groups, values: [staff]}'])
    it(`warns of a policy that requires only ${claim}`, () => {
      const { text } = validateCommand(['-'], { standardInput: manifests(`requiredClaims: [${claim}]`) });
      expect(text).to.include('checks neither');
    });

  for (const check of ['audiences: [shop]', 'requiredClaims: [{claim: client_id, values: [shop]}]'])
    it(`does not warn of a policy with ${check}`, () => {
      const { text, exitCode } = validateCommand(['-'], { standardInput: manifests(check) });
      expect(exitCode, text).to.equal(0);
      expect(text).to.not.include('checks neither');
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
    expect(text).to.include('authenticators.sso.jwt checks neither audiences nor a value of aud');
  });
});

describe('validate, for settings that admit more accounts than they appear to', () => {
  const login = (name: string, kind: string, oidc: string): string => `---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: {name: ${name}}
spec:
  targetRefs: [{kind: ${kind}, name: ${kind === 'Gateway' ? 'edge' : 'shop'}}]
  authentication: {oidc: {clientID: shop, ${oidc.includes('issuer:') ? '' : "issuer: 'https://login.example.com', "}${oidc}}}
`;
  const validate = (...policies: readonly string[]): string =>
    validateCommand(['-'], {
      standardInput: Buffer.from(manifests('audiences: [shop]').toString() + policies.join('')),
    }).text;
  const ENTRA = "issuer: 'https://login.microsoftonline.com/organizations/v2.0'";

  for (const [oidc, expected] of [
    [
      "issuer: 'https://accounts.google.com', requiredClaims: [{claim: hd}]",
      /oidc.issuer admits every Google account/,
    ],
    [ENTRA, /oidc.*every Entra ID tenant/],
    [`${ENTRA}, requiredClaims: [{claim: tid}]`, /oidc.*every Entra ID tenant/],
    ['authorizationParameters: {state: fixed}', /oidc.*must not set state/],
    ['clientAuthMethod: client_secret_post', /oidc.*requires a client secret/],
  ] as const)
    it(`reports ${oidc}`, () => {
      expect(validate(login('one', 'HTTPRoute', oidc))).to.match(expected);
    });

  it('accepts a multi-tenant issuer with a tenant, and a claim without values that few accounts have', () => {
    const oidc = `${ENTRA}, requiredClaims: [{claim: tid, values: [ours]}, {claim: roles}]`;
    const standardInput = Buffer.from(
      manifests('audiences: [shop]').toString() + login('one', 'Gateway', oidc),
    );
    const { text, exitCode } = validateCommand(['-'], { standardInput });
    expect(exitCode, text).to.equal(0);
    expect(text).to.not.match(/Entra|no values/);
  });

  it('refuses the keys of Entra ID without an issuer', () => {
    const text = manifests('audiences: [shop]')
      .toString()
      .replace('login.example.com', 'login.microsoftonline.com');
    expect(validateCommand(['-'], { standardInput: Buffer.from(text) }).text).to.match(
      /tokens: spec.authentication.jwt admits every Entra ID tenant/,
    );
  });

  it('refuses a public issuer among the additional ones', () => {
    const jwt =
      "audiences: [shop], additionalIssuers: [{issuer: 'https://token.actions.githubusercontent.com'}]";
    const { text, exitCode } = validateCommand(['-'], { standardInput: manifests(jwt) });
    expect(text).to.include('additionalIssuers[0] admits every repository on GitHub');
    expect(exitCode).to.equal(1);
  });

  for (const [section, expected] of [
    [
      "authenticators: {a: {provider: jwt, jwt: {keys_url: 'https://www.googleapis.com/oauth2/v3/certs'}}}",
      'authenticators.a: jwt admits every Google account',
    ],
    ['ip_acls: {office: {status: 404}}', 'ip_acls.office: must have allow, deny'],
  ] as const)
    it(`refuses a configuration file with ${section}`, () => {
      const directory = mkdtempSync(join(tmpdir(), 'incomplete-'));
      const config = join(directory, 'config.yaml');
      writeFileSync(config, section);
      try {
        expect(() =>
          validateCommand(['-'], { standardInput: manifests('audiences: [shop]'), config }),
        ).to.throw(expected);
      } finally {
        rmSync(directory, { recursive: true });
      }
    });

  for (const [oidc, expected] of [
    ['userClaim: email', undefined],
    ['logoutPath: /oauth2/callback, redirectURL: /back', 'uses /oauth2/callback as its'],
    ["issuer: 'https://other.example.com'", 'the same logout path but another issuer'],
    ['forwardAccessToken: true', 'also sets forwardAccessToken'],
  ] as const)
    it(`reports ${expected ? 'a conflict on both' : 'neither of two'} login policies with ${oidc}`, () => {
      const text = validate(
        login('outer', 'Gateway', 'forwardAccessToken: true'),
        login('inner', 'HTTPRoute', oidc),
      );
      expect(text.split(expected ?? 'the same rule').length - 1).to.equal(expected ? 2 : 0);
    });
});
