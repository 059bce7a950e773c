/** Finds settings of `jwt` and `oidc` that would admit more accounts than they appear to. */

interface Requirement {
  readonly claim: string;
  readonly values?: readonly string[] | undefined;
}

/** An issuer at which anyone can get a token. */
interface PublicIssuer {
  /** Who can get one. */
  readonly accounts: string;
  /** Matches the host and path of the issuer. */
  readonly issuer: RegExp;
  /** Matches the host and path of its key set. */
  readonly keys?: RegExp;
  /** The claim that usually limits it to one organization. */
  readonly claim: string;
  /** The only claims that can, because strangers choose the values of all others. */
  readonly onlyClaims?: readonly string[];
}

const ENTRA_HOST = String.raw`(login\.(microsoftonline\.(com|us)|partner\.microsoftonline\.cn|windows\.net|microsoft\.com)|sts\.windows\.net)`;

const PUBLIC_ISSUERS: readonly PublicIssuer[] = [
  {
    accounts: 'every Entra ID tenant',
    issuer: new RegExp(`^${ENTRA_HOST}/(common|organizations)(/|$)`),
    // All tenants have the same keys, whichever tenant the URL names.
    keys: new RegExp(`^${ENTRA_HOST}/`),
    claim: 'tid',
    onlyClaims: ['tid', 'iss', 'oid', 'sub'],
  },
  {
    accounts: 'every personal Microsoft account',
    issuer: new RegExp(`^${ENTRA_HOST}/(consumers|9188040d-6c67-4c5b-b112-36a304b66dad)(/|$)`),
    claim: 'sub',
  },
  {
    accounts: 'every Google account',
    issuer: /^accounts\.google\.com$/,
    keys: /^www\.googleapis\.com\/oauth2\/v\d\/certs$/,
    claim: 'hd',
  },
  {
    accounts: 'every repository on GitHub',
    issuer: /^token\.actions\.githubusercontent\.com$/,
    keys: /^token\.actions\.githubusercontent\.com\//,
    claim: 'repository_owner_id',
  },
  {
    accounts: 'every account and project on GitLab.com',
    issuer: /^gitlab\.com$/,
    keys: /^gitlab\.com\/oauth\/discovery\/keys$/,
    claim: 'groups_direct or namespace_id',
  },
  {
    accounts: 'every Apple account',
    issuer: /^appleid\.apple\.com$/,
    keys: /^appleid\.apple\.com\//,
    claim: 'sub',
  },
];

/** Strangers can get a token with any value of these claims. */
const SHARED_CLAIMS = new Set([
  ...['iss', 'aud', 'azp', 'client_id', 'typ', 'acr', 'amr', 'scope', 'email_verified'],
  ...['name', 'given_name', 'family_name', 'locale'],
  ...['ref', 'ref_type', 'ref_path', 'ref_protected', 'environment', 'event_name', 'workflow'],
  ...['pipeline_source', 'repository_visibility', 'runner_environment'],
]);

const APPLICATION_CLAIMS = ['aud', 'azp', 'client_id'];

/** Whether a required value replaces `audiences`. The tokens of other applications can have any other claim, such as a group. */
export function namesApplication(
  required: readonly { readonly claim: string | undefined; readonly values?: Requirement['values'] }[] = [],
): boolean {
  return required.some(
    ({ claim = '', values = [] }) => APPLICATION_CLAIMS.includes(claim) && values.length > 0,
  );
}

/**
 * Says whom a public issuer admits, if no required claim restricts that. Without an issuer, the key set identifies it.
 * Requiring `sub` without values states that every account is welcome.
 */
export function publicIssuerProblem(
  { issuer, keysUrl = '' }: { readonly issuer?: string | undefined; readonly keysUrl?: string | undefined },
  required: readonly Requirement[] = [],
): string | undefined {
  const address = (issuer ?? keysUrl).toLowerCase().replace(/^https?:\/\/|:443(?=\/|$)|\/$/g, '');
  const known = PUBLIC_ISSUERS.find((one) => (issuer === undefined ? one.keys : one.issuer)?.test(address));
  if (!known) return undefined;
  const isDecided = required.some(
    ({ claim, values = [] }) =>
      claim === 'sub' ||
      (values.length > 0 && (known.onlyClaims?.includes(claim) ?? !SHARED_CLAIMS.has(claim))),
  );
  return isDecided
    ? undefined
    : `admits ${known.accounts}: require a claim with values, such as ${known.claim}, or require sub without values to admit them all`;
}

/** The configuration file maps each claim to its values. */
export function toRequirements(
  claims: Readonly<Record<string, readonly string[]>> = {},
): readonly { readonly claim: string; readonly values: readonly string[] }[] {
  return Object.entries(claims).map(([claim, values]) => ({ claim, values }));
}
