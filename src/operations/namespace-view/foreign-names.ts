import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { INGRESS_MARK } from '../../shared/formats/object-keys.js';
import { isRecord } from '../../shared/util/is-record.js';
import { perObject } from '../../shared/util/lazy.js';
import type { Served } from '../diagnostics/diagnostics.js';

const HIDDEN_NAME = '(another namespace)';
const HIDDEN_TEXT = 'The details concern another namespace, so only an operator can see them.';

/** `shop/cart`, `Service/shop/cart/80`, but not the path `/shop/cart`. */
const KEY = /(?<![\w./:-])[\w.:-]+(?:\/[\w.:-]*\w)+/g;
/** `namespace shop`, `cart.shop.svc` */
const NAMESPACE = /(?<=\bnamespace )[a-z\d-]+|(?<![\w-])[\w-]+\.([a-z\d-]+)\.svc\b/g;
const ADDRESS = /\b\d{1,3}(?:\.\d{1,3}){3}\b|(?<![\w:])(?:[\da-f]{0,4}:){2,7}[\da-f]{1,4}\b/g;
const TIME = /^\d+:\d+:\d+$/;

const namespacesOf = perObject(
  (cluster: ClusterSnapshot): ReadonlySet<string | undefined> =>
    new Set(
      KINDS.flatMap(({ kind, namespaced }) =>
        namespaced ? Array.from(cluster[kind].keys(), (key) => key.slice(0, key.indexOf('/'))) : [],
      ),
    ),
);

/**
 * Messages are free text, and the one about a route can name the policy of a shared Gateway or the winner of a conflict. This
 * finds the names and addresses in them that the namespace has not written into its own objects.
 */
export class ForeignNames {
  readonly #namespace: string;
  readonly #namespaces: ReadonlySet<string | undefined>;
  /** The namespaces, `namespace/name` keys and addresses that the namespace's objects contain. */
  readonly #known = new Set<string>();

  constructor(namespace: string, all: ClusterSnapshot, own: Served) {
    this.#namespace = namespace;
    this.#namespaces = namespacesOf(all);
    for (const { kind, namespaced } of KINDS)
      if (namespaced && kind !== 'Secret' && kind !== 'ConfigMap')
        for (const object of own.cluster[kind].values()) this.#learn(object);
    for (const { key, endpoints } of own.configuration.upstreams)
      if (key.split('/')[1] === namespace) this.#learn(endpoints);
  }

  /** Replaces each foreign name. For messages whose other words are about the namespace itself. */
  mask(text: string): string {
    return text
      .replaceAll(KEY, (key) => (pairsOf(key).some((pair) => this.#isForeign(...pair)) ? HIDDEN_NAME : key))
      .replaceAll(NAMESPACE, (match: string, ofService: string | undefined) =>
        this.#isForeign(ofService ?? match) ? HIDDEN_NAME : match,
      );
  }

  /** Replaces the whole text if it has a foreign name or address. For messages that may quote a foreign object. */
  guard(text: string, ownAddresses: readonly (string | undefined)[] = []): string {
    const isKnown = (address: string): boolean =>
      ownAddresses.includes(address) || this.#known.has(address) || TIME.test(address);
    return !this.hasName(text) && (text.match(ADDRESS) ?? []).every(isKnown) ? text : HIDDEN_TEXT;
  }

  hasName(text: string): boolean {
    return this.mask(text) !== text;
  }

  #isForeign(namespace: string, name?: string): boolean {
    if (namespace === this.#namespace || !this.#namespaces.has(namespace)) return false;
    return !this.#known.has(name === undefined ? namespace : `${namespace}/${name}`);
  }

  #learn(value: unknown): void {
    if (typeof value === 'string') {
      for (const pair of (value.match(KEY) ?? []).flatMap(pairsOf)) this.#learnKey(...pair);
      for (const [match, ofService = match] of value.matchAll(NAMESPACE)) this.#known.add(ofService);
      for (const address of value.match(ADDRESS) ?? []) this.#known.add(address);
    } else if (Array.isArray(value)) for (const item of value) this.#learn(item);
    else if (isRecord(value)) {
      const { namespace, name } = value;
      if (typeof namespace === 'string') this.#learnKey(namespace, typeof name === 'string' ? name : '');
      this.#learn(Object.values(value));
    }
  }

  #learnKey(namespace: string, name: string): void {
    this.#known.add(namespace).add(`${namespace}/${name}`);
  }
}

/** Each two segments of a key that could be a namespace and a name. */
function pairsOf(key: string): readonly (readonly [namespace: string, name: string])[] {
  const segments = key.split('/');
  return segments.slice(1).map((segment, index) => {
    const [name = ''] = segment.replace(INGRESS_MARK, '').split(':');
    return [segments[index] ?? '', name];
  });
}
