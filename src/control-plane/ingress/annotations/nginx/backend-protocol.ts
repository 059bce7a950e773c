import type { Ingress } from '../../../apis/ingress/index.js';
import { HTTPS_ONLY } from '../../../graph/policies/backend-tls-options.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { BackendTlsFeatures, IngressFeatures } from '../ingress-features.js';
import type { ReadingContext } from '../dialect.js';
import { readFastCgi } from './fast-cgi.js';
import { readTlsOptions } from './handshakes.js';
import { readSecretName } from './references.js';

/** `backend-protocol`, with `proxy-ssl-…` and `fastcgi-…` for the protocols that use them. */
export function readBackendProtocol(
  annotations: AnnotationReader,
  _ingress: Ingress,
  context: ReadingContext,
): IngressFeatures {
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
  const serverName = annotations.matching('proxy-ssl-name', {
    form: /^[A-Za-z0-9.-]+$/,
    what: 'server name',
  });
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
