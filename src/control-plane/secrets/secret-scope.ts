import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { selects } from '../graph/references/label-selector.js';
import { originalSecretKey } from '../ingress/copied-secrets.js';

interface SecretOptions {
  readonly secretNamespaces?: readonly string[] | undefined;
  readonly secretNamespaceSelector?: Readonly<Record<string, string>> | undefined;
}

/** Selects the namespaces whose Secrets the gateway may read. */
export type SecretScope = (namespaces: ClusterSnapshot['Namespace']) => ReadonlySet<string>;

/** Undefined if the Secrets of all watched namespaces are read. */
export function secretScope(
  { secretNamespaces: listed, secretNamespaceSelector: matchLabels }: SecretOptions,
  ownNamespace: string,
): SecretScope | undefined {
  if (!listed && !matchLabels) return undefined;
  return (namespaces) => {
    const labeled = matchLabels
      ? [...namespaces.values()].filter(({ metadata }) => selects({ matchLabels }, metadata.labels ?? {}))
      : [];
    return new Set([ownNamespace, ...(listed ?? []), ...labeled.map(({ metadata }) => metadata.name)]);
  };
}

/** Whether a Secret (`namespace/name`) is in one of these namespaces. Without a set, every Secret is read. */
export function isSecretIn(namespaces: ReadonlySet<string> | undefined, key: string): boolean {
  return namespaces?.has(namespaceOfSecret(key)) ?? true;
}

/** The namespaces that one translator has checked. Its caches are outdated once one of them enters or leaves the scope. */
export class CheckedSecretScope {
  readonly #results = new Map<string, boolean>();
  readonly #current: () => ReadonlySet<string> | undefined;

  constructor(current: () => ReadonlySet<string> | undefined) {
    this.#current = current;
  }

  readonly isSecretRead = (key: string): boolean => {
    const namespaces = this.#current();
    const isRead = isSecretIn(namespaces, key);
    if (namespaces) this.#results.set(namespaceOfSecret(key), isRead);
    return isRead;
  };

  isOutdated(): boolean {
    const namespaces = this.#current();
    return [...this.#results].some(([namespace, wasRead]) => namespaces?.has(namespace) !== wasRead);
  }
}

function namespaceOfSecret(key: string): string {
  return parseNamespacedName(originalSecretKey(key)).namespace;
}
