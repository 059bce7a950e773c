import type { Service } from '../apis/core/index.js';
import type { HttpRoute, ListenerSet } from '../apis/gateway/index.js';
import { compareAge, createdAtOf } from '../graph/conflicts/precedence.js';
import { type Lookup, type Recorded, renew, viewOf, type Views } from '../graph/memory/lookup.js';
import { Memo } from '../graph/memory/memo.js';
import type { ClaimedIngress } from './claimed-ingresses.js';
import { certificatePolicies } from './implied-client-certificates.js';
import {
  certificatesOf,
  hostsWithout,
  impliedListenerSet,
  tlsOptionsOf,
  withoutSharedWildcards,
} from './implied-listeners.js';
import type { ImpliedObject } from './implied-objects.js';
import { impliedCachePolicy, impliedMirror, impliedTrafficPolicy } from './implied-policies.js';
import { wildcardKindsOf } from './ingress-hosts.js';
import { type HostUse, routesOf, sharedWildcardKey } from './ingress-routes.js';
import type { IngressSettings } from './settings.js';

/** The inputs besides the Ingresses themselves. */
interface Environment {
  readonly services: Service;
  readonly hosts: HostUse;
}

export interface ExpandedNamespace {
  readonly policies: readonly ImpliedObject[];
  readonly routes: readonly HttpRoute[];
  readonly listenerSet?: ListenerSet;
}

/** The objects for the Ingresses of one class in one namespace, which share their certificates. */
export class NamespaceExpander {
  readonly #settings: IngressSettings;
  readonly #routes = new Memo<readonly HttpRoute[]>();
  readonly #policies = new Memo<readonly ImpliedObject[]>();
  #last: Recorded<Environment, ExpandedNamespace> | undefined;

  constructor(settings: IngressSettings) {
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
    const { defaultCertificate } = oldest;
    const hosts = oldest.supportsNginx ? ordered.flatMap((member) => member.hosts) : undefined;
    const listed = certificatesOf(
      ordered.filter(({ features }) => !features.passesTls),
      defaultCertificate,
    );
    const certificates = hosts
      ? withoutSharedWildcards(
          listed,
          hosts,
          (wildcard) => lookup.find('hosts', sharedWildcardKey(wildcard)) !== undefined,
        )
      : listed;
    // ingress-nginx serves every host over TLS as well.
    const unsecured =
      defaultCertificate !== undefined && oldest.supportsNginx
        ? hostsWithout(certificates, ordered)
        : new Set<string>();
    const around = {
      isBehindProxy,
      isStrict: nginxStrict === true && oldest.supportsNginx,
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
    const usual = [...unsecured].map((host) => [host, [defaultCertificate ?? '']] as const);
    const parts = {
      namespace: oldest.ingress.metadata.namespace,
      className: oldest.className,
      certificates: new Map([...certificates, ...usual]),
      options: tlsOptionsOf(ordered),
      httpsPort,
    };
    // A wildcard that only a certificate names is a listener too.
    const wildcardKinds = hosts
      ? { ...wildcardKindsOf([...certificates.keys()].map((host) => ({ host }))), ...wildcardKindsOf(hosts) }
      : {};
    const listenerSet = {
      ...impliedListenerSet(parts, oldest.ingress),
      ...(Object.keys(wildcardKinds).length > 0 && { wildcardKinds }),
    };
    return { policies, routes, listenerSet };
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
