import { Type } from '@sinclair/typebox';

import { list, section, value } from '../fields.js';
import { integerWithin, readFlag, readName, type Reader, readText } from '../readers.js';

export interface IngressOptions {
  /** Besides our own. */
  readonly controllers: readonly string[];
  readonly nginxAnnotations: boolean;
  /** `namespace/name`. */
  readonly nginxConfigMap?: string;
  readonly httpPort: number;
  readonly httpsPort: number;
}

const readObjectName: Reader<string> = (given) => {
  const read = readText(given);
  return 'value' in read && !/^[^/\s]+\/[^/\s]+$/.test(read.value)
    ? { problem: 'must be namespace/name' }
    : read;
};

export const ingressSection = section(
  {
    controllers: list(value(readName, { meaning: '' }), {
      default: [],
      meaning:
        '`spec.controller` of more IngressClasses to serve; `k8s.io/ingress-nginx` takes over those of ingress-nginx ([ingress](../guides/ingress.md))',
    }),
    nginx_annotations: value(readFlag, {
      default: false,
      meaning:
        'whether annotations of ingress-nginx count on all Ingresses, not only on those of classes with its controller',
    }),
    nginx_configmap: Type.Optional(
      value(readObjectName, {
        meaning:
          '`namespace/name` of the ConfigMap of ingress-nginx, whose settings then hold where its annotations do ([how to move](../migrate/ingress-nginx.md))',
      }),
    ),
    http_port: value(integerWithin(1, 65_535), { default: 80, meaning: 'port of Ingresses' }),
    https_port: value(integerWithin(1, 65_535), { default: 443, meaning: 'likewise, for those with `tls`' }),
  },
  (given): IngressOptions => ({
    controllers: given.controllers,
    nginxAnnotations: given.nginx_annotations,
    ...(given.nginx_configmap !== undefined && { nginxConfigMap: given.nginx_configmap }),
    httpPort: given.http_port,
    httpsPort: given.https_port,
  }),
);
