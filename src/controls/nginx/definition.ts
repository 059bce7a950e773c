import { Type } from '@sinclair/typebox';

import {
  aboutField,
  detailed,
  joinMessages,
  type Message,
  prefixed,
  suffixed,
  type WithMessage,
} from '../../shared/causes/problem-message.js';
import type { SnippetSupport } from '../../control-plane/snippets/vocabulary.js';
import { atomicList, type Described } from '../../control-plane/apis/schema.js';
import { type CompiledSnippets, compileSnippets } from '../../control-plane/snippets/compile-snippets.js';
import { describeSnippetProblem } from '../../control-plane/snippets/describe-problem.js';
import { type Directive, parseDirectives } from '../../control-plane/snippets/parse-directives.js';
import { ServerSource, sourceIn } from '../../control-plane/snippets/server-source.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { isRecord } from '../../shared/util/is-record.js';
import {
  defineControl,
  type PolicyContext,
  type References,
  resolvedField,
  type ServiceSettings,
  settingsOf,
  Unresolved,
} from '../control-definition.js';
import { credentialFields, credentialsOf, flag, header } from '../schema-parts.js';
import type { NginxAuth } from './config.js';
import { alwaysRedirects, onlyRedirects } from '../../control-plane/snippets/always-redirects.js';
import { identityHeadersOf } from '../../control-plane/snippets/identity-headers.js';
import { beginsRewriteTarget } from '../../shared/ir/snippet.js';
import type { NginxCalls, NginxRewriteTarget } from '../../shared/ir/snippet-controls.js';

const MAX_LENGTH = 262_144;
/** Every Ingress of a host resolves the backends of all its server snippets. */
const MAX_BACKENDS = 64;
const MAX_REPORTED = 10;

const snippet = (description: string) => Type.Optional(Type.String({ maxLength: MAX_LENGTH, description }));

const serverSnippet = Type.Object({
  hostnames: Type.Optional(
    atomicList(Type.String({ minLength: 1, maxLength: 253 }), {
      maxItems: 256,
      description: 'Exact names or *.suffix. Defaults to every host.',
    }),
  ),
  snippet: Type.String({ maxLength: MAX_LENGTH, description: 'Directives of an nginx server block.' }),
  routedPaths: Type.Optional(
    atomicList(Type.String({ minLength: 1, maxLength: 1030 }), {
      maxItems: 1024,
      description:
        'The paths of the routes on these hosts, written like the arguments of location. They compete with the locations of the snippet.',
    }),
  ),
});

/** The behaviour of ingress-nginx that standard filters cannot express. */
const policySchema = Type.Optional(
  Type.Object(
    {
      httpSnippet: snippet(
        'nginx map and geo blocks that define variables for the other snippets, and proxy_hide_header for every location.',
      ),
      serverSnippets: Type.Optional(
        atomicList(serverSnippet, {
          maxItems: 64,
          description: 'The first entry that matches the host of a request runs before locationSnippet.',
        }),
      ),
      locationSnippet: snippet('Directives of an nginx location block, applied to the paths of the target.'),
      authSnippet: snippet('Directives for the request to authentication.service of this policy.'),
      authRequest: Type.Optional(
        Type.Object(
          {
            ...credentialFields,
            userHeader: header("The header in the service's response that identifies the user."),
          },
          { description: 'The credentials and the user of auth_request in these snippets.' },
        ),
      ),
      cors: flag(
        'Whether CORS filters respond as ingress-nginx does: to every OPTIONS request, and with all CORS headers on every response. Defaults to false.',
      ),
      matchDecodedPath: flag(
        'Whether requests are routed by their decoded path, so that /a%2Fb matches /a/b. The backend gets the original path. Defaults to false.',
      ),
      dropUnderscoreHeaders: flag(
        'Whether request headers with an underscore in their name are removed. Defaults to false.',
      ),
    },
    {
      description:
        'For compatibility: nginx snippets and other behavior of ingress-nginx. The migrate command writes this field.',
    },
  ),
);

/** Runs nginx snippets before the other access controls of their policy, like nginx's rewrite phase. */
export const nginxSnippets = defineControl({
  stage: 'access',
  types: {
    snippets: {
      title: 'nginx snippet',
      role: 'router',
      affectsCache: true,
      protects: () => true,
      alwaysRedirects: ({ program }) => alwaysRedirects(program),
      onlyRedirects: ({ program }) => onlyRedirects(program),
    },
    'server-snippet': {
      title: 'nginx server snippet',
      role: 'router',
      affectsCache: true,
      protects: () => true,
      isData: true,
    },
  },
  policy: resolvedField({
    field: 'nginx',
    schema: policySchema,
    publicFields: [],
    warning: warningOf,
    resolve: (spec, references) => {
      const settings = readNginxSettings(spec, references);
      if ('message' in settings) throw new Unresolved(settings);
      for (const problem of settings.skipped)
        references.reportSkipped(idOf(problem), aboutField('spec.nginx', describeSnippetProblem(problem)));
      return { ...settings, backends: resolveBackends(settings.origins, references) };
    },
    build: ({ program, servers }, { id, keepsPath }): readonly AccessControl[] =>
      program
        ? [
            { key: `snippets/${id}${keepsPath ? '/redirect' : ''}`, type: 'snippets', program, keepsPath },
            ...servers.map(({ key, block }) => ({ key, type: 'server-snippet', snippet: block }) as const),
          ]
        : [],
  }),
});

function idOf({ closes, directive: { name } }: NginxSettings['skipped'][number]) {
  if (closes !== undefined) return 'LocationClosed';
  return /^(gzip|brotli|charset|etag)|_timeout$/.test(name) ? 'TuningIgnored' : 'DirectiveIgnored';
}

function warningOf(spec: NginxSpec, policy: object): Message | undefined {
  if (Object.keys(spec).length === 0)
    return aboutField('spec.nginx', 'has no settings, so it restricts nothing');
  const { httpSnippet, locationSnippet, authSnippet, serverSnippets = [] } = spec;
  const texts = [
    ...Object.entries({ httpSnippet, locationSnippet, authSnippet }),
    ...serverSnippets.map((entry, index) => [`serverSnippets[${index}].snippet`, entry.snippet] as const),
  ];
  const [empty] = texts.find(([, text]) => text?.split('\n').every((line) => /^\s*(#|$)/.test(line))) ?? [];
  if (empty !== undefined)
    return aboutField(`spec.nginx.${empty}`, 'has no directives, so it restricts nothing');
  const authentication: unknown = Reflect.get(policy, 'authentication');
  return authSnippet !== undefined && !(isRecord(authentication) && 'service' in authentication)
    ? aboutField('spec.nginx.authSnippet', 'has no effect without authentication.service in the same policy')
    : undefined;
}

/** A backend that cannot be used closes only its own locations. */
function resolveBackends(
  origins: readonly string[],
  references: References,
): readonly (readonly [origin: string, service: ServiceSettings])[] {
  return origins.flatMap((origin, index) => {
    try {
      if (index >= MAX_BACKENDS) throw new Unresolved(`the snippets have more than ${MAX_BACKENDS} backends`);
      return [[origin, references.origin(origin)] as const];
    } catch (error) {
      if (!(error instanceof Unresolved)) throw error;
      references.reportUnresolved(
        detailed(
          prefixed(`proxy_pass ${origin}`, suffixed(error, '. Its requests get 503 until this is fixed')),
          { field: 'spec.nginx' },
        ),
      );
      return [];
    }
  });
}

function callsOf<T extends string>(type: T, context: PolicyContext): NginxCalls<T> {
  const { id } = context;
  const backends = (settingsOf(context, nginxSnippets.policy)?.backends ?? []).map(([origin, service]) => ({
    origin,
    service: context.addressOf(service, `${type}/${id}/${origin}`),
  }));
  return { key: `${type}/${id}`, type, snippets: `snippets/${id}`, backends };
}

const servicesOf = ({ backends }: NginxCalls<string>) => backends.map(({ service }) => service);

/** Runs `auth_request` after the other access controls of its policy, so that address lists and limits come first. */
export const snippetAuth = defineControl({
  stage: 'access',
  types: {
    'snippet-auth': {
      title: 'auth_request of a snippet',
      role: 'authenticator',
      affectsCache: true,
      protects: () => true,
      services: servicesOf,
    },
  },
  derive: (context): readonly NginxAuth[] => {
    const {
      hasAuthRequest,
      program,
      servers = [],
      authRequest = {},
    } = settingsOf(context, nginxSnippets.policy) ?? {};
    const declared = credentialsOf(authRequest);
    // A redirect to https makes no subrequest, but the credentials are withheld from its steps all the same.
    if (hasAuthRequest !== true || !program || (context.keepsPath && !declared.credentials)) return [];
    const identityHeaders = identityHeadersOf(
      program,
      servers.map(({ block }) => block),
    );
    const { userHeader } = authRequest;
    return [
      {
        ...callsOf('snippet-auth', context),
        ...declared,
        ...(identityHeaders.length > 0 && { identityHeaders }),
        ...(userHeader !== undefined && { userHeader }),
      },
    ];
  },
});

/** Applies the path of `rewrite-target` with the other rewrites, once the guards have checked the client's path. */
export const rewriteTarget = defineControl({
  stage: 'request',
  types: {
    'rewrite-target': { title: 'rewrite-target', role: 'edit', affectsCache: true, protects: () => false },
  },
  derive: (context): readonly NginxRewriteTarget[] =>
    settingsOf(context, nginxSnippets.policy)?.program?.route.statements.some(beginsRewriteTarget) === true
      ? [{ key: `rewrite-target/${context.id}`, type: 'rewrite-target', snippets: `snippets/${context.id}` }]
      : [],
});

/** Selects the backend of `proxy_pass`, once every access control has allowed the request. */
export const snippetBackend = defineControl({
  stage: 'forward',
  types: {
    'snippet-backend': {
      title: 'proxy_pass of a snippet',
      role: 'edit',
      affectsCache: true,
      protects: () => false,
      services: servicesOf,
    },
  },
  derive: (context) =>
    (settingsOf(context, nginxSnippets.policy)?.origins.length ?? 0) > 0 && !context.keepsPath
      ? [callsOf('snippet-backend', context)]
      : [],
});

/** Removes request headers with an underscore in their name. One control serves every policy. */
export const underscoreHeaders = defineControl({
  stage: 'normalize',
  types: {
    'underscore-headers': {
      title: 'removal of headers with underscores',
      role: 'guard',
      affectsCache: true,
      protects: () => false,
    },
  },
  derive: (context) =>
    settingsOf(context, nginxSnippets.policy)?.dropUnderscoreHeaders === true ? [UNDERSCORE_HEADERS] : [],
});

/** Applies `proxy_set_header` of the snippets that ran. One control serves every policy. */
export const snippetProxyHeaders = defineControl({
  stage: 'forward',
  types: {
    'snippet-proxy-headers': {
      title: 'proxy_set_header of snippets',
      role: 'edit',
      affectsCache: true,
      protects: () => false,
    },
  },
  derive: (context) => (settingsOf(context, nginxSnippets.policy)?.program ? [PROXY_HEADERS] : []),
});

const UNDERSCORE_HEADERS: AccessControl = { key: 'underscore-headers', type: 'underscore-headers' };
const PROXY_HEADERS: AccessControl = { key: 'snippet-proxy-headers', type: 'snippet-proxy-headers' };

type NginxSpec = Described<typeof policySchema>;

/** `spec.nginx` with its snippets compiled. */
export interface NginxSettings
  extends
    Pick<NginxSpec, 'authRequest' | 'cors' | 'matchDecodedPath' | 'dropUnderscoreHeaders'>,
    Pick<CompiledSnippets, 'servers' | 'patterns' | 'hasAuthRequest'> {
  /** Absent if there is no snippet for the requests themselves. */
  readonly program?: CompiledSnippets['program'];
  readonly auth?: CompiledSnippets['auth'];
  /** The backends of `proxy_pass`. The list ends after the first that exceeds the limit. */
  readonly origins: readonly string[];
  /** The first directives that are not applied, beginning with those that fail requests. */
  readonly skipped: CompiledSnippets['problems'];
}

/** Returns a message if a snippet has a syntax error. */
export function readNginxSettings(spec: NginxSpec, support: SnippetSupport): NginxSettings | WithMessage {
  const { httpSnippet, serverSnippets, locationSnippet, authSnippet, ...flags } = spec;
  const errors: Message[] = [];
  const parse = (field: string, text = ''): readonly Directive[] => {
    const parsed = parseDirectives(text);
    if ('directives' in parsed) return parsed.directives;
    errors.push(aboutField(`spec.nginx.${field}`, `has a syntax error: ${parsed.error}`));
    return [];
  };
  const snippets = {
    maps: parse('httpSnippet', httpSnippet),
    servers: (serverSnippets ?? []).map((entry, index) => ({
      hostnames: entry.hostnames ?? [],
      routedPaths: entry.routedPaths ?? [],
      source: sourceIn(entry) ?? new ServerSource(parse(`serverSnippets[${index}].snippet`, entry.snippet)),
    })),
    location: parse('locationSnippet', locationSnippet),
    auth: parse('authSnippet', authSnippet),
  };
  if (errors.length > 0) return joinMessages(errors);
  const compiled = compileSnippets(snippets, support);
  const { program, auth, servers, patterns, hasAuthRequest } = compiled;
  const parts = [...servers, compiled];
  const skipped = parts
    .flatMap(({ problems }) => problems)
    .sort((a, b) => Number(a.closes === undefined) - Number(b.closes === undefined));
  const origins = new Set(parts.flatMap((part) => part.origins.slice(0, MAX_BACKENDS + 1)));
  return {
    ...flags,
    servers,
    patterns,
    hasAuthRequest,
    origins: [...origins].slice(0, MAX_BACKENDS + 1),
    ...((httpSnippet ?? serverSnippets ?? locationSnippet) !== undefined && { program }),
    ...(authSnippet !== undefined && { auth }),
    skipped: skipped.slice(0, MAX_REPORTED),
  };
}
