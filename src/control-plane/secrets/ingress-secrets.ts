import type { PassOutcome } from '../aggregation/control-pass.js';
import { statusesOf } from '../status/statuses-of-kind.js';

/** Annotations whose value is the name of a Secret. */
const OF_SECRETS = ['auth-secret', 'auth-tls-secret', 'proxy-ssl-secret'].map(
  (name) => `nginx.ingress.kubernetes.io/${name}`,
);

/** Secrets (`namespace/name`) that Ingresses that are served name, with certificates or users: they may be of any type. */
export function ingressSecrets({
  cluster,
  statuses,
}: Pick<PassOutcome, 'cluster' | 'statuses'>): readonly string[] {
  return [...statusesOf(statuses, ['Ingress'])].flatMap(([{ object }]) => {
    const { namespace, name } = object;
    const ingress = cluster.Ingress.get(`${namespace}/${name}`);
    const named = (ingress?.spec.tls ?? []).map(({ secretName }) => secretName);
    const annotated = OF_SECRETS.map((annotation) => ingress?.metadata.annotations?.[annotation]?.trim());
    // Whether the Ingress may use a Secret of another namespace is decided when its annotations are read.
    return [...named, ...annotated].flatMap((secret = '') =>
      /^([a-z0-9-]+\/)?[a-z0-9][a-z0-9.-]*$/.test(secret)
        ? [secret.includes('/') ? secret : `${namespace}/${secret}`]
        : [],
    );
  });
}
