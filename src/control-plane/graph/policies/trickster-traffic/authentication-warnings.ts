import {
  acceptsAllTenants,
  unrestrictedClaims,
} from '../../../../shared/formats/credentials/claim-checks.js';
import type { Condition } from '../../../apis/meta.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';

type Spec = TricksterTrafficPolicy['spec'];

/** Warns of settings that admit more clients than they appear to. */
export function authenticationWarnings(spec: Spec): readonly Condition[] {
  const { jwt, oidc } = spec.authentication ?? {};
  const claims = Object.entries({ jwt, oidc }).flatMap(([method, given]) =>
    unrestrictedClaims(given?.requiredClaims).map((claim) => ({
      field: `spec.authentication.${method}.requiredClaims`,
      claim,
    })),
  );
  const isOpen = jwt && acceptsAllTenants({ issuer: jwt.issuer, keysUrl: jwt.keys.url }, jwt.requiredClaims);
  return [
    ...audienceWarnings(spec),
    ...(claims.length > 0 ? [tricksterTrafficConditions.unrestrictedClaim(claims)] : []),
    ...(isOpen === true ? [tricksterTrafficConditions.unrestrictedTenant()] : []),
  ];
}

/** Warns of an issuer whose tokens are accepted whichever application they are for. */
function audienceWarnings({ authentication }: Spec): readonly Condition[] {
  const jwt = authentication?.jwt;
  if (!jwt || (jwt.requiredClaims ?? []).length > 0) return [];
  const field = 'spec.authentication.jwt';
  const { audiences: usual = [], additionalIssuers = [] } = jwt;
  if (usual.length === 0) return [tricksterTrafficConditions.unrestrictedAudience(field)];
  const index = additionalIssuers.findIndex(({ audiences }) => audiences?.length === 0);
  return index < 0
    ? []
    : [tricksterTrafficConditions.unrestrictedAudience(`${field}.additionalIssuers[${index}]`)];
}
