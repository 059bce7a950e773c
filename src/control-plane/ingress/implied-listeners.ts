import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { Gateway, GatewayClass, Listener, ListenerSet } from '../apis/gateway/index.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import type { TlsOptions } from '../graph/references/tls-options.js';
import { GATEWAY_NAMESPACE, impliedName } from '../apis/ingress/implied-names.js';
import { isSolverHost } from './ingress-hosts.js';
import { type ServedIngress, servesUnknownHosts } from './served-ingress.js';
import type { IngressClaim, IngressSettings } from './settings.js';

const API_VERSION = `${GATEWAY_GROUP}/v1`;

/**
 * The GatewayClass for an IngressClass, with the same parameters.
 *
 * @example
 * // in:  IngressClass nginx, whose parameters name a ConfigMap
 * // out: GatewayClass ingress:nginx, whose parametersRef names that ConfigMap
 */
export function impliedClass(
  { className, ingressClass }: IngressClaim,
  controllerName: string,
): GatewayClass {
  const parameters = ingressClass?.spec.parameters;
  return {
    apiVersion: API_VERSION,
    kind: 'GatewayClass',
    metadata: { ...ingressClass?.metadata, name: impliedName(className) },
    spec: {
      controllerName,
      ...(parameters && {
        parametersRef: {
          group: parameters.apiGroup,
          kind: parameters.kind,
          name: parameters.name,
          ...(parameters.namespace !== undefined && { namespace: parameters.namespace }),
        },
      }),
    },
  };
}

/**
 * One Gateway for all Ingresses of a class.
 *
 * @example
 * // in:  IngressClass nginx
 * // out: Gateway nginx of the class ingress:nginx, with one HTTP listener that all namespaces may use
 */
export function impliedGateway(
  { className, ingressClass }: IngressClaim,
  { httpPort }: IngressSettings,
): Gateway {
  const everywhere = { namespaces: { from: 'All' } } as const;
  return {
    apiVersion: API_VERSION,
    kind: 'Gateway',
    metadata: { ...ingressClass?.metadata, namespace: GATEWAY_NAMESPACE, name: className },
    spec: {
      gatewayClassName: impliedName(className),
      listeners: [{ name: 'http', port: httpPort, protocol: 'HTTP', allowedRoutes: everywhere }],
      allowedListeners: everywhere,
    },
  };
}

/**
 * The TLS Secrets of one namespace and class by hostname, oldest first. The key `''` stands for every host.
 * Secrets are plain names, except for the default certificate, which is `namespace/name`.
 */
export type CertificatesByHost = ReadonlyMap<string, readonly string[]>;

export function certificatesOf(
  ingresses: readonly ServedIngress[],
  defaultCertificate?: string,
): CertificatesByHost {
  const secrets = new Map<string, Set<string>>();
  for (const [host, secret] of ingresses.flatMap((one) => certificatePairs(one, defaultCertificate))) {
    secrets.set(host, (secrets.get(host) ?? new Set<string>()).add(secret));
  }
  return new Map([...secrets].map(([host, names]) => [host, [...names]]));
}

type Pair = readonly [host: string, secret: string];

/** An alias has the certificates of its main host, unless it has its own. */
function certificatePairs(served: ServedIngress, defaultCertificate?: string): readonly Pair[] {
  const pairs = ownPairs(served, defaultCertificate);
  const others = served.hosts.flatMap(({ host, standsFor }) =>
    standsFor === undefined || pairs.some(([covered]) => covers(covered, host))
      ? []
      : pairs.flatMap(([covered, secret]): readonly Pair[] =>
          covers(covered, standsFor) ? [[host, secret]] : [],
        ),
  );
  return [...pairs, ...others];
}

/** The hosts and Secrets in `spec.tls`. An entry without hosts covers the hosts of the rules. */
function ownPairs(
  { ingress: { spec }, missingSecrets = [], withoutCertificate }: ServedIngress,
  defaultCertificate?: string,
): readonly Pair[] {
  const ruled = (spec.rules ?? []).map(({ host = '' }) => host);
  const usual = ruled.length > 0 ? ruled : [''];
  return (spec.tls ?? []).flatMap(({ hosts = [], secretName }) => {
    if (secretName === undefined && withoutCertificate) return [];
    const secret =
      secretName === undefined || missingSecrets.includes(secretName) ? defaultCertificate : secretName;
    return secret === undefined ? [] : (hosts.length > 0 ? hosts : usual).map((host): Pair => [host, secret]);
  });
}

export function covers(covered: string, host: string): boolean {
  return covered === '' || covered === host || covered === parentOf(host);
}

export function parentOf(host: string): string {
  return `*${host.slice(host.indexOf('.'))}`;
}

export function hasCertificate(host: string, certificates: CertificatesByHost): boolean {
  return certificates.has(host) || certificates.has(parentOf(host)) || certificates.has('');
}

export function secretsOf(host: string, certificates: CertificatesByHost): readonly string[] {
  return certificates.get(host) ?? certificates.get(parentOf(host)) ?? certificates.get('') ?? [];
}

/** The hosts that have no certificate. `''` stands for an Ingress that serves every host. */
export function hostsWithout(
  certificates: CertificatesByHost,
  ingresses: readonly ServedIngress[],
): ReadonlySet<string> {
  const hosts = ingresses.flatMap(({ ingress, hosts: own, features }) => [
    ...(features.passesTls === true ? [] : own.filter((one) => !isSolverHost(one)).map(({ host }) => host)),
    ...(servesUnknownHosts({ ingress, hosts: own, features }) ? [''] : []),
  ]);
  return new Set(hosts.filter((host) => !hasCertificate(host, certificates)));
}

/**
 * As in ingress-nginx, a host that `spec.tls` omits gets the first certificate of its Ingress that is valid for it.
 * @param namesOf returns the DNS names in the certificate of a Secret.
 */
export function unlistedCertificates(
  listed: CertificatesByHost,
  ingresses: readonly ServedIngress[],
  namesOf: (secret: string) => readonly string[],
): CertificatesByHost {
  const found = new Map<string, readonly string[]>();
  for (const served of ingresses) {
    const secrets = (served.ingress.spec.tls ?? []).flatMap(({ secretName }) => secretName ?? []);
    for (const host of secrets.length > 0 ? hostsWithout(listed, [served]) : []) {
      if (host === '' || found.has(host)) continue;
      const secret = secrets.find((one) => isValidFor(host, namesOf(one)));
      if (secret !== undefined) found.set(host, [secret]);
    }
  }
  return found;
}

/** @param names the DNS names of a certificate */
export function isValidFor(host: string, names: readonly string[]): boolean {
  return names.some((name) => name !== '' && covers(name, host));
}

/** The hostnames of the listeners whose hosts verify client certificates. */
export function ownHandshakesOf(
  { spec }: ListenerSet,
  ingresses: readonly ServedIngress[],
): readonly string[] {
  const hosts = ingresses.flatMap(({ certificateGuards, hosts: own }) =>
    certificateGuards ? (own.length > 0 ? own.map(({ host }) => host) : ['']) : [],
  );
  if (hosts.length === 0) return [];
  const hostnames = new Set(spec.listeners.map(({ hostname = '' }) => hostname));
  return [
    ...new Set(hosts.flatMap((host) => [host, parentOf(host), ''].find((one) => hostnames.has(one)) ?? [])),
  ];
}

/** The listener without a hostname. */
export const EVERY_HOST = 'every-host';

export function listenerNameOf(hostname: string): string {
  return hostname === '' ? EVERY_HOST : hostname;
}

/** The TLS options of each host. For each option, the oldest Ingress that sets it wins. */
export function tlsOptionsOf(ingresses: readonly ServedIngress[]): ReadonlyMap<string, TlsOptions> {
  const options = new Map<string, TlsOptions>();
  for (const { ingress, hosts, features } of ingresses) {
    if (!features.tlsOptions || features.passesTls === true) continue;
    for (const { host } of ingress.spec.defaultBackend && hosts.length === 0 ? [{ host: '' }] : hosts)
      options.set(host, { ...features.tlsOptions, ...options.get(host) });
  }
  return options;
}

/**
 * Builds the HTTPS listeners of one namespace from its oldest Ingress. They are in that namespace because the
 * certificates are.
 *
 * @example
 * // in:  the class nginx in shop, with the certificates { a.test: [tls] }
 * // out: ListenerSet shop/ingress:nginx with the listener a.test, which terminates TLS with the Secret tls
 */
export function impliedListenerSet(
  { ingress, className }: ServedIngress,
  certificates: CertificatesByHost,
  options: ReadonlyMap<string, TlsOptions>,
  httpsPort: number,
): ListenerSet {
  // A host with options needs its own listener, even under a wildcard certificate.
  const special = [...options.keys()].filter((host) => hasCertificate(host, certificates));
  return {
    apiVersion: API_VERSION,
    kind: 'ListenerSet',
    metadata: { ...ingress.metadata, name: impliedName(className) },
    spec: {
      parentRef: gatewayRefOf(className),
      listeners: [...new Set([...certificates.keys(), ...special])].sort().map((hostname): Listener => ({
        name: listenerNameOf(hostname),
        ...(hostname !== '' && { hostname }),
        port: httpsPort,
        protocol: 'HTTPS',
        tls: {
          mode: 'Terminate',
          certificateRefs: secretsOf(hostname, certificates).map(toSecretRef),
          ...(options.has(hostname) && { options: { ...options.get(hostname) } }),
        },
        allowedRoutes: { namespaces: { from: 'Same' } },
      })),
    },
  };
}

function toSecretRef(secret: string) {
  const { namespace, name } = parseNamespacedName(secret);
  return { group: '', kind: 'Secret', name, ...(namespace !== '' && { namespace }) };
}

export function gatewayRefOf(className: string) {
  return { group: GATEWAY_GROUP, kind: 'Gateway', namespace: GATEWAY_NAMESPACE, name: className };
}
