import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { ConfigMap } from '../apis/core/config-map.js';
import type { Ingress } from '../apis/ingress/ingress.js';
import { keyOf } from '../apis/meta.js';
import { DerivedMap } from '../graph/memory/derived-map.js';
import { type Lookup, viewOf } from '../graph/memory/lookup.js';
import { isPermitted } from '../graph/references/reference-grant.js';
import { updateSortedArray } from '../../shared/util/collections/update-sorted.js';
import { changedKeys } from '../../shared/util/collections/differences.js';
import type { ClassProblems } from './adopted-classes.js';
import { type AnnotationProblem, readFlag } from './annotations/annotation-reader.js';
import type { KnownNames, ReadingContext } from './annotations/dialect.js';
import { readFeatures } from './annotations/read-features.js';
import { tlsWithoutSecret } from './default-certificate.js';
import { hostsOf } from './ingress-hosts.js';
import { isAssumed } from './migrate/classes-in-files.js';
import { nginxDefaults } from './nginx-defaults.js';
import type { ServedIngress } from './served-ingress.js';
import { claimIngress, type IngressClaim, type IngressSettings, isNginxController } from './settings.js';

export interface ClaimedIngress extends IngressClaim, ServedIngress {
  readonly key: string;
  readonly supportsNginx: boolean;
  readonly wasServedByNginx: boolean;
  /** The `namespace/name` of the Secret for its hosts that have no certificate. */
  readonly defaultCertificate?: string;
}

interface Rows {
  readonly configMaps: ConfigMap;
  readonly classProblems: AnnotationProblem;
  /** All IngressClasses as one dependency, because a change of the default class affects every Ingress. */
  readonly classes: ClusterSnapshot['IngressClass'];
  /** All ReferenceGrants as one dependency, which only Ingresses that refer to another namespace have. */
  readonly grants: ClusterSnapshot['ReferenceGrant'];
}

const ALL = '';

/**
 * Selects the Ingresses that this controller serves, and reads the annotations of each, independently of the others.
 */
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

  /** Sorted by `namespace/name`. The list is the same object until one of them changes. */
  of(
    { Ingress, IngressClass, ConfigMap, ReferenceGrant }: ClusterSnapshot,
    classProblems: ClassProblems,
  ): readonly ClaimedIngress[] {
    const byKey = this.#claims.of(Ingress, {
      configMaps: ConfigMap,
      classProblems,
      classes: new Map([[ALL, IngressClass]]),
      grants: new Map([[ALL, ReferenceGrant]]),
    });
    const changes = [...changedKeys(this.#byKey, byKey)].map((key) => [key, byKey.get(key)] as const);
    this.#byKey = byKey;
    return (this.#sorted = updateSortedArray(this.#sorted, changes, ({ key }) => key));
  }

  #claim(ingress: Ingress, lookup: Lookup<Rows>): ClaimedIngress | undefined {
    const settings = this.#settings;
    const claim = claimIngress(ingress, lookup.find('classes', ALL) ?? new Map(), settings);
    if (!claim) return undefined;
    const supportsNginx = appliesNginxAnnotations(claim, settings);
    const features = readFeatures(ingress, supportsNginx, {
      ...this.#contextOf(ingress, supportsNginx, lookup),
      classProblem: lookup.find('classProblems', claim.className),
    });
    const defaultCertificate =
      settings.defaultCertificate ??
      (features.nginxMode === 'strict' ? settings.fallbackCertificate : undefined);
    const withoutCertificate =
      defaultCertificate === undefined && features.passesTls !== true ? tlsWithoutSecret(ingress) : [];
    return {
      ...claim,
      key: keyOf(ingress),
      ingress,
      hosts: hostsOf(ingress),
      features,
      supportsNginx,
      wasServedByNginx: wasServedByNginx(claim, settings),
      ...(defaultCertificate !== undefined && { defaultCertificate }),
      ...(withoutCertificate.length > 0 && { withoutCertificate }),
    };
  }

  #contextOf(
    { metadata: { namespace } }: Ingress,
    supportsNginx: boolean,
    lookup: Lookup<Rows>,
  ): ReadingContext {
    const settings = this.#settings;
    const configMaps = viewOf(lookup, 'configMaps');
    const key = supportsNginx ? settings.nginxConfigMap : undefined;
    const nginx = key === undefined ? undefined : nginxDefaults(key, configMaps);
    const referrer = { group: 'networking.k8s.io', kind: 'Ingress', namespace };
    return {
      namespace,
      settings,
      configMaps,
      nginx,
      names: this.#names,
      mayReference: (target) =>
        readFlag(nginx?.values?.['allow-cross-namespace-resources'] ?? '') === true ||
        isPermitted(referrer, { group: '', ...target }, [...(lookup.find('grants', ALL)?.values() ?? [])]),
    };
  }
}

/**
 * Whether the annotations of ingress-nginx apply. The legacy annotation can name a class that has no
 * IngressClass. They apply to such a class if the gateway serves the classes of ingress-nginx.
 */
function appliesNginxAnnotations({ ingressClass }: IngressClaim, settings: IngressSettings): boolean {
  const controllers = ingressClass ? [ingressClass.spec.controller] : [...settings.controllers];
  return settings.nginxAnnotations || controllers.some((name) => isNginxController(name, settings));
}

/**
 * Whether ingress-nginx has served the class, and so has ignored the access annotations of other controllers. A wrong
 * guess would open an Ingress, so the controller's name must contain `nginx`. Without an IngressClass, the class name must.
 */
function wasServedByNginx(claim: IngressClaim, settings: IngressSettings): boolean {
  const { ingressClass, className } = claim;
  if (!ingressClass) return appliesNginxAnnotations(claim, settings) && className.includes('nginx');
  const { controller } = ingressClass.spec;
  const name = isAssumed(ingressClass) ? className : controller;
  return isNginxController(controller, settings) && name.includes('nginx');
}
