import type { OidcSettings } from '../../graph/policies/trickster-traffic/authentication/authentication-settings.js';
import type { OidcAuth } from '../../ir/authentication.js';
import { toServiceAddress } from '../service-address.js';
import type { UpstreamNames } from '../upstream-request.js';

const DEFAULTS = {
  scopes: ['profile', 'email'],
  redirectURL: '/oauth2/callback',
  logoutPath: '/oauth2/logout',
  sessionLifetimeMs: 24 * 3_600_000,
  leewayMs: 60_000,
  requiredClaims: [],
  claimHeaders: {},
  userClaim: 'sub',
  forwardAccessToken: false,
} satisfies Partial<OidcSettings>;

/** `key` is that of the access control. */
export function toOidc(
  settings: OidcSettings,
  key: string,
  upstreams: Pick<UpstreamNames, 'http'>,
): OidcAuth {
  const { origins, scopes, redirectURL, postLogoutURL, requiredClaims, claimHeaders, ...same } = {
    ...DEFAULTS,
    ...settings,
  };
  return {
    type: 'oidc',
    ...same,
    origins: origins.map(({ origin, address }, index) => ({
      origin,
      service: toServiceAddress(address, `${key}/oidc/${index}`, upstreams),
    })),
    scopes: [...new Set(['openid', ...scopes])],
    redirectUrl: redirectURL,
    ...(postLogoutURL !== undefined && { postLogoutUrl: postLogoutURL }),
    requiredClaims: requiredClaims.map(({ claim, values = [] }) => ({ claim, values })),
    claimHeaders: Object.entries<string>(claimHeaders).map(([claim, header]) => ({ claim, header })),
  };
}
