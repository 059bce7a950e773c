import { Type } from '@sinclair/typebox';

import { controllerOfClass } from '../../control-plane/apis/ingress/foreign-annotations.js';
import { isNamedLikeNginx } from '../../control-plane/apis/ingress/former-controller.js';
import { NGINX_CONTROLLER } from '../../control-plane/apis/ingress/ingress-class.js';
import { list, section, value } from '../../shared/formats/options/fields.js';
import {
  integerWithin,
  readFlag,
  readName,
  type Reader,
  readText,
} from '../../shared/formats/options/readers.js';

export interface IngressOptions {
  /** Further `spec.controller` values of IngressClasses to serve, besides the gateway's own. */
  readonly controllers: readonly string[];
  readonly nginxAnnotations: boolean;
  /** The ConfigMap of ingress-nginx, as `namespace/name`. */
  readonly nginxConfigMap?: string;
  /** The names in `controllers` that count as ingress-nginx because its ConfigMap is given. */
  readonly nginxControllers?: readonly string[];
  readonly nginxStrict: boolean;
  readonly allowsPublicAddress: boolean;
  readonly nginxMetrics: boolean;
  readonly allowsPassthrough: boolean;
  readonly verifiesAuthUrl: boolean;
  readonly hasFallbackCertificate: boolean;
  readonly defaultBackendService?: string;
  readonly tcpServicesConfigMap?: string;
  readonly udpServicesConfigMap?: string;
  readonly httpPort: number;
  readonly httpsPort: number;
}

const readObjectName: Reader<string> = (given) => {
  const read = readText(given);
  return 'value' in read && !/^[^/\s]+\/[^/\s]+$/.test(read.value)
    ? { problem: 'must be namespace/name' }
    : read;
};

/**
 * The controllers that the ConfigMap belongs to. `--controller-class` gives ingress-nginx any name, so they are the
 * likeliest ones listed: its default name, or else names with `nginx`, or else those of no known controller.
 */
export function nginxAmong(controllers: readonly string[]): readonly string[] {
  if (controllers.includes(NGINX_CONTROLLER)) return [NGINX_CONTROLLER];
  const foreign = controllers.filter((name) => !name.startsWith('trickstercache.org/'));
  const named = foreign.filter(isNamedLikeNginx);
  return named.length > 0 ? named : foreign.filter((name) => controllerOfClass(name) === undefined);
}

export const ingressSection = section(
  {
    controllers: list(value(readName, { meaning: '' }), {
      default: [],
      meaning:
        'Additional IngressClass controller names to serve. `k8s.io/ingress-nginx` [takes over from ingress-nginx](../migrate/ingress-nginx.md).',
    }),
    allow_public_address: value(readFlag, {
      default: false,
      meaning:
        "Serves the classes of `controllers` even if the gateway's Service is [more public than those of their former controller](../migrate/ingress-nginx.md#classes-that-are-not-served).",
    }),
    nginx_annotations: value(readFlag, {
      default: false,
      meaning: 'Applies ingress-nginx annotations on all Ingresses, not only those of ingress-nginx classes.',
    }),
    nginx_configmap: Type.Optional(
      value(readObjectName, {
        meaning:
          'The [ingress-nginx ConfigMap](../migrate/ingress-nginx.md) (`namespace/name`). Its settings apply wherever ingress-nginx annotations do. If `controllers` lacks `k8s.io/ingress-nginx`, the entries that contain `nginx` count as ingress-nginx, or else those of no known controller.',
      }),
    ),
    nginx_strict: value(readFlag, {
      default: true,
      meaning:
        "Gives the classes that read ingress-nginx annotations the rules of ingress-nginx. With `false`, they have [those of the gateway's own class](ingress-nginx-differences.md#without-nginx_strict), and their annotations still apply.",
    }),
    nginx_metrics: value(readFlag, {
      default: false,
      meaning: 'Also exposes the [metrics of ingress-nginx](ingress-nginx-metrics.md) for all Ingresses.',
    }),
    ssl_passthrough: value(readFlag, {
      default: false,
      meaning: 'Applies the `ssl-passthrough` annotation, like `--enable-ssl-passthrough`.',
    }),
    verify_auth_url: value(readFlag, {
      default: true,
      meaning: 'Verifies the certificate of an https `auth-url`. ingress-nginx does not.',
    }),
    fallback_certificate: value(readFlag, {
      default: true,
      meaning:
        'Gives ingress-nginx classes a self-signed certificate if `tls.default_certificate` is not set. Needs `nginx_strict`.',
    }),
    default_backend_service: Type.Optional(
      value(readObjectName, {
        meaning:
          'The Service (`namespace/name`) that provides the pages for `custom-http-errors` on Ingresses without `default-backend`.',
      }),
    ),
    tcp_services_configmap: Type.Optional(
      value(readObjectName, { meaning: 'The `tcp-services` ConfigMap (`namespace/name`) of ingress-nginx.' }),
    ),
    udp_services_configmap: Type.Optional(
      value(readObjectName, { meaning: 'The `udp-services` ConfigMap (`namespace/name`) of ingress-nginx.' }),
    ),
    http_port: value(integerWithin(1, 65_535), { default: 80, meaning: 'The HTTP port for Ingresses.' }),
    https_port: value(integerWithin(1, 65_535), {
      default: 443,
      meaning: 'The HTTPS port for Ingresses with `tls`.',
    }),
  },
  (given): IngressOptions => ({
    controllers: given.controllers,
    nginxAnnotations: given.nginx_annotations,
    ...(given.nginx_configmap !== undefined && {
      nginxConfigMap: given.nginx_configmap,
      nginxControllers: nginxAmong(given.controllers),
    }),
    nginxStrict: given.nginx_strict,
    allowsPublicAddress: given.allow_public_address,
    nginxMetrics: given.nginx_metrics,
    allowsPassthrough: given.ssl_passthrough,
    verifiesAuthUrl: given.verify_auth_url,
    hasFallbackCertificate: given.fallback_certificate,
    ...(given.default_backend_service !== undefined && {
      defaultBackendService: given.default_backend_service,
    }),
    ...(given.tcp_services_configmap !== undefined && { tcpServicesConfigMap: given.tcp_services_configmap }),
    ...(given.udp_services_configmap !== undefined && { udpServicesConfigMap: given.udp_services_configmap }),
    httpPort: given.http_port,
    httpsPort: given.https_port,
  }),
);
