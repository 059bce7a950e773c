import { collect } from '../../shared/util/collections/collections.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import { perObject } from '../../shared/util/lazy.js';
import type { PassOutcome } from '../aggregation/control-pass.js';
import type { Ingress } from '../apis/ingress/ingress.js';
import { sameItems } from '../graph/memory/memo.js';
import type { StatusPlan } from '../planning/status-plan.js';
import { statusesOf } from '../status/statuses-of-kind.js';
import { NAMING_KINDS, referencedSecrets } from './referenced-secrets.js';

/** The Secrets (`namespace/name`) that anything of ours names. Most changes, of routes and endpoints, cannot name one. */
export class NamedSecrets {
  #inputs: readonly unknown[] = [];
  #statuses: StatusPlan = [];
  #keys: ReadonlySet<string> = new Set();

  /** The same set while the same are named. `configured` are those of the configuration file. */
  of(
    outcome: Pick<PassOutcome, 'cluster' | 'statuses'>,
    controllerName: string,
    configured: readonly string[],
  ): ReadonlySet<string> {
    const { cluster, statuses } = outcome;
    const inputs = [
      ...NAMING_KINDS.map((kind) => cluster[kind]),
      cluster.Ingress,
      controllerName,
      ...configured,
    ];
    const { removed, added } = listDifference(this.#statuses, statuses);
    const servesOthers = [...removed, ...added].some(({ object }) => object.kind === 'Ingress');
    if (servesOthers || !sameItems(this.#inputs, inputs)) {
      const keys = new Set([
        ...referencedSecrets(cluster, controllerName),
        ...configured,
        ...ingressSecrets(outcome),
      ]);
      if (!sameItems([...this.#keys], [...keys])) this.#keys = keys;
    }
    this.#inputs = inputs;
    this.#statuses = statuses;
    return this.#keys;
  }
}

/** Annotations whose value is the name of a Secret. */
const OF_SECRETS = ['auth-secret', 'auth-tls-secret', 'proxy-ssl-secret'].map(
  (name) => `nginx.ingress.kubernetes.io/${name}`,
);

/** Secrets (`namespace/name`) that Ingresses that are served name, with certificates or users: they may be of any type. */
export function ingressSecrets({
  cluster,
  statuses,
}: Pick<PassOutcome, 'cluster' | 'statuses'>): readonly string[] {
  return collect(statusesOf(statuses, ['Ingress']), ([{ object }]) => {
    const ingress = cluster.Ingress.get(`${object.namespace}/${object.name}`);
    return ingress ? secretsOfIngress(ingress) : [];
  });
}

const secretsOfIngress = perObject(
  ({ metadata: { namespace, annotations }, spec }: Ingress): readonly string[] => {
    const named = (spec.tls ?? []).map(({ secretName }) => secretName);
    const annotated = OF_SECRETS.map((annotation) => annotations?.[annotation]?.trim());
    // Whether the Ingress may use a Secret of another namespace is decided when its annotations are read.
    return [...named, ...annotated].flatMap((secret = '') =>
      /^([a-z0-9-]+\/)?[a-z0-9][a-z0-9.-]*$/.test(secret)
        ? [secret.includes('/') ? secret : `${namespace}/${secret}`]
        : [],
    );
  },
);
