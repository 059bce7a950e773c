import type { Condition } from '../../../apis/meta.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';

/** Warns of an issuer whose tokens are accepted whichever application they are for. */
export function audienceWarnings({ authentication }: TricksterTrafficPolicy['spec']): readonly Condition[] {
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
