/** Providers whose token endpoint is known to be on another origin than their issuer. */
const TOKEN_ORIGINS: ReadonlyMap<string, string> = new Map([
  ['https://accounts.google.com', 'https://oauth2.googleapis.com'],
]);

/** The origins that the gateway calls for an OpenID provider, the issuer's first. All arguments must be URLs. */
export function providerOrigins(
  issuer: string,
  tokenOrigin = TOKEN_ORIGINS.get(issuer) ?? issuer,
  userInfoOrigin = issuer,
): readonly string[] {
  return [...new Set([issuer, tokenOrigin, userInfoOrigin].map((url) => new URL(url).origin))];
}
