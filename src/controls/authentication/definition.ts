import { Type } from '@sinclair/typebox';

import { problemWhen } from '../../control-plane/apis/rules/rule.js';
import { type Described, oneOf } from '../../control-plane/apis/schema.js';
import type { FieldProblem } from '../../control-plane/apis/validation/field-problem.js';
import { section, value } from '../../shared/formats/options/fields.js';
import { oneOf as readOneOf } from '../../shared/formats/options/readers.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { isDetecting } from '../../shared/ir/denials.js';
import { defined } from '../../shared/util/collections/collections.js';
import {
  configSection,
  defineControl,
  type PolicyContext,
  type References,
  resolvedField,
  settingsOf,
} from '../control-definition.js';
import type { IpAcl } from '../ip-acl/config.js';
import { allowsMore, ipAcl } from '../ip-acl/definition.js';
import { nginxSnippets } from '../nginx/definition.js';
import { texts } from '../schema-parts.js';
import { apiKeyMethod, apiKeySchema } from './api-key/definition.js';
import { serviceKeys, serviceMethod, serviceSchema } from './auth-request/definition.js';
import { basicKeys, basicMethod, basicSchema } from './basic/definition.js';
import {
  clientCertificateKeys,
  clientCertificateMethod,
  clientCertificateSchema,
} from './client-certificate/definition.js';
import type { Authentication, Identification } from './config.js';
import { digestMethod, digestSchema } from './digest/definition.js';
import { jwtKeys, jwtMethod, jwtSchema } from './jwt/definition.js';
import type { MethodDefinition } from './method-definition.js';
import { oidcMethod, oidcSchema, type OidcSettings } from './oidc/definition.js';
import { oidcKeys } from './oidc/options.js';
import { commonKeys } from './options.js';
import { identityHeadersOf } from '../../control-plane/snippets/identity-headers.js';

/** The methods, in the order in which they are tried: the cheapest first. */
const METHODS: readonly MethodDefinition[] = [
  clientCertificateMethod,
  apiKeyMethod,
  jwtMethod,
  basicMethod,
  digestMethod,
  oidcMethod,
  serviceMethod,
];
const METHOD_FIELDS = METHODS.map(({ field }) => field);

const policySchema = Type.Optional(
  Type.Object(
    {
      satisfy: Type.Optional(
        oneOf(['all', 'any'], {
          description:
            'Whether a request must pass every method (all, the default) or only one (any). With any, a client IP that ipACL allows is also sufficient.',
        }),
      ),
      exceptPaths: texts(
        'Rules that match only these paths, or paths under them, skip authentication.',
        1024,
      ),
      clientCertificate: clientCertificateSchema,
      apiKey: apiKeySchema,
      jwt: jwtSchema,
      basic: basicSchema,
      digest: digestSchema,
      oidc: oidcSchema,
      service: serviceSchema,
    },
    {
      description: 'Requires clients to authenticate.',
      'x-kubernetes-validations': [
        {
          rule: METHOD_FIELDS.map((field) => `has(self.${field})`).join(' || '),
          message: `one of ${METHOD_FIELDS.join(', ')} is required`,
        },
        {
          rule: '!has(self.oidc) || !has(self.digest)',
          message: 'oidc must not be set together with digest',
        },
      ],
    },
  ),
);

const authenticatorSection = section(
  {
    provider: value(readOneOf(['basic', 'jwt', 'oidc', 'auth_request', 'client_certificate']), {
      default: 'basic',
      meaning:
        'The method: `basic` (password), `jwt` (bearer token), `oidc` (single sign-on), `auth_request` (external service) or `client_certificate` (mTLS).',
    }),
    ...basicKeys,
    ...commonKeys,
    ...jwtKeys,
    ...oidcKeys,
    ...serviceKeys,
    ...clientCertificateKeys,
  },
  (given) => given,
);

type Spec = Described<typeof policySchema>;

interface AuthenticationSettings extends Pick<Spec, 'satisfy' | 'exceptPaths'> {
  /** The resolved settings of each method, by its field. */
  readonly methods: Readonly<Record<string, unknown>>;
}

/** Requires clients to authenticate. */
export const authentication = defineControl({
  stage: 'access',
  types: {
    authentication: {
      title: 'authentication',
      role: 'authenticator',
      affectsCache: true,
      // New users, keys and secrets keep the cached responses.
      cacheKeyFields: ['type', 'ways', 'issuer', 'userHeader', 'claimHeaders', 'claim', 'header'],
      isSelfContained: ({ ways }) => ways.every(({ type }) => type !== 'auth-request'),
      protects: ({ observeOnly }) => observeOnly !== true,
      weakens: admitsMore,
      services: ({ ways }) =>
        ways.flatMap((way) => (way.type === 'ip-acl' ? [] : (methodOf(way)?.services?.(way) ?? []))),
    },
    'identity-removal': {
      title: 'removal of identity headers',
      role: 'authenticator',
      affectsCache: true,
      isSelfContained: () => true,
      protects: () => false,
    },
  },
  policy: resolvedField({
    field: 'authentication',
    schema: policySchema,
    publicFields: [
      /^authentication\.(satisfy|exceptPaths)$/,
      /^authentication\.\w+\.backendRef\.(kind|name|namespace|port)$/,
      /^authentication\.\w+\.(realm|userHeader|userClaim|audiences|algorithms|scopes|requiredScopes|leeway)$/,
      /^authentication\.\w+\.(required|timeout|failOpen|sessionLifetime|forwardCredentials|forwardToken)$/,
      /^authentication\.\w+\.(usersFrom\.name|keysFrom\.name|caFrom\.name|requiredClaims\.claim)$/,
    ],
    problems: authenticationProblems,
    secrets: (spec) => methodsOf(spec).flatMap(([method, given]) => method.secrets?.(given) ?? []),
    patterns: (spec) => methodsOf(spec).flatMap(([method, given]) => method.patterns?.(given) ?? []),
    resolve: resolveAuthentication,
    absorbs: ({ satisfy }) => (satisfy === 'any' ? [ipAcl.policy.field] : []),
    build: (settings, context) => [toAuthentication(settings, context)],
  }),
  config: configSection({
    section: 'authenticators',
    entry: authenticatorSection,
    parameter: {
      name: 'authenticator_name',
      field: 'authenticatorName',
      meaning: 'The [authenticator](../guides/class-controls.md#authenticators) for all routes of the class.',
    },
    files: (options) => METHODS.flatMap(({ config }) => config?.files(options) ?? []),
    build: (options, context) => ({
      key: context.key,
      type: 'authentication',
      satisfy: 'all',
      ways: METHODS.flatMap((method) =>
        method.config?.provider === options.provider
          ? [method.build(method.config.read(options, context.readFile), context)]
          : [],
      ),
      ...(options.observe_only && { observeOnly: true }),
    }),
  }),
});

/** The methods that have a field in `fields`, each with its value. */
function methodsOf(fields: object): readonly (readonly [MethodDefinition, unknown])[] {
  return METHODS.flatMap((method) => {
    const given: unknown = Reflect.get(fields, method.field);
    return given === undefined ? [] : [[method, given] as const];
  });
}

function methodOf(way: Identification): MethodDefinition | undefined {
  return METHODS.find(({ type }) => type === way.type);
}

function* authenticationProblems(spec: Spec): Generator<FieldProblem> {
  const methods = methodsOf(spec);
  yield* problemWhen(
    methods.length === 0,
    'spec.authentication',
    `must have one of ${METHOD_FIELDS.join(', ')}`,
  );
  yield* problemWhen(
    spec.oidc !== undefined && spec.digest !== undefined,
    'spec.authentication.oidc',
    'must not be set together with digest',
  );
  for (const [method, given] of methods) yield* method.problems?.(given) ?? [];
}

function resolveAuthentication(spec: Spec, references: References): AuthenticationSettings {
  const { satisfy, exceptPaths } = spec;
  const methods = methodsOf(spec).map(
    ([method, given]) => [method.field, method.resolve(given, references)] as const,
  );
  return { ...defined({ satisfy, exceptPaths }), methods: Object.fromEntries(methods) };
}

function toAuthentication(
  { satisfy = 'all', methods }: AuthenticationSettings,
  context: PolicyContext,
): Authentication {
  const key = `authentication/${context.id}`;
  const { auth: snippet, program } = settingsOf(context, nginxSnippets.policy) ?? {};
  const snippetHeaders = snippet && program ? identityHeadersOf(program, [snippet]) : [];
  const ofMethods = { ...context, key, snippet, ...(snippetHeaders.length > 0 && { snippetHeaders }) };
  const ways = methodsOf(methods).map(([method, settings]) => method.build(settings, ofMethods));
  const control: Authentication = { key, type: 'authentication', satisfy, ways };
  return satisfy === 'any' ? withAddresses(control, context) : control;
}

/** A listed address can replace credentials. An unlisted one cannot, or no client would need credentials. */
function withAddresses(control: Authentication, context: PolicyContext): Authentication {
  const addresses = settingsOf(context, ipAcl.policy);
  const [acl] = addresses ? ipAcl.policy.build({ default: 'deny', ...addresses }, context) : [];
  if (acl?.type !== 'ip-acl') return control;
  return isDetecting(acl) ? { ...control, detectingAcl: acl } : { ...control, ways: [acl, ...control.ways] };
}

/** The OpenID Connect settings of a policy. Only `oidcMethod.resolve` writes that field. */
export function loginOf(settings: AuthenticationSettings | undefined): OidcSettings | undefined {
  return settings?.methods[oidcMethod.field] as OidcSettings | undefined;
}

/** Also drops the addresses that `satisfy: any` accepts instead of credentials. */
export function withoutAuthentication(control: AccessControl): readonly AccessControl[] {
  return control.type === 'authentication'
    ? withoutCredentials(control).filter(({ type }) => type !== 'ip-acl')
    : [control];
}

/** An address list that can replace credentials still applies where no credentials are required. */
export function withoutCredentials(control: AccessControl): readonly AccessControl[] {
  if (control.type !== 'authentication') return [control];
  const { ways, detectingAcl } = control;
  const addresses = detectingAcl ? [detectingAcl] : ways.filter((way) => way.type === 'ip-acl');
  const headers = identityHeadersOfLogin(control);
  const key = control.key.replace('authentication/', 'identity-removal/');
  if (control.ways.some(({ type }) => type === 'oidc'))
    return [...addresses, { key, type: 'identity-removal', headers, hasSessions: true }];
  return headers.length === 0 ? addresses : [...addresses, { key, type: 'identity-removal', headers }];
}

/** The request headers that an authentication sets. Other controls have none. */
export function identityHeadersOfLogin(control: AccessControl): readonly string[] {
  if (control.type !== 'authentication') return [];
  return control.ways.flatMap((way) =>
    way.type === 'ip-acl' ? [] : (methodOf(way)?.identityHeaders(way) ?? []),
  );
}

/** The position of a control's last method, in the order in which the methods of one policy run. -1 without one. */
export function lastMethodOf(control: AccessControl): number {
  const ways = control.type === 'authentication' ? control.ways : [];
  return METHODS.findLastIndex(({ type }) => ways.some((way) => way.type === type));
}

/** New passwords and client secrets admit the same users. Any other change of a method may admit more. */
function admitsMore(before: Authentication, after: Authentication): boolean | undefined {
  if (before.satisfy === 'all' && after.satisfy === 'any' && after.ways.length > 1) return true;
  if (before.ways.length !== after.ways.length) return undefined;
  const verdicts = before.ways.map((old, index) => {
    const changed = after.ways[index];
    if (old.type === 'ip-acl' && changed?.type === 'ip-acl') return allowsMore(old, changed);
    return changed && admissionOf(old) === admissionOf(changed) ? false : undefined;
  });
  return verdicts.includes(true) || (verdicts.includes(undefined) ? undefined : false);
}

/** A method without its secrets, but with the names of its users. */
function admissionOf(method: Identification | IpAcl): string {
  const users: unknown = 'users' in method ? JSON.parse(method.users.reveal()) : {};
  return JSON.stringify([method, Object.keys(users ?? {}).sort()]);
}
