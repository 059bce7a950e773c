import { Type } from '@sinclair/typebox';

import { atField } from '../../../shared/causes/problem-message.js';
import { atomicList, type Described, duration, oneOf } from '../../../control-plane/apis/schema.js';
import { type FieldProblem, itemPath } from '../../../control-plane/apis/validation/field-problem.js';
import { publicIssuerProblem, toRequirements } from '../../../shared/formats/credentials/claim-checks.js';
import { publicKeysOf } from '../../../shared/formats/credentials/public-keys.js';
import {
  list,
  named,
  optional,
  optionalList,
  section,
  value,
} from '../../../shared/formats/options/fields.js';
import {
  oneOf as readOneOf,
  readDuration,
  readFlag,
  readName,
  readText,
} from '../../../shared/formats/options/readers.js';
import { defined } from '../../../shared/util/collections/collections.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import { type References, type ServiceSettings, Unresolved } from '../../control-definition.js';
import {
  flag,
  headersFor,
  keyOf,
  notExactlyOne,
  oneOfFields,
  requestPartList,
  serviceAddress,
  text,
  texts,
  unknownParts,
} from '../../schema-parts.js';
import {
  DEFAULT_REALM,
  type MethodContext,
  type MethodDefinition,
  toRequestPart,
} from '../method-definition.js';
import { caOf, type MethodOptions, readAddress, type ReadFile, readPart } from '../options.js';
import type { JwtAuth, TokenLocation } from './config.js';
import { tokenPrefixOf } from '../../../shared/ir/access-control.js';

export const JWT_ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
] as const;

const keys = Type.Object(
  {
    inline: text('A JSON Web Key Set, or public keys in PEM.', 65_536),
    configMap: keyOf('Reads the keys from a ConfigMap in the same namespace.', 'jwks.json'),
    secret: keyOf('Reads the keys from a Secret in the same namespace.', 'jwks.json'),
    ...serviceAddress,
  },
  {
    description: "The issuer's public keys. Remote key sets are refreshed every five minutes.",
    'x-kubernetes-validations': [oneOfFields(['inline', 'configMap', 'secret', 'backendRef', 'url'])],
  },
);

const additionalIssuer = Type.Object({
  issuer: Type.String({ minLength: 1, maxLength: 1024, description: 'The value of the claim iss.' }),
  audiences: texts('The aud claim must contain one of these values. Defaults to jwt.audiences.'),
  keys: Type.Optional({ ...keys, description: 'The public keys of this issuer. Defaults to jwt.keys.' }),
});

export const requiredClaim = Type.Object({
  claim: Type.String({ minLength: 1, maxLength: 253, description: 'The name of the claim.' }),
  values: texts(
    'The claim must equal one of these values, or contain one if it is a list. If omitted, any value is accepted.',
  ),
});

export const jwtSchema = Type.Optional(
  Type.Object(
    {
      issuer: text('The required value of the iss claim.'),
      audiences: texts(
        'The aud claim must contain one of these values. Without this field, tokens that have an audience are refused, unless requiredClaims has values for aud, azp or client_id.',
      ),
      algorithms: Type.Optional(
        atomicList(oneOf(JWT_ALGORITHMS), {
          maxItems: JWT_ALGORITHMS.length,
          description: 'The allowed signature algorithms. Defaults to all of the listed ones.',
        }),
      ),
      keys,
      additionalIssuers: Type.Optional(
        atomicList(additionalIssuer, {
          maxItems: 8,
          description: 'Further issuers whose tokens are accepted. The claim iss selects the issuer.',
        }),
      ),
      leeway: Type.Optional({
        ...duration(),
        description: 'The allowed clock skew. Defaults to 30s.',
      }),
      tokenFrom: Type.Optional(
        requestPartList(
          ['header', 'cookie', 'query'],
          [],
          'Where to look for the token, in order. Defaults to header:Authorization.',
        ),
      ),
      requiredClaims: Type.Optional(
        atomicList(requiredClaim, {
          maxItems: 16,
          description:
            'Claims that the token must have, such as email. Use dots for nested claims: realm_access.roles.',
        }),
      ),
      requiredScopes: texts('Scopes that the token must all have.'),
      claimHeaders: headersFor(
        'Passes claims to the backend. Each key is a claim, and its value is the request header.',
      ),
      userClaim: text('The claim that identifies the user. Defaults to sub.', 253),
      forwardToken: flag('Whether the token is forwarded to the backend. Defaults to true.'),
      allowIDTokens: flag(
        'Whether OpenID Connect ID tokens are accepted as bearer tokens. Defaults to false.',
      ),
      realm: text('The realm in the WWW-Authenticate header. Defaults to "Restricted".', 256),
    },
    { description: 'Authentication with JSON Web Tokens as bearer tokens (RFC 7519, RFC 6750).' },
  ),
);

const readAlgorithm = readOneOf(
  JWT_ALGORITHMS,
  new Map(JWT_ALGORITHMS.map((each) => [each.toLowerCase(), each])),
);

const jwtSection = section(
  {
    issuer: optional(readName, 'The required value of the `iss` claim.'),
    additional_issuers: optionalList(
      readName,
      'Additional accepted values of `iss`, with the same keys and audiences.',
    ),
    audiences: optionalList(
      readName,
      'The `aud` claim must contain one of these values. Without this key, tokens that have an audience are refused, unless `required_claims` has values for `aud`, `azp` or `client_id`.',
    ),
    algorithms: optionalList(readAlgorithm, 'The allowed signature algorithms.', 'all asymmetric algorithms'),
    keys_url: optional(readAddress, "The URL of the issuer's key set (JWKS)."),
    keys_file: optional(
      readName,
      'A file with a JSON Web Key Set or PEM keys, instead of `keys_url`. Reloaded when it changes.',
    ),
    ca_file: optional(readName, 'CA certificates that verify `keys_url`.'),
    leeway: optional(readDuration, 'The allowed clock skew.', '`30s`'),
    token_from: optionalList(
      readPart([]),
      'Where to look for the token: `header:NAME`, `cookie:NAME` or `query:NAME`.',
      '`[header:Authorization]`',
    ),
    required_claims: Type.Optional(
      named(list(value(readText, { meaning: '' }), { meaning: '' }), {
        named: 'claim',
        meaning: 'Claims that the token must have, each with one of the listed values.',
      }),
    ),
    required_scopes: optionalList(readName, 'Scopes that the token must have.'),
    claim_headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'claim',
        meaning: 'The request header that passes this claim to the backend.',
      }),
    ),
    user_claim: optional(readName, 'The claim that identifies the user.', '`sub`'),
    allow_id_tokens: optional(readFlag, 'Accepts OpenID Connect ID tokens as bearer tokens.', '`false`'),
  },
  (given) => given,
  {},
);

export const jwtKeys = { jwt: Type.Optional(jwtSection) };

type Options = MethodOptions<typeof jwtKeys>;
type Spec = Described<typeof jwtSchema>;

interface JwtSettings extends Omit<Spec, 'keys' | 'leeway' | 'additionalIssuers'> {
  /** A key set of public keys, or the service that publishes it. */
  readonly keys: string | ServiceSettings;
  readonly leewayMs?: number;
  readonly additionalIssuers?: readonly {
    readonly issuer: string;
    readonly audiences?: readonly string[];
    readonly keys?: string | ServiceSettings;
  }[];
}

export const jwtMethod: MethodDefinition<Spec, JwtSettings, JwtAuth, Options> = {
  field: 'jwt',
  type: 'jwt',
  problems: jwtProblems,
  secrets: (spec) => [spec, ...(spec.additionalIssuers ?? [])].map((issuer) => issuer.keys?.secret?.name),
  resolve: resolveJwt,
  build: toJwt,
  identityHeaders: ({ claimHeaders }) => claimHeaders.map(({ header: name }) => name),
  services: (method) =>
    [method, ...(method.additionalIssuers ?? [])].flatMap((issuer) =>
      typeof issuer.keys === 'object' ? [issuer.keys] : [],
    ),
  config: { provider: 'jwt', files: ({ jwt }) => [jwt?.keys_file, jwt?.ca_file], read: jwtOf },
};

export const TOKEN_LOCATION = /^(header|cookie|query):[\w!#$%&*+.~-]+$/;

function* jwtProblems(jwt: Spec): Generator<FieldProblem> {
  const path = 'spec.authentication.jwt';
  const sources = ['inline', 'configMap', 'secret', 'backendRef', 'url'];
  yield* notExactlyOne(`${path}.keys`, jwt.keys, sources);
  for (const [index, issuer] of (jwt.additionalIssuers ?? []).entries())
    if (issuer.keys)
      yield* notExactlyOne(`${itemPath(`${path}.additionalIssuers`, index)}.keys`, issuer.keys, sources);
  yield* unknownParts(`${path}.tokenFrom`, jwt.tokenFrom, TOKEN_LOCATION);
  const fields = (jwt.additionalIssuers ?? []).map(
    (one, index) => [itemPath(`${path}.additionalIssuers`, index), one] as const,
  );
  for (const [field, { issuer, keys }] of [[path, jwt] as const, ...fields]) {
    const message = publicIssuerProblem({ issuer, keysUrl: keys?.url }, jwt.requiredClaims);
    if (message !== undefined) yield { path: field, message };
  }
}

function resolveJwt({ keys, leeway, additionalIssuers, ...rest }: Spec, references: References): JwtSettings {
  const field = 'spec.authentication.jwt';
  return {
    ...rest,
    keys: resolveKeys(keys, `${field}.keys`, references),
    ...(additionalIssuers && {
      additionalIssuers: additionalIssuers.map(({ keys: own, ...issuer }, index) => ({
        ...issuer,
        ...(own && { keys: resolveKeys(own, `${field}.additionalIssuers[${index}].keys`, references) }),
      })),
    }),
    ...(leeway !== undefined && { leewayMs: parseDuration(leeway) ?? 0 }),
  };
}

function resolveKeys(
  { inline, configMap, secret, ...address }: Spec['keys'],
  field: string,
  references: References,
): string | ServiceSettings {
  if (inline !== undefined) return usableKeys(inline, `${field}.inline`);
  const read = (kind: 'ConfigMap' | 'Secret', ref: NonNullable<typeof secret>, path: string): string =>
    usableKeys(references.value(kind, ref, path), path, `${kind} ${references.namespace}/${ref.name}: `);
  if (configMap) return read('ConfigMap', configMap, `${field}.configMap`);
  return secret ? read('Secret', secret, `${field}.secret`) : references.service(address, field);
}

/** Only public parts are kept. */
function usableKeys(text: string, field: string, source = ''): string {
  const keys = publicKeysOf(text);
  if (typeof keys === 'string') throw new Unresolved(atField(field, source + keys));
  return JSON.stringify({ keys });
}

const JWT_DEFAULTS: Required<Omit<JwtSettings, 'issuer' | 'keys' | 'additionalIssuers' | 'allowIDTokens'>> = {
  realm: DEFAULT_REALM,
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

function toJwt(settings: JwtSettings, context: MethodContext): JwtAuth {
  const {
    issuer,
    keys,
    additionalIssuers,
    tokenFrom,
    requiredClaims,
    requiredScopes,
    claimHeaders,
    allowIDTokens,
    ...rest
  } = {
    ...JWT_DEFAULTS,
    ...settings,
  };
  const toKeys = (given: JwtSettings['keys'], name: string): JwtAuth['keys'] =>
    typeof given === 'string' ? given : context.addressOf(given, `${context.key}/${name}`);
  return {
    type: 'jwt',
    ...rest,
    ...(issuer !== undefined && { issuer }),
    ...(allowIDTokens === true && { allowIdTokens: true }),
    keys: toKeys(keys, 'keys'),
    ...(additionalIssuers && {
      additionalIssuers: additionalIssuers.map((other, index) => ({
        issuer: other.issuer,
        audiences: other.audiences ?? rest.audiences,
        ...(other.keys !== undefined && { keys: toKeys(other.keys, `keys/${index}`) }),
      })),
    }),
    places: tokenFrom.map(toTokenLocation),
    requiredClaims: requiredClaims.map(({ claim, values = [] }) => ({ claim, values })),
    scopes: requiredScopes,
    claimHeaders: Object.entries(claimHeaders).map(([claim, header]) => ({ claim, header })),
  };
}

export function toTokenLocation(text: string): TokenLocation {
  const { type, name } = toRequestPart(text);
  if (type === 'cookie' || type === 'query') return { type, name };
  return { type: 'header', name: name.toLowerCase(), prefix: tokenPrefixOf(name) };
}

function jwtOf({ jwt, proxy_preserve: forwardToken, config }: Options, readFile: ReadFile): JwtSettings {
  if (!jwt) throw new Error('must have a jwt section for the provider jwt');
  const { issuer, audiences, algorithms, leeway: leewayMs, token_from: tokenFrom } = jwt;
  const { required_scopes: requiredScopes, claim_headers: claimHeaders, user_claim: userClaim } = jwt;
  const requiredClaims = toRequirements(jwt.required_claims);
  for (const name of [issuer, ...(jwt.additional_issuers ?? [])]) {
    const problem = publicIssuerProblem({ issuer: name, keysUrl: jwt.keys_url }, requiredClaims);
    if (problem !== undefined) throw new Error(`jwt ${problem}`);
  }
  return {
    keys: keysOf(jwt, readFile),
    ...defined({ additionalIssuers: jwt.additional_issuers?.map((name) => ({ issuer: name })) }),
    ...defined({
      issuer,
      audiences,
      algorithms,
      leewayMs,
      tokenFrom,
      requiredScopes,
      claimHeaders,
      userClaim,
    }),
    ...defined({ forwardToken, realm: config?.realm, allowIDTokens: jwt.allow_id_tokens }),
    requiredClaims,
  };
}

function keysOf(jwt: NonNullable<Options['jwt']>, readFile: ReadFile): JwtSettings['keys'] {
  const { keys_url: url, keys_file: file, ca_file: caFile } = jwt;
  if (url !== undefined) return { url, ...caOf(caFile, readFile) };
  if (file === undefined) throw new Error('must have jwt.keys_url or jwt.keys_file');
  const keys = publicKeysOf(readFile(file));
  if (typeof keys === 'string') throw new Error(`${file}: ${keys}`);
  return JSON.stringify({ keys });
}
