import { GATEWAY_NAMESPACE, isImplied } from '../../apis/ingress/implied-names.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { isRecord } from '../../../shared/util/is-record.js';

/** The destination of the shared objects, such as the Gateway, which belong to no application. */
export interface Destination {
  readonly gatewayClass: string;
  readonly gatewayNamespace: string;
}

/** Gives implied objects valid names. */
export class PlainNames {
  readonly #destination: Destination;
  /** `kind/namespace/name`. */
  readonly #taken: Set<string>;

  constructor(destination: Destination, taken: Iterable<string>) {
    this.#destination = destination;
    this.#taken = new Set(taken);
  }

  /** Returns a name that no object of the kind has yet. */
  give({ kind, metadata }: KubernetesObject): string {
    const wanted = plain(metadata.name);
    const location = `${kind}/${this.namespaceOf(metadata)}`;
    let name = wanted;
    for (let number = 2; this.#taken.has(`${location}/${name}`); number++) name = `${wanted}-${number}`;
    this.#taken.add(`${location}/${name}`);
    return name;
  }

  namespaceOf({ namespace = '' }: KubernetesObject['metadata']): string {
    return namespace === GATEWAY_NAMESPACE ? this.#destination.gatewayNamespace : namespace;
  }

  /** Rewrites the references to implied objects in a value. */
  rename(value: unknown): unknown {
    // The names of copied Secrets also occur in TLS options.
    if (typeof value === 'string') return /^ingress:[\w.:-]+$/.test(value) ? plain(value) : value;
    if (Array.isArray(value)) return value.map((item: unknown) => this.rename(item));
    if (!isRecord(value)) return value;
    const renamed: Record<string, unknown> = {};
    for (const [key, item] of Object.entries(value)) renamed[key] = this.rename(item);
    const { namespace, sectionName, gatewayClassName } = value;
    if (typeof sectionName === 'string') renamed['sectionName'] = plainListener(sectionName);
    if (gatewayClassName !== undefined) renamed['gatewayClassName'] = this.#destination.gatewayClass;

    if (namespace === GATEWAY_NAMESPACE) renamed['namespace'] = this.#destination.gatewayNamespace;
    return renamed;
  }
}

/** A listener is named after its host, but a name cannot contain `*`. */
export function plainListener(name: string): string {
  return name.replace(/^\*/, 'any');
}

/** `ingress:shop:1:redirect` is `shop-1-redirect`. */
export function plain(name: string): string {
  return isImplied({ namespace: '', name }) ? name.split(':').slice(1).join('-') : name;
}
