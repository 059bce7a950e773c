import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { ConfigMap } from '../apis/core/index.js';
import type { Ingress } from '../apis/ingress/index.js';
import { keyOf } from '../apis/meta.js';
import { DerivedMap } from '../graph/memory/derived-map.js';
import { type Lookup, viewOf } from '../graph/memory/lookup.js';
import { amendSortedArray } from '../util/collections/amend-sorted.js';
import { changedKeys } from '../util/collections/differences.js';
import { configMapsFor, type KnownNames, readTraits } from './annotations/read-traits.js';
import { claimIngress, type IngressClaim } from './claim-ingress.js';
import { tlsWithoutSecret } from './default-certificate.js';
import { hostsOf } from './ingress-hosts.js';
import { nginxDefaults } from './nginx-defaults.js';
import type { ServedIngress } from './served-ingress.js';
import { type IngressSettings, NGINX_CONTROLLER } from './settings.js';

export interface ClaimedIngress extends IngressClaim, ServedIngress {
  readonly key: string;
  readonly supportsNginx: boolean;
}

interface Rows {
  readonly configMaps: ConfigMap;
  /** One row: which of them is the default concerns everybody. */
  readonly classes: ClusterSnapshot['IngressClass'];
}

const ALL = '';

/** The Ingresses that are ours, each read by itself. */
export class ClaimedIngresses {
  readonly #settings: IngressSettings;
  readonly #names: KnownNames | undefined;
  readonly #claims = new DerivedMap<Rows, Ingress, ClaimedIngress | undefined>((ingress, lookup) =>
    this.#claim(ingress, lookup),
  );
  #byKey: ReadonlyMap<string, ClaimedIngress | undefined> = new Map();
  #sorted: readonly ClaimedIngress[] = [];

  constructor(settings: IngressSettings, names: KnownNames | undefined) {
    this.#settings = settings;
    this.#names = names;
  }

  /** Sorted by `namespace/name`; the same list while none of them is read otherwise. */
  of({ Ingress, IngressClass, ConfigMap }: ClusterSnapshot): readonly ClaimedIngress[] {
    const byKey = this.#claims.of(Ingress, {
      configMaps: ConfigMap,
      classes: new Map([[ALL, IngressClass]]),
    });
    const changes = [...changedKeys(this.#byKey, byKey)].map((key) => [key, byKey.get(key)] as const);
    this.#byKey = byKey;
    return (this.#sorted = amendSortedArray(this.#sorted, changes, ({ key }) => key));
  }

  #claim(ingress: Ingress, lookup: Lookup<Rows>): ClaimedIngress | undefined {
    const settings = this.#settings;
    const claim = claimIngress(ingress, lookup.find('classes', ALL) ?? new Map(), settings);
    if (!claim) return undefined;
    const supportsNginx = settings.nginxAnnotations || isOfNginx(claim, settings);
    const traits = this.#traitsOf(ingress, supportsNginx, lookup);
    const withoutCertificate =
      settings.defaultCertificate === undefined && traits.passesTls !== true ? tlsWithoutSecret(ingress) : [];
    return {
      ...claim,
      key: keyOf(ingress),
      ingress,
      hosts: hostsOf(ingress),
      traits,
      supportsNginx,
      ...(withoutCertificate.length > 0 && { withoutCertificate }),
    };
  }

  #traitsOf(ingress: Ingress, supportsNginx: boolean, lookup: Lookup<Rows>): ServedIngress['traits'] {
    const { nginxConfigMap } = this.#settings;
    const all = viewOf(lookup, 'configMaps');
    const configMaps = supportsNginx ? configMapsFor(ingress, all) : [];
    const nginx =
      supportsNginx && nginxConfigMap !== undefined ? nginxDefaults(nginxConfigMap, all) : undefined;
    return readTraits(ingress, { supportsNginx, configMaps, names: this.#names, nginx });
  }
}

/** A class that is no object, as old manifests name it, is of ingress-nginx where its classes are served. */
function isOfNginx({ ingressClass }: IngressClaim, { controllers }: IngressSettings): boolean {
  return ingressClass ? ingressClass.spec.controller === NGINX_CONTROLLER : controllers.has(NGINX_CONTROLLER);
}
