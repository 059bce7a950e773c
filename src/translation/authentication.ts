import { JWT_ALGORITHMS } from '../apis/policy/traffic/authentication/jwt.js';
import type {
  AuthenticationSettings,
  AuthServiceSettings,
  BasicSettings,
  ClientCertificateSettings,
  JwtSettings,
} from '../graph/policies/trickster-traffic/authentication/authentication-settings.js';
import type { Authentication, IpAcl } from '../ir/access-control.js';
import type {
  ResponseMemory,
  AuthRequest,
  BasicAuth,
  CertificatePart,
  ClientCertificateAuth,
  Identification,
  JwtAuth,
  RequestPart,
  TokenLocation,
} from '../ir/authentication.js';
import type { Block } from '../ir/snippet.js';
import { SecretBytes } from '../util/secret-bytes.js';
import { toOidc } from './controls/oidc.js';
import { toServiceAddress } from './service-address.js';
import type { UpstreamNames } from './upstream-request.js';

const REALM = 'Restricted';
const DEFAULT_TIMEOUT_MS = 10_000;
const DEFAULT_CACHED = [200, 202, 401];
const DEFAULT_CACHED_MS = 5 * 60_000;

/** What an authentication is made with. */
interface AuthenticationParts {
  /** The key of the control. Upstreams that are not Services are named after it. */
  readonly key: string;
  /** Names the upstreams of Services. */
  readonly upstreams: Pick<UpstreamNames, 'http'>;
  /** Addresses that are allowed without credentials. */
  readonly addresses?: IpAcl | undefined;
  /** nginx directives for the request to the service. */
  readonly snippet?: Block | undefined;
}

/** Combines the authentication methods of one policy or authenticator into one control, cheapest first. */
export function toAuthentication(
  { satisfy = 'all', clientCertificate, jwt, basic, digest, oidc, service }: AuthenticationSettings,
  parts: AuthenticationParts,
): Authentication {
  const { key, addresses } = parts;
  const ways: (Identification | IpAcl | undefined)[] = [
    addresses,
    clientCertificate && toClientCertificate(clientCertificate),
    jwt && toJwt(jwt, parts),
    basic && toBasic(basic),
    digest && { type: 'digest-auth', ...digest },
    oidc && toOidc(oidc, key, parts.upstreams),
    service && { ...toAuthRequest(service, parts), ...(parts.snippet && { snippet: parts.snippet }) },
  ];
  return { key, type: 'authentication', satisfy, ways: ways.filter((way) => way !== undefined) };
}

/** The request headers in which a method tells the backend who the caller is. */
export function identityHeadersOf(method: Identification | IpAcl): readonly string[] {
  switch (method.type) {
    case 'basic-auth':
      return method.userHeader === undefined ? [] : [method.userHeader];
    case 'jwt':
    case 'oidc':
      return method.claimHeaders.map(({ header }) => header);
    case 'auth-request':
      return method.responseHeaders;
    case 'client-certificate':
      return method.headers.map(({ header }) => header);
    case 'digest-auth':
    case 'ip-acl':
      return [];
  }
}

function toBasic(settings: BasicSettings): BasicAuth {
  const { users, userHeader, realm = REALM, prompt = true, forwardCredentials = false } = settings;
  return {
    type: 'basic-auth',
    realm,
    users,
    prompt,
    forwardCredentials,
    ...(userHeader !== undefined && { userHeader }),
  };
}

const JWT_DEFAULTS: Required<Omit<JwtSettings, 'issuer' | 'keys' | 'additionalIssuers'>> = {
  realm: REALM,
  audiences: [],
  algorithms: JWT_ALGORITHMS,
  leewayMs: 30_000,
  tokenFrom: ['header:Authorization'],
  requiredClaims: [],
  requiredScopes: [],
  claimHeaders: {},
  userClaim: 'sub',
  forwardToken: true,
};

function toJwt(settings: JwtSettings, parts: AuthenticationParts): JwtAuth {
  const {
    issuer,
    keys,
    additionalIssuers,
    tokenFrom,
    requiredClaims,
    requiredScopes,
    claimHeaders,
    ...rest
  } = {
    ...JWT_DEFAULTS,
    ...settings,
  };
  const toKeys = (given: JwtSettings['keys'], name: string): JwtAuth['keys'] =>
    typeof given === 'string' ? given : toServiceAddress(given, `${parts.key}/${name}`, parts.upstreams);
  return {
    type: 'jwt',
    ...rest,
    ...(issuer !== undefined && { issuer }),
    keys: toKeys(keys, 'keys'),
    ...(additionalIssuers && {
      additionalIssuers: additionalIssuers.map((other, index) => ({
        issuer: other.issuer,
        audiences: other.audiences ?? rest.audiences,
        ...(other.keys !== undefined && { keys: toKeys(other.keys, `keys/${index}`) }),
      })),
    }),
    places: tokenFrom.map(toTokenPlace),
    requiredClaims: requiredClaims.map(({ claim, values = [] }) => ({ claim, values })),
    scopes: requiredScopes,
    claimHeaders: Object.entries(claimHeaders).map(([claim, header]) => ({ claim, header })),
  };
}

function toTokenPlace(text: string): TokenLocation {
  const { type, name } = toRequestPart(text);
  if (type === 'cookie' || type === 'query') return { type, name };
  const header = name.toLowerCase();
  // Only this header has a scheme before the credentials (RFC 9110 section 11.6.2).
  return { type: 'header', name: header, prefix: header === 'authorization' ? 'Bearer ' : '' };
}

const PLAIN_PARTS: ReadonlyMap<string, RequestPart['type']> = new Map([
  ['client_ip', 'address'],
  ['host', 'host'],
  ['method', 'method'],
  ['path', 'path'],
]);

/** `client_ip`, `header:X-Tenant`, … */
function toRequestPart(text: string): RequestPart {
  const plain = PLAIN_PARTS.get(text);
  if (plain) return { type: plain, name: '' };
  const colon = text.indexOf(':');
  const kind = text.slice(0, colon);
  return { type: kind === 'cookie' || kind === 'query' ? kind : 'header', name: text.slice(colon + 1) };
}

function toAuthRequest(settings: AuthServiceSettings, parts: AuthenticationParts): AuthRequest {
  const { requestHeaders, userHeader, signIn, cache, setHeaders = {} } = settings;
  return {
    type: 'auth-request',
    service: toServiceAddress(settings.address, `${parts.key}/service`, parts.upstreams),
    method: settings.method ?? 'GET',
    timeoutMs: settings.timeoutMs ?? DEFAULT_TIMEOUT_MS,
    ...(requestHeaders && { requestHeaders }),
    setHeaders: Object.entries(setHeaders).map(([name, value]) => ({ name, value: new SecretBytes(value) })),
    responseHeaders: settings.responseHeaders ?? [],
    clientHeaders: settings.clientHeaders ?? ['Set-Cookie'],
    ...(userHeader !== undefined && { userHeader }),
    ...(signIn && { signIn: { url: signIn.url, parameter: signIn.parameter ?? 'rd' } }),
    ...(cache && { memory: toMemory(cache) }),

    failOpen: settings.failOpen ?? false,
  };
}

function toMemory({ key, durations }: NonNullable<AuthServiceSettings['cache']>): ResponseMemory {
  const given = durations ?? [{ statuses: DEFAULT_CACHED, durationMs: DEFAULT_CACHED_MS }];
  return {
    key: key.map(toRequestPart),
    durations: given.flatMap(({ statuses, durationMs }) =>
      statuses.map((status) => ({ status, durationMs })),
    ),
  };
}

/** A client certificate's parts under their names in policies. */
const PARTS: readonly (readonly [
  keyof NonNullable<ClientCertificateSettings['headers']>,
  CertificatePart,
])[] = [
  ['verification', 'verification'],
  ['subject', 'subject'],
  ['issuer', 'issuer'],
  ['subjectAltNames', 'subject-alt-names'],
  ['serialNumber', 'serial-number'],
  ['fingerprint', 'fingerprint'],
  ['certificate', 'certificate'],
];

function toClientCertificate(settings: ClientCertificateSettings): ClientCertificateAuth {
  const {
    required = true,
    names = [],
    headers = {},
    refusalURL,
    refuseInvalid = false,
    unverifiedStatus = 403,
    ...same
  } = settings;
  return {
    type: 'client-certificate',
    isRequired: required,
    refusesInvalid: refuseInvalid,
    unverifiedStatus,
    ...same,
    names,
    headers: PARTS.flatMap(([name, part]) => {
      const header = headers[name];
      return header === undefined ? [] : [{ part, header }];
    }),
    ...(refusalURL !== undefined && { refusalUrl: refusalURL }),
  };
}
