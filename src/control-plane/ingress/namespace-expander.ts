import type { Service } from '../apis/core/index.js';
import type { Secret } from '../apis/core/secret.js';
import type { HttpRoute, ListenerSet } from '../apis/gateway/index.js';
import { compareAge, createdAtOf } from '../graph/conflicts/precedence.js';
import { type Lookup, type Recorded, renew, viewOf, type Views } from '../graph/memory/lookup.js';
import { Memo } from '../graph/memory/memo.js';
import type { ClaimedIngress } from './claimed-ingresses.js';
import { certificatePolicies } from './implied-client-certificates.js';
import {
  type CertificatesByHost,
  certificatesOf,
  hostsWithout,
  hostsWithTls,
  impliedListenerSet,
  ownHandshakesOf,
  tlsOptionsOf,
  unlistedCertificates,
  withoutSharedWildcards,
} from './implied-listeners.js';
import type { ImpliedObject } from './implied-objects.js';
import { impliedCachePolicy, impliedMirror, impliedTrafficPolicy } from './implied-policies.js';
import { wildcardKindsOf } from './ingress-hosts.js';
import { type HostUse, routesOf, sharedWildcardKey } from './ingress-routes.js';
import type { IngressSettings } from './settings.js';
import { oldestByHost } from './unmatched-paths.js';

/** The inputs besides the Ingresses themselves. */
interface Environment {
  readonly services: Service;
  readonly secrets: Secret;
  readonly hosts: HostUse;
}

/** Returns the DNS names in the certificate of a Secret, which may be missing. */
export type CertificateNames = (key: string, secret: Secret | undefined) => readonly string[];

export interface ExpandedNamespace {
  readonly policies: readonly ImpliedObject[];
  readonly routes: readonly HttpRoute[];
  readonly listenerSet?: ListenerSet;
}

/** The objects for the Ingresses of one class in one namespace, which share their certificates. */
export class NamespaceExpander {
  readonly #settings: IngressSettings;
  readonly #certificateNames: CertificateNames | undefined;
  readonly #routes = new Memo<readonly HttpRoute[]>();
  readonly #policies = new Memo<readonly ImpliedObject[]>();
  #last: Recorded<Environment, ExpandedNamespace> | undefined;

  constructor(settings: IngressSettings, certificateNames: CertificateNames | undefined) {
    this.#certificateNames = certificateNames;
    this.#settings = settings;
  }

  expand(members: readonly ClaimedIngress[], environment: Views<Environment>): ExpandedNamespace {
    this.#last = renew(this.#last, members, environment, (lookup) => this.#expand(members, lookup));
    return this.#last.result;
  }

  #expand(members: readonly ClaimedIngress[], lookup: Lookup<Environment>): ExpandedNamespace {
    const ordered = [...members].sort((a, b) => compareAge(agedOf(a), agedOf(b)));
    const [oldest] = ordered;
    if (!oldest) return { policies: [], routes: [] };
    const { httpsPort, nginxStrict, isBehindProxy = false } = this.#settings;
    const isStrict = nginxStrict === true && oldest.supportsNginx;
    const hosts = oldest.supportsNginx ? ordered.flatMap((member) => member.hosts) : undefined;
    const { certificates, unsecured } = this.#certificatesOf(ordered, { oldest, isStrict }, lookup);
    const around = {
      oldestOf: oldestByHost(isStrict ? ordered : []),
      tlsHosts: hostsWithTls(isStrict ? ordered : []),
      isBehindProxy,
      isStrict,
      certificates,
      unsecured,
      uses: viewOf(lookup, 'hosts'),
      services: viewOf(lookup, 'services'),
    };
    const routes = members.flatMap((member) => routesOf(member, around, this.#routes));
    const policies = members.flatMap((member) => this.#policiesOf(member));
    this.#routes.endGeneration();
    this.#policies.endGeneration();
    if (certificates.size + unsecured.size === 0) return { policies, routes };
    const parts = {
      namespace: oldest.ingress.metadata.namespace,
      className: oldest.className,
      certificates: new Map([...certificates, ...unsecured]),
      options: tlsOptionsOf(ordered),
      httpsPort,
    };
    // A wildcard that only a certificate names is a listener too.
    const wildcardKinds = hosts
      ? { ...wildcardKindsOf([...certificates.keys()].map((host) => ({ host }))), ...wildcardKindsOf(hosts) }
      : {};
    const implied = impliedListenerSet(parts, oldest.ingress);
    const listenerSet = {
      ...implied,
      ownHandshakes: ownHandshakesOf(implied, ordered),
      ...(Object.keys(wildcardKinds).length > 0 && { wildcardKinds }),
    };
    return { policies, routes, listenerSet };
  }

  /** The hosts of `unsecured` are served over TLS too, but their clients are not redirected there. */
  #certificatesOf(
    ordered: readonly ClaimedIngress[],
    { oldest, isStrict }: { readonly oldest: ClaimedIngress; readonly isStrict: boolean },
    lookup: Lookup<Environment>,
  ): Readonly<Record<'certificates' | 'unsecured', CertificatesByHost>> {
    const { defaultCertificate, supportsNginx, ingress } = oldest;
    const terminating = ordered.filter(({ features }) => !features.passesTls);
    const given = new Map(certificatesOf(terminating, defaultCertificate));
    const standIn = defaultCertificate === undefined ? given.get('') : [defaultCertificate];
    // ingress-nginx ignores the certificate of an Ingress without a host.
    if (isStrict) given.delete('');
    const listed = supportsNginx
      ? withoutSharedWildcards(
          given,
          ordered.flatMap(({ hosts }) => hosts),
          (wildcard) => lookup.find('hosts', sharedWildcardKey(wildcard)) !== undefined,
        )
      : given;
    const unlisted = unlistedCertificates(listed, terminating, (name) => {
      const key = `${ingress.metadata.namespace}/${name}`;
      return this.#certificateNames?.(key, lookup.find('secrets', key)) ?? [];
    });
    const certificates = new Map([...listed, ...(isStrict ? unlisted : [])]);
    const unsecured = new Map(isStrict ? [] : unlisted);
    const redirected = hostsWithTls(isStrict ? terminating : []);
    // ingress-nginx serves every host over TLS as well.
    if (standIn && supportsNginx)
      for (const host of hostsWithout(certificates, ordered))
        if (!unsecured.has(host)) (redirected.has(host) ? certificates : unsecured).set(host, standIn);
    return { certificates, unsecured };
  }

  #policiesOf(one: ClaimedIngress): readonly ImpliedObject[] {
    const { key, ingress, features, certificateGuards = [] } = one;
    return this.#policies.get(key, [ingress, features, ...certificateGuards], () => [
      ...certificatePolicies(one),
      ...[impliedTrafficPolicy, impliedMirror, impliedCachePolicy].flatMap(
        (imply) => imply(ingress, features) ?? [],
      ),
    ]);
  }
}

function agedOf({ key, ingress }: ClaimedIngress) {
  return { id: key, createdAt: createdAtOf(ingress) };
}
