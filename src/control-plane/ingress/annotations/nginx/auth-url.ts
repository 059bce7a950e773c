import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';

type Service = NonNullable<NonNullable<TricksterTrafficPolicy['spec']['authentication']>['service']>;

export interface AuthUrl {
  readonly address: Pick<Service, 'backendRef' | 'path' | 'url' | 'insecureSkipVerify'>;
  /** The path, if the URL is on the host of the request. */
  readonly authPath?: string;
  /** The `Host` header, where the address does not imply it. */
  readonly host?: string;
  /** The path and query, if they have variables. */
  readonly target?: string;
  readonly grantedAuthService?: string;
}

const PARTS = /^(https?|\$scheme):\/\/(\$(?:best_http_|http_)?host|[^\s/?#$@]+)([/?$]\S*)?$/;

/** `auth-url`. Variables may stand for the whole host, and anywhere in the path and query. */
export function readAuthUrl(annotations: AnnotationReader, context: ReadingContext): AuthUrl | undefined {
  const text = annotations.text('auth-url');
  if (text === undefined) return undefined;
  const [, scheme, host = '', rest = '/'] = PARTS.exec(text) ?? [];
  const { path, ...target } = splitTarget(rest);
  if (host.startsWith('$')) return { address: {}, authPath: path, host: '$host', ...target };
  // `$scheme` counts as https, so that a client cannot make the gateway send credentials unencrypted.
  const url = URL.parse(`${scheme === 'http' ? 'http' : 'https'}://${host}${path}`);
  if (url && host !== '')
    return { ...toAddress(url, context), ...target, ...grantOf(url, annotations, context) };
  annotations.refuse(
    'auth-url',
    `"${text}" is not a supported URL: use http:// or https:// with a fixed host or $host`,
    { isGuard: true },
  );
  return undefined;
}

/** The path up to the first variable, and the whole target if there is one. */
function splitTarget(text: string): { readonly path: string; readonly target?: string } {
  const [literal = ''] = text.split('$', 1);
  const path = literal.startsWith('/') ? literal : `/${literal}`;
  return text.includes('$') ? { path, target: text.startsWith('?') ? `/${text}` : text } : { path };
}

/** `global-auth-url` is the operator's own choice, so it needs no ReferenceGrant. */
function grantOf(
  { hostname }: URL,
  annotations: AnnotationReader,
  context: ReadingContext,
): Pick<AuthUrl, 'grantedAuthService'> {
  const [name = '', namespace = context.namespace, zone = 'svc'] = hostname.split('.');
  if (zone !== 'svc' || namespace === context.namespace) return {};
  const isGranted =
    annotations.own('auth-url') === undefined || context.mayReference({ kind: 'Service', namespace, name });
  return isGranted ? { grantedAuthService: `${namespace}/${name}` } : {};
}

/** A Service of the same namespace is reached through its endpoints, without DNS. */
function toAddress(url: URL, { namespace, settings }: ReadingContext): AuthUrl {
  const { protocol, hostname, port, pathname, search, href } = url;
  if (protocol === 'https:')
    return {
      address: { url: href, ...(settings.verifiesAuthUrl === false && { insecureSkipVerify: true }) },
    };
  const [name = '', serviceNamespace, zone = 'svc'] = hostname.split('.');
  if (zone !== 'svc' || serviceNamespace !== namespace) return { address: { url: href } };
  const backendRef = { group: '', kind: 'Service', name, port: Number(port) || 80 };
  return { address: { backendRef, path: pathname + search }, host: hostname };
}
