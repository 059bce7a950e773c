import type { Ingress } from '../../../apis/ingress/index.js';
import { HTTPS_ONLY } from '../../../graph/policies/backend-tls-options.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { BackendTlsTraits, IngressTraits } from '../ingress-traits.js';
import type { ReadingContext } from '../read-traits.js';
import { readFastCgi } from './fast-cgi.js';
import { readTlsOptions } from './handshakes.js';
import { readLocalName } from './local-name.js';

/** `backend-protocol`, and `proxy-ssl-…` and `fastcgi-…`, which count where it asks for them. */
export function readBackendProtocol(
  annotations: AnnotationReader,
  ingress: Ingress,
  { configMaps }: ReadingContext,
): IngressTraits {
  const protocol = annotations.text('backend-protocol')?.toUpperCase() ?? 'HTTP';
  const backendTls = readBackendTls(annotations, ingress);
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
          backends: { protocol: 'fastcgi', fastCGI: readFastCgi(annotations, ingress, configMaps) },
        },
      };
    default:
      annotations.unsupported(
        'backend-protocol',
        `"${protocol}" is not here, only HTTP, HTTPS, AUTO_HTTP, GRPC, GRPCS and FCGI are`,
      );
      return {};
  }
}

function readBackendTls(annotations: AnnotationReader, ingress: Ingress): BackendTlsTraits {
  // The name of the server is always sent.
  annotations.ignore('proxy-ssl-server-name');
  annotations.unsupported('proxy-ssl-verify-depth', 'limits nothing: chains of any length are verified');
  const secret = readLocalName(annotations, 'proxy-ssl-secret', ingress);
  const serverName = annotations.matching('proxy-ssl-name', {
    form: /^[A-Za-z0-9.-]+$/,
    what: 'name of a server',
  });
  const wantsProof = annotations.oneOf('proxy-ssl-verify', ['on', 'off']) === 'on';
  if (wantsProof && secret === undefined)
    annotations.refuse('proxy-ssl-verify', 'verifies nobody without proxy-ssl-secret');
  return {
    options: readTlsOptions(annotations, 'proxy-ssl'),
    isVerified: wantsProof && secret !== undefined,
    ...(serverName !== undefined && { serverName }),
    ...(secret !== undefined && { secret }),
  };
}
