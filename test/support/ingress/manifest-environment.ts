import { parseAllDocuments } from 'yaml';

import type { Ingress, IngressBackend } from '../../../src/control-plane/apis/ingress/index.js';
import type { KubernetesObject } from '../../../src/control-plane/apis/meta.js';
import { selfSigned, TestAuthority } from '../certificates.js';
import { type Response, FixtureService } from './fixture-service.js';
import * as k8s from '../manifests.js';

const ANNOTATION = 'nginx.ingress.kubernetes.io/';

interface ServicePort {
  /** Of the Service, `namespace/name`. */
  readonly key: string;
  readonly port: { readonly name?: string; readonly port: number };
}

/** The objects that the Ingresses of manifests refer to: running Services and certificates. */
export function environmentOf(manifests: string): {
  readonly services: readonly FixtureService[];
  readonly secrets: readonly object[];
} {
  const objects = parseAllDocuments(manifests).map((document) => document.toJS() as KubernetesObject);
  const ingresses = objects.filter((object): object is Ingress => object.kind === 'Ingress');
  const services = Map.groupBy(ingresses.flatMap(servicesOf), ({ key }) => key);
  return {
    services: [...services].map(([key, named]) => {
      const [namespace = '', name = ''] = key.split('/');
      const ports = new Map(named.map(({ port }) => [port.port, port]));
      return new FixtureService(name, [responseAs(name)], { namespace, ports: [...ports.values()] });
    }),
    secrets: ingresses.flatMap(secretsOf),
  };
}

function servicesOf({ metadata, spec }: Ingress): readonly ServicePort[] {
  const annotations = metadata.annotations ?? {};
  const namespace = namespaceOf(metadata);
  const ofUrls = ['auth-url', 'mirror-target'].map(
    (name) => /^http:\/\/([a-z0-9-]+)\./.exec(annotations[ANNOTATION + name] ?? '')?.[1],
  );
  const named = [annotations[`${ANNOTATION}default-backend`], ...ofUrls].filter((name) => name !== undefined);
  return [
    ...backendsOf(spec).flatMap(({ service }) =>
      service ? [toPort(`${namespace}/${service.name}`, service.port)] : [],
    ),
    ...named.map((name) => toPort(`${namespace}/${name}`)),
  ];
}

type PortReference = NonNullable<IngressBackend['service']>['port'];

function toPort(key: string, { name, number = 80 }: PortReference = {}): ServicePort {
  return { key, port: { ...(name !== undefined && { name }), port: number } };
}

function backendsOf({ rules = [], defaultBackend }: Ingress['spec']): readonly IngressBackend[] {
  const ofPaths = rules.flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend));
  return defaultBackend ? [...ofPaths, defaultBackend] : ofPaths;
}

function secretsOf({ metadata, spec }: Ingress): readonly object[] {
  const namespace = namespaceOf(metadata);
  const authority = metadata.annotations?.[`${ANNOTATION}auth-tls-secret`]?.split('/')[1];
  return [
    ...(spec.tls ?? []).map(({ secretName = '', hosts = [] }) => {
      const { certificate, privateKey } = selfSigned(hosts);
      return secret(namespace, secretName, { 'tls.crt': certificate, 'tls.key': privateKey });
    }),
    ...(authority === undefined
      ? []
      : [secret(namespace, authority, { 'ca.crt': new TestAuthority().certificate })]),
  ];
}

function secret(namespace: string, name: string, stringData: Readonly<Record<string, string>>): object {
  const type = 'tls.key' in stringData ? 'kubernetes.io/tls' : 'Opaque';
  return k8s.secret(`${namespace}/${name}`, stringData, type);
}

/** Files of one namespace often leave it out. */
function namespaceOf({ namespace }: { readonly namespace?: string }): string {
  return namespace ?? 'default';
}

/** Of each request or gateway another one. */
const PASSING: readonly string[] = ['x-request-id', 'x-forwarded-port'];

/** Responds with its name, the requested path and the headers, as JSON. */
function responseAs(name: string): Response {
  return (request, response) => {
    const { url = '', headers } = request;
    request.resume();
    request.on('end', () => {
      if (url === '/oauth2/auth') {
        const isKnown = headers.cookie?.includes('_oauth2_proxy=ok') ?? false;
        response.writeHead(isKnown ? 202 : 401, { 'x-auth-request-user': 'somebody' });
        response.end();
        return;
      }
      response.writeHead(url.startsWith('/missing') ? 404 : 200, { 'content-type': 'application/json' });
      const lasting = Object.entries(headers).filter(([header]) => !PASSING.includes(header));
      response.end(JSON.stringify({ servedBy: `${name} ${url}`, headers: Object.fromEntries(lasting) }));
    });
  };
}
