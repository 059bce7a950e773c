import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { IncomingMessage, ServerResponse } from 'node:http';

import { type CryptoKey, exportJWK, generateKeyPair, type JWTPayload, SignJWT } from 'jose';
import Provider, { type Configuration } from 'oidc-provider';

import type { ClientProtocol } from '../client-protocols.js';
import { AccessFixture } from './access-fixture.js';

export const ISSUER = 'http://login.test';
const SECRET = 'the client secret';
const MANY_GROUPS = Array.from({ length: 200 }, () => randomUUID());

/** Two replicas of a gateway with two workers each, and a real provider with rotating refresh tokens. */
export class OidcFixture {
  readonly replicas: readonly [AccessFixture, AccessFixture];
  /** What the provider has done. */
  readonly counts = { refreshes: 0, rejections: 0 };
  isProviderDown = false;
  readonly #hosts: string[] = [];
  readonly #directory = mkdtempSync(join(tmpdir(), 'oidc-fixture-'));
  readonly #keys = generateKeyPair('RS256', { extractable: true });
  #provider: Provider | undefined;

  constructor(protocol: ClientProtocol = 'TCP') {
    this.replicas = [new AccessFixture(protocol), new AccessFixture(protocol)];
  }

  /** `name` is a route, or `route/admin` for a rule of an earlier one. The client `short` gets access tokens that expire after a second. */
  application(
    name: string,
    oidc: object = {},
    { hosts = [`${name}.test`], policy = {}, authentication = {} } = {},
  ): void {
    const isRoute = !name.includes('/');
    if (isRoute) this.#hosts.push(...hosts);
    const backendRef = { name: 'login', port: 80 };
    const usual = {
      issuer: ISSUER,
      backendRef,
      clientID: 'long',
      clientSecret: { name: 'client' },
      claimHeaders: { sub: 'X-User' },
    };
    for (const fixture of this.replicas) {
      const rules = [
        { matches: [{ path: { value: '/public' } }] },
        { name: 'admin', matches: [{ path: { value: '/admin' } }] },
        {},
      ];
      if (isRoute) fixture.route(name, rules, hosts);
      fixture.traffic(name, {
        ...policy,
        authentication: { exceptPaths: ['/public'], ...authentication, oidc: { ...usual, ...oidc } },
      });
    }
  }

  async start(defaults: object = {}): Promise<void> {
    const provider = new Provider(ISSUER, await configurationOf(this.#hosts, (await this.#keys).privateKey));
    provider.on('grant.success', ({ oidc }) => {
      if (oidc.params?.['grant_type'] === 'refresh_token') this.counts.refreshes++;
    });
    provider.on('grant.error', () => this.counts.rejections++);
    this.#provider = provider;
    const keyFile = join(this.#directory, 'key');
    writeFileSync(keyFile, randomBytes(32));
    for (const fixture of this.replicas) {
      fixture.secret('client', { 'client-secret': `${SECRET}\n`, wrong: 'another' });
      fixture.service('app', ({ url, headers }, response) => {
        const control = url?.includes('cacheable') ? 'max-age=600' : 'no-store';
        response
          .writeHead(200, { 'content-type': 'text/plain', 'cache-control': control })
          .end(JSON.stringify({ url, ...headers }));
      });
      fixture.service('login', (request, response) => void this.#serveProvider(provider, request, response));
      fixture.route('login', [{ backendRefs: [{ name: 'login', port: 80 }] }]);
      await fixture.start(2, { defaults: { ...defaults, sticky_secret_file: keyFile } });
    }
  }

  /** Signs a logout token for the client `long`, by default with the provider's key. */
  async logoutToken(claims: JWTPayload, key?: CryptoKey): Promise<string> {
    const events = { 'http://schemas.openid.net/event/backchannel-logout': {} };
    return new SignJWT({
      iss: ISSUER,
      aud: 'long',
      iat: Math.floor(Date.now() / 1000),
      jti: randomUUID(),
      events,
      ...claims,
    })
      .setProtectedHeader({ alg: 'RS256' })
      .sign(key ?? (await this.#keys).privateKey);
  }

  async stop(): Promise<void> {
    this.#provider?.removeAllListeners();
    for (const fixture of this.replicas) await fixture.stop();
    rmSync(this.#directory, { recursive: true });
  }

  /** The login page accepts any name. */
  async #serveProvider(
    provider: Provider,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    if (this.isProviderDown) response.writeHead(502).end();
    else if (!request.url?.startsWith('/interaction/')) await provider.callback()(request, response);
    else if (request.method === 'GET')
      response
        .writeHead(200, { 'content-type': 'text/html' })
        .end('<form method="post"><input name="login"><button>Sign in</button></form>');
    else {
      const accountId = new URLSearchParams(await text(request)).get('login') ?? '';
      await provider.interactionFinished(request, response, { login: { accountId } });
    }
  }
}

async function configurationOf(hosts: readonly string[], privateKey: CryptoKey): Promise<Configuration> {
  return {
    clients: ['long', 'short', 'public'].map((id) => ({
      client_id: id,
      ...(id === 'public' ? { token_endpoint_auth_method: 'none' } : { client_secret: SECRET }),
      grant_types: ['authorization_code', 'refresh_token'],
      redirect_uris: hosts.flatMap((host) => [
        `http://${host}/oauth2/callback`,
        `https://${host}/oauth2/callback`,
        `https://${host}:8443/oauth2/callback`,
      ]),
    })),
    jwks: { keys: [await exportJWK(privateKey)] },
    cookies: { keys: ['for the provider'] },
    claims: { openid: ['sub'], profile: ['groups'], email: ['email'] },
    findAccount: (_context, sub) => ({
      accountId: sub,
      claims: () => ({ sub, groups: sub === 'ann' ? ['staff', ...MANY_GROUPS] : [] }),
    }),
    loadExistingGrant: async ({ oidc }) => {
      const grant = new oidc.provider.Grant({
        clientId: oidc.client?.clientId,
        accountId: oidc.session?.accountId,
      });
      const known = await oidc.provider.Grant.find(
        oidc.session?.grantIdFor(oidc.client?.clientId ?? '') ?? '',
      );
      if (known) return known;
      grant.addOIDCScope('openid profile email');
      await grant.save();
      return grant;
    },
    features: {
      devInteractions: { enabled: false },
      rpInitiatedLogout: {
        logoutSource: (context, form) => {
          context.body = `${form}<button form="op.logoutForm" name="logout" value="yes">Sign out</button>`;
        },
        postLogoutSuccessSource: (context) => {
          context.body = 'Signed out';
        },
      },
    },
    issueRefreshToken: () => true,
    rotateRefreshToken: true,
    ttl: {
      AccessToken: (_context, _token, { clientId }) => (clientId === 'short' ? 1 : 600),
      IdToken: 600,
      RefreshToken: 600,
      Grant: 600,
      Interaction: 600,
      Session: 600,
    },
  };
}
