import type { Ingress } from '../../../apis/ingress/index.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../read-traits.js';
import { readAuthCache } from './auth-cache.js';
import { readAuthSnippet } from './auth-snippet.js';

type Service = NonNullable<NonNullable<TricksterTrafficPolicy['spec']['authentication']>['service']>;

export interface ExternalAuth {
  readonly service: Service;
  /** Asked at the host of the request, by whoever serves this path there; then `service` has no address yet. */
  readonly authPath?: string;
}

const GUARD = { isGuard: true } as const;
const HEADER = /^[A-Za-z0-9_-]+$/;
/** Without variables of nginx. */
const PLAIN = /^[ -#%-~]*$/;

/** `auth-url` and what belongs to it. */
export function readExternalAuth(
  annotations: AnnotationReader,
  ingress: Ingress,
  context: ReadingContext,
): ExternalAuth | undefined {
  // Connections are kept in any case, and cookies of the service always reach the client.
  annotations.ignore(
    'auth-keepalive',
    'auth-keepalive-share-vars',
    'auth-keepalive-requests',
    'auth-keepalive-timeout',
    'auth-always-set-cookie',
  );
  const url = annotations.text('auth-url');
  const method = annotations.matching('auth-method', { form: /^[A-Za-z]{1,16}$/, what: 'method', ...GUARD });
  const responseHeaders = annotations.list('auth-response-headers');
  const signIn = readSignIn(annotations);
  const cache = readAuthCache(annotations, ingress);
  const setHeaders = { ...readSetHeaders(annotations, ingress, context), ...readAuthSnippet(annotations) };
  if (url === undefined) return undefined;
  const bad = responseHeaders?.find((name) => !HEADER.test(name));
  if (bad !== undefined)
    annotations.refuse('auth-response-headers', `"${bad}" is no name of a header`, GUARD);
  const address = readAddress(url, ingress.metadata.namespace);
  if (!address) {
    const why = `"${url}" is neither https, nor a Service of the cluster such as http://auth.${ingress.metadata.namespace}.svc/check, nor a path of $host`;
    annotations.unsupported('auth-url', why, GUARD);
    return undefined;
  }
  const { authPath, ...place } = address;
  return {
    service: {
      ...place,
      ...(method !== undefined && { method: method.toUpperCase() }),
      ...(responseHeaders && { responseHeaders }),
      ...(signIn && { signIn }),
      ...(cache && { cache }),
      ...(Object.keys(setHeaders).length > 0 && { setHeaders }),
    },
    ...(authPath !== undefined && { authPath }),
  };
}

type Address = Pick<Service, 'backendRef' | 'path' | 'url'> & Pick<ExternalAuth, 'authPath'>;

/** A Service of the same namespace is asked without DNS. */
function readAddress(url: string, namespace: string): Address | undefined {
  const own = /^(?:https?|\$scheme):\/\/\$(?:host|http_host|best_http_host)(\/[^$\s]*)$/.exec(url);
  if (own) return { authPath: own[1] ?? '/' };
  return url.includes('$') || !URL.canParse(url) ? undefined : readPlace(new URL(url), namespace);
}

function readPlace(url: URL, namespace: string): Address | undefined {
  const { protocol, hostname, port, pathname, search } = url;
  const [name = '', of, kind] = hostname.split('.');
  if (protocol === 'https:') return { url: url.href };
  if (protocol !== 'http:' || kind !== 'svc') return undefined;
  if (of !== namespace) return { url: url.href };
  return {
    backendRef: { group: '', kind: 'Service', name, port: Number(port) || 80 },
    path: pathname + search,
  };
}

/** Variables by the names that they have in `signIn.url`. */
const PLACES: readonly (readonly [RegExp, string])[] = [
  [/\$(?:pass_access_)?scheme:\/\/\$(?:best_http_|http_)?host\$(?:escaped_)?request_uri/g, '{url}'],
  [/\$(?:escaped_)?request_uri/g, '{path}'],
  [/\$(?:pass_access_)?scheme/g, '{scheme}'],
  [/\$(?:best_http_|http_)?host/g, '{host}'],
  [/\$request_method/g, '{method}'],
];

function readSignIn(annotations: AnnotationReader): Service['signIn'] {
  const parameter = annotations.matching('auth-signin-redirect-param', {
    form: HEADER,
    what: 'name of a parameter',
  });
  const text = annotations.text('auth-signin');
  if (text === undefined) return undefined;
  const url = PLACES.reduce((known, [variable, name]) => known.replace(variable, name), text);
  // A path is one of the host that was asked.
  const place = url.replace(/^(https|\{scheme\}):\/\/\{host\}(?=\/)/, '');
  if (!/^(https?:\/\/|\/)[^\s$]*$/.test(place)) {
    annotations.refuse(
      'auth-signin',
      `"${text}" is no address with $host, $scheme, $request_method and $escaped_request_uri`,
    );
    return undefined;
  }
  return { url: place, ...(parameter !== undefined && { parameter }) };
}

function readSetHeaders(
  annotations: AnnotationReader,
  { metadata: { namespace } }: Ingress,
  { configMaps }: ReadingContext,
): Readonly<Record<string, string>> {
  const redirect = annotations.text('auth-request-redirect');
  const named = annotations.text('auth-proxy-set-headers');
  const [name = '', from = namespace] = (named ?? '').split('/').reverse();
  const data = from === namespace ? configMaps.get(name)?.data : undefined;
  const headers = {
    ...(redirect !== undefined && redirect !== '$request_uri' && { 'X-Auth-Request-Redirect': redirect }),
    ...data,
  };
  if (named !== undefined && !data)
    annotations.refuse('auth-proxy-set-headers', `names no ConfigMap of the namespace ${namespace}`, GUARD);
  const bad = Object.entries(headers).find(([header, value]) => !HEADER.test(header) || !PLAIN.test(value));
  if (!bad) return headers;
  const annotation =
    bad[0] === 'X-Auth-Request-Redirect' ? 'auth-request-redirect' : 'auth-proxy-set-headers';
  annotations.unsupported(annotation, `cannot say ${bad[0]}: "${bad[1]}", only plain text`, GUARD);
  return {};
}
