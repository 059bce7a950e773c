import type { BackendsSpec } from '../../../apis/policy/traffic/backends.js';
import { HTTPS_ONLY } from '../../../graph/policies/backend-tls-options.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { BackendTlsFeatures, IngressFeatures } from '../ingress-features.js';
import { readTlsOptions } from './handshakes.js';
import { readConfigMapData, readSecretName } from './references.js';
import { mayRewrite } from './rewrite.js';

/**
 * `backend-protocol`, with `proxy-ssl-…` and `fastcgi-…` for the protocols that use them.
 *
 * @example
 * // in:  backend-protocol: GRPC
 * // out: traffic.backends.protocol: 'http2'
 */
export function readBackendProtocol(annotations: AnnotationReader, context: ReadingContext): IngressFeatures {
  const protocol = annotations.text('backend-protocol')?.toUpperCase() ?? 'HTTP';
  const backendTls = readBackendTls(annotations, context);
  annotations.ignore('fastcgi-index', 'fastcgi-params-configmap');
  switch (protocol) {
    case 'HTTP':
      return {};
    case 'HTTPS':
      return { backendTls };
    case 'AUTO_HTTP':
      return { backendTls: { ...backendTls, options: { ...backendTls.options, [HTTPS_ONLY]: 'true' } } };
    case 'GRPC':
      return { traffic: { backends: { protocol: 'http2' } } };
    case 'GRPCS':
      return { traffic: { backends: { protocol: 'http2' } }, backendTls };
    case 'FCGI':
      return {
        traffic: {
          backends: { protocol: 'fastcgi', fastCGI: readFastCgi(annotations, context) },
        },
      };
    default:
      annotations.unsupported(
        'backend-protocol',
        `"${protocol}" is not supported, so HTTP is used: choose HTTP, HTTPS, AUTO_HTTP, GRPC, GRPCS or FCGI`,
      );
      return {};
  }
}

function readBackendTls(annotations: AnnotationReader, context: ReadingContext): BackendTlsFeatures {
  // SNI is always sent.
  annotations.ignore('proxy-ssl-server-name');
  annotations.unsupported('proxy-ssl-verify-depth', 'has no effect: chains of any length are verified');
  const secret = readSecretName(annotations, 'proxy-ssl-secret', context);
  const serverName = annotations.matching('proxy-ssl-name', /^[A-Za-z0-9.-]+$/, 'server name');
  const wantsProof = annotations.oneOf('proxy-ssl-verify', ['on', 'off']) === 'on';
  if (wantsProof && secret === undefined)
    annotations.refuse(
      'proxy-ssl-verify',
      'has no CA to verify with, so backends are not verified: add proxy-ssl-secret',
    );
  return {
    options: readTlsOptions(annotations, 'proxy-ssl'),
    isVerified: wantsProof && secret !== undefined,
    ...(serverName !== undefined && { serverName }),
    ...(secret !== undefined && { secret }),
  };
}

const PARAMS = 'fastcgi-params-configmap';
/** The parameters select the script that runs, so the Ingress fails closed without them. */
const GUARD = { isGuard: true } as const;

/** nginx variables that have another name in CGI. */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['fastcgi_script_name', 'SCRIPT_NAME'],
  ['fastcgi_path_info', 'PATH_INFO'],
  ['uri', 'DOCUMENT_URI'],
  ['args', 'QUERY_STRING'],
  ['host', 'SERVER_NAME'],
  ['scheme', 'REQUEST_SCHEME'],
]);
const SAME =
  /^(http_\w+|https|query_string|document_uri|content_(type|length)|request_(method|uri)|remote_(addr|port)|server_(addr|port|name|protocol))$/;

/** `fastcgi-index` and `fastcgi-params-configmap`. */
function readFastCgi(
  annotations: AnnotationReader,
  context: ReadingContext,
): NonNullable<BackendsSpec['fastCGI']> {
  const index = annotations.matching('fastcgi-index', /^\w[\w.-]*$/, 'file name');

  // nginx's `$request_uri` is the URI before rewrites. Applications behind one script route by it.
  const isRewritten = mayRewrite(annotations);
  const params = Object.entries({
    ...(isRewritten && { REQUEST_URI: '$request_uri' }),
    ...readConfigMapData(annotations, PARAMS, context),
  }).map(([key, value]) => [key, toTemplate(value.trim(), annotations, isRewritten)] as const);
  return {
    ...(index !== undefined && { index }),
    ...(params.length > 0 && { params: Object.fromEntries(params) }),
  };
}

function toTemplate(value: string, annotations: AnnotationReader, isRewritten: boolean): string {
  // This idiom stands for the rewritten URI. It stays encoded, so that a `?` in the path cannot begin the query.
  if (value === '$uri$is_args$args') return '${REQUEST_URI}';
  return value.replace(/\$\{?(\w+)\}?/g, (text, variable: string) => {
    if (isRewritten && variable === 'request_uri') return '${ORIGINAL_URI}';
    const name = SAME.test(variable) ? variable.toUpperCase() : RENAMED.get(variable);
    if (name !== undefined) return `\${${name}}`;
    annotations.unsupported(PARAMS, `has ${text}, which is not available: write its value instead`, GUARD);
    return '';
  });
}
