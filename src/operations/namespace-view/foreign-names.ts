import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { partsOf } from '../../control-plane/planning/planned-problems.js';
import { INGRESS_MARK } from '../../shared/formats/object-keys.js';
import { isRecord } from '../../shared/util/is-record.js';
import { lazy, perObject } from '../../shared/util/lazy.js';
import type { Served } from '../diagnostics/diagnostics.js';

const HIDDEN_NAME = '(another namespace)';
const HIDDEN_TEXT = 'The details concern another namespace, and are not shown.';

/** `shop/cart`, `Service/shop/cart/80`, but not the path `/shop/cart`. */
const KEY = /(?<![\w./:-])[\w.:-]+(?:\/[\w.:-]*\w)+/g;
/** `namespace shop`, `cart.shop.svc` */
const NAMESPACE = /(?<=\bnamespace )[a-z\d-]+|(?<![\w-])[\w-]+\.([a-z\d-]+)\.svc\b/g;
const ADDRESS = /\b\d{1,3}(?:\.\d{1,3}){3}\b|(?<![\w:])(?:[\da-f]{0,4}:){2,7}[\da-f]{1,4}\b/g;
const TIME = /^\d+:\d+:\d+$/;

const namespacesOf = perObject(
  (cluster: ClusterSnapshot): ReadonlySet<string | undefined> =>
    new Set([
      // A namespace that cannot be read has no objects.
      ...(cluster.gaps ?? []).map(({ namespace }) => namespace),
      ...KINDS.flatMap(({ kind, namespaced }) =>
        namespaced ? Array.from(cluster[kind].keys(), (key) => key.slice(0, key.indexOf('/'))) : [],
      ),
    ]),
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
  /** The texts with foreign names that the namespace can read in its own conditions and Events. */
  readonly #published: () => readonly string[];

  constructor(namespace: string, all: ClusterSnapshot, own: Served) {
    this.#namespace = namespace;
    this.#namespaces = namespacesOf(all);
    this.#published = lazy(() => [...new Set(publishedTexts(own))].filter((text) => this.hasName(text)));
    for (const { kind, namespaced } of KINDS)
      if (namespaced && kind !== 'Secret' && kind !== 'ConfigMap')
        for (const object of own.cluster[kind].values()) this.#learn(object);
    for (const { key, endpoints } of own.configuration.upstreams)
      if (key.split('/')[1] === namespace) this.#learn(endpoints);
  }

  /** Replaces each foreign name. For labels, and for sentences whose other words are fixed. */
  mask(text: string): string {
    return text
      .replaceAll(KEY, (key) => (this.#isForeign(...this.#parse(key)) ? HIDDEN_NAME : key))
      .replaceAll(NAMESPACE, (match: string, ofService: string | undefined) =>
        this.#isForeign(ofService ?? match) ? HIDDEN_NAME : match,
      );
  }

  /** Like {@link mask}, but leaves these parts of the text as they are. */
  maskExcept(text: string, parts: readonly string[]): string {
    const [longest, ...others] = parts.toSorted((a, b) => b.length - a.length);
    if (longest === undefined) return this.mask(text);
    return text
      .split(longest)
      .map((rest) => this.maskExcept(rest, others))
      .join(longest);
  }

  /**
   * Replaces the whole message if it has a foreign name, because it may go on to describe that object. The text of one of
   * the namespace's conditions or Events stays, also after a prefix such as `Listener https: `.
   */
  withhold(text: string): string {
    const coversForeignNames = (suffix: string): boolean =>
      text.endsWith(suffix) && !this.hasName(text.slice(0, -suffix.length));
    return !this.hasName(text) || this.#published().some(coversForeignNames) ? text : HIDDEN_TEXT;
  }

  /** Like {@link withhold}, also for a foreign address. For the errors of requests. */
  guard(text: string, ownAddresses: readonly (string | undefined)[] = []): string {
    const isKnown = (address: string): boolean =>
      ownAddresses.includes(address) || this.#known.has(address) || TIME.test(address);
    return !this.hasName(text) && (text.match(ADDRESS) ?? []).every(isKnown) ? text : HIDDEN_TEXT;
  }

  hasName(text: string): boolean {
    return this.mask(text) !== text;
  }

  /** A key begins with its namespace, or with a kind before that. */
  #parse(key: string): readonly [namespace: string, name: string] {
    const segments = key.split('/');
    const hasKind = segments.length > 2 && !this.#namespaces.has(segments[0]);
    const [namespace = '', rest = ''] = segments.slice(hasKind ? 1 : 0);
    const [name = ''] = rest.replace(INGRESS_MARK, '').split(':');
    return [namespace, name];
  }

  #isForeign(namespace: string, name?: string): boolean {
    if (namespace === this.#namespace || !this.#namespaces.has(namespace)) return false;
    return !this.#known.has(name === undefined ? namespace : `${namespace}/${name}`);
  }

  #learn(value: unknown): void {
    if (typeof value === 'string') this.#learnText(value);
    else if (Array.isArray(value)) for (const item of value) this.#learn(item);
    else if (isRecord(value)) {
      const { namespace, name } = value;
      if (typeof namespace === 'string') this.#learnKey(namespace, typeof name === 'string' ? name : '');
      this.#learn(Object.values(value));
    }
  }

  #learnText(text: string): void {
    for (const key of text.match(KEY) ?? []) this.#learnKey(...this.#parse(key));
    for (const [match, ofService = match] of text.matchAll(NAMESPACE)) this.#known.add(ofService);
    for (const address of text.match(ADDRESS) ?? []) this.#known.add(address);
  }

  #learnKey(namespace: string, name: string): void {
    this.#known.add(namespace).add(`${namespace}/${name}`);
  }
}

/** The messages that the API server gets, and the problems of which they consist. */
function publishedTexts({ statuses, events }: Served): readonly string[] {
  // The status of an Ingress has no conditions.
  const conditions = statuses
    .filter(({ object }) => object.kind !== 'Ingress')
    .flatMap(({ status }) => partsOf(status).flatMap((part) => part.conditions));
  return [...conditions, ...events].flatMap(({ message, problems = [] }) => [
    message,
    ...problems
      .flatMap(({ location, cause }) => [location + cause, cause])
      .filter((text) => message.includes(text)),
  ]);
}
