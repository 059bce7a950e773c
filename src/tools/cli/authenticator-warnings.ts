import type { FileProblem } from '../../control-plane/files/file-problem.js';
import {
  acceptsAllTenants,
  toRequirements,
  unrestrictedClaims,
} from '../../shared/formats/credentials/claim-checks.js';
import type { Options } from '../../options/options.js';

/** Authenticators of the configuration file that admit more clients than they appear to. */
export function authenticatorWarnings({ authenticators }: Options, file = ''): readonly FileProblem[] {
  return Object.entries(authenticators).flatMap(([name, options]) => {
    const path = `authenticators.${name}.${options.provider}`;
    return Array.from(
      messagesOf(options),
      (message) => ({ severity: 'warning', file, path, message }) as const,
    );
  });
}

function* messagesOf({ provider, jwt, oidc }: Options['authenticators'][string]): Generator<string> {
  if (provider !== 'jwt' && provider !== 'oidc') return;
  const required = toRequirements((provider === 'jwt' ? jwt : oidc)?.required_claims);
  for (const claim of unrestrictedClaims(required))
    yield `lists no values for the required claim ${claim}; almost every account has such a claim`;
  if (provider !== 'jwt' || !jwt) return;
  if (required.length === 0 && (jwt.audiences ?? []).length === 0)
    yield 'checks neither audiences nor required_claims, so it accepts tokens that were issued for other applications';
  if (acceptsAllTenants({ issuer: jwt.issuer, keysUrl: jwt.keys_url }, required))
    yield 'checks neither the issuer nor the claim tid, so it accepts the tokens of every Entra ID tenant';
}
