/** Converts Envoy Gateway's SecurityPolicy. Whatever it has beyond CORS restricts access, so any loss closes the target. */

import { GATEWAY_GROUP } from '../../../control-plane/apis/groups.js';
import { namesApplication } from '../../../shared/formats/credentials/claim-checks.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import { compact, ENVOY_GROUP, type Fields, nonEmpty, POLICY_GROUP } from '../conversion.js';
import { corsList, FORWARDED_HEADERS } from '../rule-filters.js';
import type { SpecReader } from '../spec-reader.js';
import { convertAuthorization, type TokenRequirement } from './authorization.js';
import { addGrpcWeb } from '../grpc-web-policy.js';
import { type BackendReference, convertBackend } from './backend.js';
import { tokenPrefixOf } from '../../../shared/ir/access-control.js';

/** Envoy's default `clock_skew_seconds`. */
const CLOCK_SKEW = '60s';
const DEFAULT_BODY_BYTES = 32_768;
/** Envoy's placeholder for the origin of the request, which a path stands for here. */
const OWN_ORIGIN = '%REQ(x-forwarded-proto)%://%REQ(:authority)%';

export function convertSecurityPolicy(spec: SpecReader): void {
  const cors = spec.child('cors');
  if (cors) convertCors(cors.restricts(false));
  const extAuth = spec.child('extAuth');
  if (extAuth) convertExtAuth(extAuth);
  const authorization = spec.child('authorization');
  convertAuthentication(spec, authorization && convertAuthorization(authorization));
}

function convertAuthentication(spec: SpecReader, required: TokenRequirement | undefined): void {
  const [basicAuth, jwt, oidc] = ['basicAuth', 'jwt', 'oidc'].map((key) => spec.child(key));
  convertApiKeys(spec.child('apiKeyAuth'));
  const providers = jwt?.children('providers') ?? [];
  const [only] = providers.length === 1 ? providers : [];
  if (required && (!only || only.text('name') !== required.provider))
    spec.reject(
      'authorization',
      'is converted only if its jwt principal names the only provider of this policy',
    );
  basicAuth?.addPolicy({ authentication: { basic: basicOf(basicAuth) } });
  const tokens = jwt && tokensOf(jwt, providers, required);
  if (oidc) convertLogin(oidc, jwt, tokens);
  else if (tokens) jwt.addPolicy({ authentication: { jwt: tokens } });
}

/**
 * Envoy checks the claims of a login with a JWT provider that reads the ID token or the access token. Here the login checks
 * them itself. A provider that reads neither only verifies the bearer tokens that bypass the login.
 */
function convertLogin(oidc: SpecReader, jwt: SpecReader | undefined, tokens: Tokens | undefined): void {
  // A request without a token must sign in anyway.
  jwt?.skip('optional');
  const login = loginOf(oidc);
  const { requiredClaims, claimHeaders }: Partial<Tokens> = tokens ?? {};
  const problem = tokens && sessionProblem(oidc, login, tokens);
  if (problem !== undefined) {
    oidc.reject('', `is converted beside jwt only if ${problem}`);
    return;
  }
  oidc.addPolicy({
    authentication: { oidc: { ...login, requiredClaims, claimHeaders }, ...bearerAlternative(oidc, tokens) },
  });
}

/** Returns the condition that is not met, if the login would admit users whom the JWT provider denies. */
function sessionProblem(oidc: SpecReader, login: Fields, tokens: Tokens): string | undefined {
  if (tokens['requiredScopes'] !== undefined) return 'no scopes are required';
  const token = tokenReadFrom(oidc, tokens.tokenFrom);
  if (token === undefined)
    return oidc.flag('passThroughAuthHeader')
      ? undefined
      : 'a provider reads the ID token or the access token, or with passThroughAuthHeader';
  const [own, other] = [login['issuer'], tokens.issuer ?? login['issuer']].map((url) =>
    String(url).replace(/\/$/, ''),
  );
  if (own !== other) return 'the first provider has the same issuer';
  if (token === 'access' && (tokens['requiredClaims'] ?? tokens.claimHeaders) !== undefined)
    oidc.differs('', 'reads claims from the ID token and UserInfo instead of the access token');
  return tokens.audiences && audienceProblem(oidc, tokens.audiences);
}

function tokenReadFrom(oidc: SpecReader, locations: readonly string[]): 'id' | 'access' | undefined {
  const cookies = oidc.section('cookieNames').restricts(false);
  const [readsIdCookie, readsAccessCookie] = ['idToken', 'accessToken'].map((key) =>
    locations.includes(`cookie:${cookies.text(key) ?? ''}`),
  );
  if (readsIdCookie) return 'id';
  const readsHeader = locations.some((location) => location.toLowerCase() === 'header:authorization');
  return readsAccessCookie === true || (readsHeader && oidc.flag('forwardAccessToken'))
    ? 'access'
    : undefined;
}

/** The audience of an ID token is the client. */
function audienceProblem(oidc: SpecReader, audiences: readonly string[]): string | undefined {
  const clientId = oidc.text('clientID');
  if (clientId === undefined) return 'the audiences include clientID, which is unknown with clientIDRef';
  return audiences.includes(clientId) ? undefined : 'the audiences include clientID';
}

function bearerAlternative(oidc: SpecReader, tokens: Tokens | undefined): Fields {
  if (!oidc.flag('passThroughAuthHeader')) return {};
  const tokenFrom = tokens?.tokenFrom.filter((location) => location.startsWith('header:')) ?? [];
  if (tokenFrom.length > 0) return { satisfy: 'any', jwt: { ...tokens, tokenFrom } };
  oidc.differs('passThroughAuthHeader', 'is not converted: requests with a bearer token must sign in too');
  return {};
}

function convertCors(cors: SpecReader): void {
  // A GRPCRoute has no CORS filter.
  if (cors.conversion.hasGrpcWeb && cors.conversion.target.routeKind === 'GRPCRoute') {
    cors.skip('allowMethods', 'allowHeaders', 'exposeHeaders', 'maxAge');
    cors.differs('', 'applies only to gRPC-Web calls, which may send and read any header');
    addGrpcWeb(cors, {
      origins: cors.texts('allowOrigins'),
      allowsCookies: cors.flag('allowCredentials'),
      hasPatterns: true,
    });
    return;
  }
  const seconds = Math.floor((parseDuration(cors.text('maxAge') ?? '') ?? 0) / 1000);
  cors.addFilter({
    type: 'CORS',
    cors: {
      ...Object.fromEntries(
        ['allowOrigins', 'allowMethods', 'allowHeaders', 'exposeHeaders'].map((key) => [
          key,
          corsList(cors.texts(key)),
        ]),
      ),
      allowCredentials: cors.flag('allowCredentials') || undefined,
      maxAge: seconds > 0 ? seconds : undefined,
    },
  });
}

/** Both gateways name a caller by its entry in a Secret, and check the first location that has a key. */
function convertApiKeys(auth: SpecReader | undefined): void {
  if (!auth) return;
  const tokenFrom = auth
    .children('extractFrom')
    .flatMap((source) => [
      ...source.texts('headers').map((name) => `header:${name}`),
      ...source.texts('params').map((name) => `query:${name}`),
      ...source.texts('cookies').map((name) => `cookie:${name}`),
    ]);
  const apiKey = {
    keysFrom: auth.children('credentialRefs').map((ref) => ({ name: secretOf(ref) })),
    tokenFrom,
    userHeader: auth.text('forwardClientIDHeader'),
    forwardCredentials: !auth.flag('sanitize'),
  };
  if (tokenFrom.length === 0) auth.reject('extractFrom', 'names no header, parameter or cookie');
  else auth.addPolicy({ authentication: { apiKey } });
}

function basicOf(basic: SpecReader): Fields {
  return {
    usersFrom: { name: secretOf(basic.child('users')) },
    userHeader: basic.text('forwardUsernameHeader'),
    forwardCredentials: true,
  };
}

function secretOf(ref: SpecReader | undefined): string | undefined {
  ref?.skip('group', 'kind');
  return ref?.localName('Secret', ref.text('name'), ref.text('namespace'));
}

interface Tokens extends Fields {
  readonly issuer: string | undefined;
  readonly audiences: readonly string[] | undefined;
  readonly tokenFrom: readonly string[];
  readonly claimHeaders: Fields | undefined;
}

function tokensOf(
  jwt: SpecReader,
  providers: readonly SpecReader[],
  required?: TokenRequirement,
): Tokens | undefined {
  const all = providers.map((provider) => ({ issuer: issuerOf(provider), handling: handlingOf(provider) }));
  const [first, ...others] = all;
  const issuers = all.map(({ issuer }) => issuer.issuer);
  const isUniform = others.every(
    ({ handling }) => JSON.stringify(handling) === JSON.stringify(first?.handling),
  );
  if (!first || (others.length > 0 && (!isUniform || !areDistinct(issuers)))) {
    jwt.reject(
      'providers',
      'are converted only with distinct issuers and the same extractFrom and claimToHeaders',
    );
    return undefined;
  }
  if (first.issuer.audiences && others.some(({ issuer }) => !issuer.audiences))
    jwt.differs('providers', 'without audiences get those of the first provider');
  if (!first.issuer.audiences && !namesApplication(required?.requiredClaims))
    jwt.differs('providers', 'without audiences refuse tokens that have an aud claim: list the audiences');
  return {
    ...first.issuer,
    additionalIssuers: nonEmpty(others.map(({ issuer }) => issuer)),
    ...first.handling,
    requiredClaims: required?.requiredClaims,
    requiredScopes: required?.requiredScopes,
    leeway: CLOCK_SKEW,
    allowIDTokens: true,
  };
}

/** A provider without an issuer accepts the tokens of every issuer. */
function areDistinct(issuers: readonly (string | undefined)[]): boolean {
  return new Set(issuers).size === issuers.length && !issuers.includes(undefined);
}

function issuerOf(provider: SpecReader) {
  provider.skip('name');
  return {
    issuer: provider.text('issuer'),
    audiences: nonEmpty(provider.texts('audiences')),
    keys: keysOf(provider),
  };
}

function keysOf(provider: SpecReader): Fields {
  const remote = provider.child('remoteJWKS');
  if (!remote) return localKeysOf(provider.section('localJWKS'));
  const url = remote.text('uri');
  if (remote.text('cacheDuration') !== '300s') remote.drop('cacheDuration');
  remote.drop('failedRefetchDuration', 'backendSettings');
  const backendRef = serviceOf(remote, 'TricksterTrafficPolicy');
  const { pathname = '/', search = '' } = URL.parse(url ?? '') ?? {};
  return backendRef ? { backendRef, path: pathname + search } : { url };
}

function localKeysOf(local: SpecReader): Fields {
  const ref = local.section('valueRef');
  local.skip('type');
  ref.skip('group', 'kind');
  const name = ref.text('name');
  if (name === undefined) return { inline: local.text('inline') };
  const { data = {} } =
    ref.conversion.workspace.cluster.ConfigMap.get(`${ref.source.metadata.namespace}/${name}`) ?? {};
  const key = 'jwks' in data ? 'jwks' : (Object.keys(data)[0] ?? 'jwks');
  return { configMap: { name: ref.localName('ConfigMap', name), key } };
}

function handlingOf(provider: SpecReader): Pick<Tokens, 'tokenFrom' | 'claimHeaders'> {
  const from = provider.child('extractFrom');
  const headers = (from?.children('headers') ?? []).map((header) => {
    const [name = '', prefix = ''] = [header.text('name'), header.text('valuePrefix')];
    if (prefix !== tokenPrefixOf(name))
      header.reject(
        'valuePrefix',
        'is converted only as "Bearer " in Authorization and Proxy-Authorization, or empty in another header',
      );
    return `header:${name}`;
  });
  const locations = [
    ...headers,
    ...(from?.texts('cookies') ?? []).map((name) => `cookie:${name}`),
    ...(from?.texts('params') ?? []).map((name) => `query:${name}`),
  ];
  const pairs = provider
    .children('claimToHeaders')
    .map((pair) => [pair.text('claim') ?? '', pair.text('header')] as const);
  // The backend may trust a header that is lost here, and a client could then send it.
  if (new Map(pairs).size < pairs.length)
    provider.reject('claimToHeaders', 'is converted only with one header for a claim');
  return {
    tokenFrom: nonEmpty(locations) ?? ['header:Authorization', 'query:access_token'],
    claimHeaders: pairs.length > 0 ? Object.fromEntries(pairs) : undefined,
  };
}

function loginOf(oidc: SpecReader): Fields {
  const provider = oidc.section('provider');
  const issuer = provider.text('issuer');
  const tokenOrigin = URL.parse(provider.text('tokenEndpoint') ?? '')?.origin;
  provider.drop('authorizationEndpoint', 'endSessionEndpoint', 'backendSettings');
  oidc.drop('cookieConfig', 'denyRedirect', 'defaultTokenTTL', 'defaultRefreshTokenTTL', 'csrfTokenTTL');
  oidc.drop('codeVerifierTTL', 'disableTokenEncryption', 'resources', 'postLogoutRedirect');
  oidc.skip('refreshToken', 'cookieNames');
  const idSecret = secretOf(oidc.child('clientIDRef'));
  oidc.differs('', 'has new session cookies, so users sign in again, and backends get no token cookies');
  return compact({
    issuer,
    clientID: oidc.text('clientID'),
    clientIDFrom: idSecret === undefined ? undefined : { name: idSecret, key: 'client-id' },
    clientSecret: { name: secretOf(oidc.child('clientSecret')), key: 'client-secret' },
    scopes: oidc.texts('scopes').filter((scope) => scope !== 'openid'),
    redirectURL: oidc.text('redirectURL')?.replace(OWN_ORIGIN, ''),
    logoutPath: oidc.text('logoutPath') ?? '/logout',
    cookieDomain: oidc.text('cookieDomain')?.replace(/^\./, ''),
    forwardAccessToken: oidc.flag('forwardAccessToken') || undefined,
    tokenOrigin: tokenOrigin === URL.parse(issuer ?? '')?.origin ? undefined : tokenOrigin,
    backendRef: serviceOf(provider, 'TricksterTrafficPolicy'),
  });
}

function convertExtAuth(extAuth: SpecReader): void {
  const http = extAuth.child('http');
  const service = http ?? extAuth.child('grpc');
  if (!service) {
    extAuth.reject('', 'must have http or grpc');
    return;
  }
  service.drop('backendSettings');
  extAuth.drop('statusOnError');
  const allowedHeaders = nonEmpty(extAuth.texts('headersToExtAuth'));
  const responseHeaders = http && nonEmpty(http.texts('headersToBackend'));
  if (http?.has('pathOverride') === true) {
    http.differs(
      'pathOverride',
      'becomes authentication.service, which sends GET and accepts any 2xx response',
    );
    const settings = {
      backendRef: serviceOf(http, 'TricksterTrafficPolicy'),
      path: http.text('pathOverride'),
      requestHeaders: [...new Set(['Authorization', ...FORWARDED_HEADERS, ...(allowedHeaders ?? [])])],
      responseHeaders,
      timeout: extAuth.text('timeout'),
      failOpen: extAuth.flag('failOpen') || undefined,
    };
    extAuth.addPolicy({ authentication: { service: settings } });
    return;
  }
  extAuth.drop('timeout', 'failOpen');
  extAuth.differs(
    '',
    'becomes an ExternalAuth filter, which needs the experimental channel of the Gateway API',
  );
  const body = extAuth.child('bodyToExtAuth');
  extAuth.addFilter({
    type: 'ExternalAuth',
    externalAuth: {
      protocol: http ? 'HTTP' : 'GRPC',
      backendRef: serviceOf(service, 'HTTPRoute'),
      ...(http
        ? { http: { path: http.text('path'), allowedHeaders, allowedResponseHeaders: responseHeaders } }
        : { grpc: { allowedHeaders } }),
      forwardBody: body && { maxSize: body.number('maxRequestBytes') ?? DEFAULT_BODY_BYTES },
    },
  });
}

function referenceOf(ref: SpecReader): BackendReference {
  return {
    group: ref.text('group') ?? '',
    kind: ref.text('kind') ?? 'Service',
    namespace: ref.text('namespace') ?? ref.source.metadata.namespace,
    name: ref.text('name') ?? '',
    port: ref.number('port'),
  };
}

/** The Service in `backendRefs`, as an object of the kind `referrer` refers to it. */
function serviceOf(reader: SpecReader, referrer: 'HTTPRoute' | 'TricksterTrafficPolicy'): Fields | undefined {
  const { source, conversion } = reader;
  const { workspace, target } = conversion;
  const [ref, ...others] = [reader.child('backendRef') ?? [], reader.children('backendRefs')].flat();
  if (!ref) return undefined;
  if (others.length > 0) reader.reject('backendRefs', 'is converted only with one entry');
  ref.skip('weight');
  const given = referenceOf(ref);
  if (!workspace.permits(source, given)) {
    ref.reject('', `needs a ReferenceGrant in namespace ${given.namespace}, and the input has none`);
    return undefined;
  }
  const service = given.group === ENVOY_GROUP ? convertBackend(given, conversion) : given;
  if (service?.kind !== 'Service') {
    ref.reject('', 'is converted only for a Service, or a Backend with IP addresses');
    return undefined;
  }
  const group = referrer === 'HTTPRoute' ? GATEWAY_GROUP : POLICY_GROUP;
  const { name, namespace, port } = service;
  workspace.grant(source, { group, kind: referrer, namespace: target.namespace }, { namespace, name });
  return { name, namespace: namespace === target.namespace ? undefined : namespace, port };
}
