import type { Ingress } from '../../../apis/ingress/ingress.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { overwrittenHeaders } from '../../../snippets/directive-kinds.js';
import { toDirective } from '../../../snippets/parse-directives.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures, SnippetPart } from '../ingress-features.js';
import { readAuthCache } from './auth-cache.js';
import { type AuthUrl, readAuthUrl } from './auth-url.js';
import { readConfigMapData } from './references.js';
import { readSnippet } from './snippets.js';

type Service = NonNullable<NonNullable<TricksterTrafficPolicy['spec']['authentication']>['service']>;

export interface ExternalAuth {
  readonly service: Service;
  /** With `authPath`, `service` gets its address from the Ingress that serves that path. */
  readonly features: Pick<IngressFeatures, 'authPath' | 'grantedAuthService' | 'snippets'>;
}

const GUARD = { isGuard: true } as const;
const HEADER = /^[A-Za-z0-9_-]+$/;

/** What ingress-nginx sends to the service, besides the headers that the gateway sends to every authentication service. */
const NGINX_HEADERS = {
  'X-Original-URI': '$request_uri',
  'X-Request-ID': '$req_id',
  'X-Sent-From': 'nginx-ingress-controller',
};

/** `auth-url` and the annotations that belong to it. */
export function readExternalAuth(
  annotations: AnnotationReader,
  ingress: Ingress,
  context: ReadingContext,
): ExternalAuth | undefined {
  // Connections are always kept alive, and the cookies of the service always reach the client.
  annotations.ignore(
    'auth-keepalive',
    'auth-keepalive-share-vars',
    'auth-keepalive-requests',
    'auth-keepalive-timeout',
    'auth-always-set-cookie',
  );
  const method = annotations.matching('auth-method', { form: /^[A-Za-z]{1,16}$/, what: 'method', ...GUARD });
  const responseHeaders = annotations.list('auth-response-headers');
  const signIn = readSignIn(annotations);
  const cache = readAuthCache(annotations, ingress);
  const url = readAuthUrl(annotations, context);
  const snippets = readRequest(annotations, url, context);
  if (!url) return undefined;
  const bad = responseHeaders?.find((name) => !HEADER.test(name));
  if (bad !== undefined)
    annotations.refuse('auth-response-headers', `"${bad}" is not a valid header name`, GUARD);
  return {
    service: {
      ...url.address,
      ...(method !== undefined && { method: method.toUpperCase() }),
      ...(responseHeaders && { responseHeaders }),
      ...(signIn && { signIn }),
      ...(cache && { cache }),
    },
    features: {
      snippets,
      ...(url.authPath !== undefined && { authPath: url.authPath }),
      ...(url.grantedAuthService !== undefined && { grantedAuthService: url.grantedAuthService }),
    },
  };
}

/** The request to the service, as directives. Of several sources for one header the most specific wins. */
function readRequest(
  annotations: AnnotationReader,
  url: AuthUrl | undefined,
  context: ReadingContext,
): readonly SnippetPart[] {
  const redirect = annotations.text('auth-request-redirect');
  const sources: readonly (readonly [annotation: string, headers: Readonly<Record<string, string>>])[] = [
    ['auth-proxy-set-headers', readConfigMapData(annotations, 'auth-proxy-set-headers', context) ?? {}],
    ['auth-request-redirect', redirect === undefined ? {} : { 'X-Auth-Request-Redirect': redirect }],
    ['auth-url', { ...NGINX_HEADERS, ...(url?.host !== undefined && { Host: url.host }) }],
  ];
  const snippet = readSnippet(annotations, 'auth-snippet', 'auth', annotations.text('auth-snippet'));
  const taken = new Set(snippet.flatMap(({ directives }) => directives.flatMap(overwrittenHeaders)));
  const generated = sources.map(([annotation, headers]): SnippetPart => {
    const own = Object.entries(headers).filter(([name]) => !taken.has(name.toLowerCase()));
    for (const [name] of own) taken.add(name.toLowerCase());
    const directives = own.map(([name, value]) => toDirective('proxy_set_header', name, value.trim()));
    if (annotation === 'auth-url' && url?.target !== undefined)
      directives.push(toDirective('proxy_pass', url.target));
    return { context: 'auth', origin: annotations.originOf(annotation), directives };
  });
  return [...generated.toReversed(), ...snippet];
}

/** nginx variables and their placeholders in `signIn.url`. */
const PLACEHOLDERS: readonly (readonly [RegExp, string])[] = [
  [/\$(?:pass_access_)?scheme:\/\/\$(?:best_http_|http_)?host\$(?:escaped_)?request_uri/g, '{url}'],
  [/\$(?:escaped_)?request_uri/g, '{path}'],
  [/\$(?:pass_access_)?scheme/g, '{scheme}'],
  [/\$(?:(?:best_http_|http_)?host|server_name)/g, '{host}'],
  [/\$request_method/g, '{method}'],
];

/** `auth-signin` and `auth-signin-redirect-param`. */
function readSignIn(
  annotations: AnnotationReader,
): { readonly url: string; readonly parameter?: string } | undefined {
  const parameter = annotations.matching('auth-signin-redirect-param', {
    form: /^[A-Za-z0-9_-]+$/,
    what: 'parameter name',
  });
  const text = annotations.text('auth-signin');
  if (text === undefined) return undefined;
  const url = PLACEHOLDERS.reduce((known, [variable, name]) => known.replace(variable, name), text)
    // A path alone is on the host of the request.
    .replace(/^(https|\{scheme\}):\/\/\{host\}(?=\/)/, '')
    .replace(/^\{scheme\}:/, 'https:');
  if (/^(https?:\/\/|\/)[^\s$]*$/.test(url)) return { url, ...(parameter !== undefined && { parameter }) };
  annotations.refuse(
    'auth-signin',
    `"${text}" is not a supported URL: use no variables but $host, $scheme, $request_method and $escaped_request_uri`,
  );
  return undefined;
}
