import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Gateway } from '../../apis/gateway/index.js';
import { isImplied, shownName } from '../../apis/ingress/implied-names.js';
import type { Ingress } from '../../apis/ingress/index.js';
import { decodeBase64 } from '../../graph/references/certificate-secret.js';
import type { ServedIngress } from '../served-ingress.js';
import type { Finding } from './finding.js';

const ANNOTATION = 'nginx.ingress.kubernetes.io/auth-tls-secret';

/** The key of the Secret with the client CAs of an Ingress. */
export function authorityKeyOf({ metadata: { namespace, annotations } }: Ingress): string | undefined {
  const [name = '', from = namespace] = (annotations?.[ANNOTATION] ?? '').trim().split('/').reverse();
  return name === '' ? undefined : `${from}/${name}`;
}

/**
 * Finds missing Secrets with client CAs. If none of its CA references resolves, a Gateway may serve no HTTPS on that
 * port, even for hosts that need no client certificate.
 */
export class MissingAuthorities {
  readonly #secrets: ClusterSnapshot['Secret'];
  readonly #areKnown: boolean;

  /** @param areKnown whether `secrets` is complete */
  constructor(secrets: ClusterSnapshot['Secret'], areKnown: boolean) {
    this.#secrets = secrets;
    this.#areKnown = areKnown;
  }

  /** The Gateway without the references that are known not to resolve. */
  without(gateway: Gateway): Gateway {
    const validation = gateway.spec.tls?.frontend?.default.validation;
    if (!validation || !this.#areKnown) return gateway;
    const caCertificateRefs = validation.caCertificateRefs.filter(({ namespace = '', name }) =>
      this.#has(isImplied({ namespace, name }) ? shownName(name).replace(':', '/') : `${namespace}/${name}`),
    );
    const { tls, ...spec } = gateway.spec;
    if (caCertificateRefs.length === 0) return { ...gateway, spec };
    const frontend = { ...tls?.frontend, default: { validation: { ...validation, caCertificateRefs } } };
    return { ...gateway, spec: { ...spec, tls: { ...tls, frontend } } };
  }

  assess({ ingress, certificateGuards = [] }: ServedIngress): readonly Finding[] {
    const keys = certificateGuards.flatMap(({ caFrom }) =>
      caFrom && !isImplied({ namespace: '', name: caFrom.name })
        ? [`${ingress.metadata.namespace}/${caFrom.name}`]
        : [],
    );
    return [...new Set(keys)].flatMap((key): readonly Finding[] => {
      if (this.#has(key)) return [];
      const advice = this.#areKnown
        ? ', which does not exist, so every request is refused: create it and migrate again'
        : ': create it before you apply the Gateway, or the Gateway may serve no HTTPS at all';
      const message = `needs Secret ${key} with a ca.crt${advice}`;
      return [{ what: ANNOTATION, message, effect: this.#areKnown ? 'closed' : 'none' }];
    });
  }

  #has(key: string): boolean {
    const text = decodeBase64(this.#secrets.get(key)?.data?.['ca.crt']);
    return text?.includes('-----BEGIN CERTIFICATE-----') === true;
  }
}
