/** Finds settings of `jwt` and `oidc` that admit more accounts than they appear to. */

interface Requirement {
  readonly claim: string;
  readonly values?: readonly string[] | undefined;
}

/** Almost every account has these claims, or can get them from another organization. */
const COMMON_CLAIMS = new Set([
  ...['iss', 'sub', 'aud', 'iat', 'azp', 'client_id', 'sid', 'acr', 'amr', 'scope'],
  ...['name', 'given_name', 'family_name', 'nickname', 'preferred_username', 'email', 'email_verified'],
  ...['hd', 'tid', 'oid', 'upn', 'realm_access', 'realm_access.roles'],
]);

const ENTRA_HOST =
  /^(login\.(microsoftonline\.(com|us)|partner\.microsoftonline\.cn|windows\.net|microsoft\.com)|sts\.windows\.net)$/;

/** The required claims that restrict almost nobody, because no entry lists values for them. */
export function unrestrictedClaims(required: readonly Requirement[] = []): readonly string[] {
  const names = new Set(required.map(({ claim }) => claim));
  return [...names].filter((name) => COMMON_CLAIMS.has(name) && !hasValues(required, name));
}

/** Whether a claim other than `exp` is required. Requiring `exp` only rejects tokens that never expire. */
export function restrictsByClaim(required: readonly Requirement[] = []): boolean {
  return required.some(({ claim }) => claim !== 'exp');
}

/** With these issuers, Entra ID signs in the users of every tenant. */
export function isOpenToAllTenants(issuer: string, required: readonly Requirement[] = []): boolean {
  const isMultiTenant = /^\/(common|organizations)(\/|$)/i.test(entraPathOf(issuer) ?? '');
  return isMultiTenant && !requiresTenant(required);
}

/** Entra ID signs the tokens of all tenants with the same keys, whichever tenant the key set URL names. */
export function acceptsAllTenants(
  { issuer, keysUrl = '' }: { readonly issuer?: string | undefined; readonly keysUrl?: string | undefined },
  required: readonly Requirement[] = [],
): boolean {
  return issuer === undefined && entraPathOf(keysUrl) !== undefined && !requiresTenant(required);
}

/** The configuration file maps each claim to its values. */
export function toRequirements(
  claims: Readonly<Record<string, readonly string[]>> = {},
): readonly { readonly claim: string; readonly values: readonly string[] }[] {
  return Object.entries(claims).map(([claim, values]) => ({ claim, values }));
}

function entraPathOf(address: string): string | undefined {
  const url = URL.parse(address);
  return url && ENTRA_HOST.test(url.hostname) ? url.pathname : undefined;
}

function requiresTenant(required: readonly Requirement[]): boolean {
  return hasValues(required, 'tid') || hasValues(required, 'iss');
}

function hasValues(required: readonly Requirement[], name: string): boolean {
  return required.some(({ claim, values = [] }) => claim === name && values.length > 0);
}
