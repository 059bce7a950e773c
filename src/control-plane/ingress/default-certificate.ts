import { updateMap } from '../../shared/util/collections/versioned-map.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Secret } from '../apis/core/secret.js';
import type { ListenerSet, ReferenceGrant } from '../apis/gateway/index.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { GATEWAY_NAMESPACE, impliedName } from '../apis/ingress/implied-names.js';
import type { Ingress } from '../apis/ingress/index.js';
import type { SecretBytes } from '../../shared/util/secret-bytes.js';
import { impliedGrant } from './implied-objects.js';

/** The certificate for hosts without one of their own: a Secret (`namespace/name`), or the content of a file. */
export type DefaultCertificate =
  | { readonly secret: string }
  | { readonly file: string; readonly chain: string; readonly privateKey: SecretBytes };

const OF_FILE = 'default-certificate';

/** The `namespace/name` by which listeners refer to the certificate. */
export function keyOfDefault(source: DefaultCertificate | undefined): string | undefined {
  if (!source) return undefined;
  return 'secret' in source ? source.secret : `${GATEWAY_NAMESPACE}/${OF_FILE}`;
}

/** Adds a Secret for a certificate that comes from a file. An unchanged input gives the same map. */
export class SecretsWithDefault {
  readonly #secret: Secret | undefined;
  #last: { readonly secrets: ClusterSnapshot['Secret']; readonly all: ClusterSnapshot['Secret'] } | undefined;

  constructor(source: DefaultCertificate | undefined) {
    this.#secret = source && 'file' in source ? toSecret(source) : undefined;
  }

  addTo(cluster: ClusterSnapshot): ClusterSnapshot {
    const { Secret: secrets } = cluster;
    if (!this.#secret) return cluster;
    if (this.#last?.secrets !== secrets) {
      const all = updateMap(secrets, [[`${GATEWAY_NAMESPACE}/${OF_FILE}`, this.#secret]]);
      this.#last = { secrets, all };
    }
    return { ...cluster, Secret: this.#last.all };
  }
}

function toSecret({ chain, privateKey }: Extract<DefaultCertificate, { file: string }>): Secret {
  const encoded = (text: string): string => Buffer.from(text).toString('base64');
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { namespace: GATEWAY_NAMESPACE, name: OF_FILE },
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': encoded(chain), 'tls.key': encoded(privateKey.reveal()) },
  };
}

/** The entries of `spec.tls` that rely on the default certificate. */
export function tlsWithoutSecret({ spec }: Ingress): readonly string[] {
  return (spec.tls ?? []).flatMap(({ secretName }, index) =>
    secretName === undefined ? [`spec.tls[${index}]`] : [],
  );
}

/** The message for an entry of `spec.tls` without a Secret, if there is no default certificate. */
export const NO_DEFAULT =
  'names no Secret, so its hosts have no valid certificate and are served without a redirect to HTTPS: set secretName, or tls.default_certificate in the configuration file';

/**
 * Lets the listeners of a namespace use the default certificate, which is in another one.
 *
 * @example
 * // in:  a ListenerSet in shop that uses the default certificate certs/wildcard
 * // out: ReferenceGrant certs/ingress:shop:wildcard, from the ListenerSets of shop
 */
export function grantForDefault(
  { metadata, spec }: ListenerSet,
  key: string | undefined,
): ReferenceGrant | undefined {
  const { namespace, name } = parseNamespacedName(key ?? '');
  const isUsed = spec.listeners.some(({ tls }) =>
    tls?.certificateRefs?.some((ref) => ref.namespace === namespace && ref.name === name),
  );
  if (!isUsed || namespace === metadata.namespace) return undefined;
  const from = { group: GATEWAY_GROUP, kind: 'ListenerSet', namespace: metadata.namespace };
  return impliedGrant(impliedName(`${metadata.namespace}:${name}`), from, {
    kind: 'Secret',
    namespace,
    name,
  });
}
