/** The limit on the compiled size of all regular expressions of one namespace, which every worker keeps in memory. */
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import type { GraphContext } from '../context.js';
import { reuseMap } from '../memory/reuse-map.js';
import { patternsOfPolicy, patternsOfRoute } from '../nodes/patterns-of.js';
import { compareAge, createdAtOf } from './precedence.js';
import type { Aged } from './aged.js';

export const DEFAULT_NAMESPACE_PATTERN_SIZE = 200_000;

type Kind = 'HTTPRoute' | 'GRPCRoute' | 'TricksterTrafficPolicy';

/** `id` is the key of {@link patternKeyOf}. */
interface Usage extends Aged {
  readonly size: number;
}

/** The key in the table `patternOverflows`. */
export function patternKeyOf(kind: Kind, { metadata }: KubernetesObject): string {
  return `${kind}/${metadata.namespace ?? ''}/${metadata.name}`;
}

/** Finds the objects whose patterns exceed the limit of their namespace. Older objects come first. */
export class NamespacePatterns {
  readonly #context: GraphContext;
  readonly #usages = new Map<string, Map<string, Usage>>();
  readonly #overflowsByNamespace = new Map<string, readonly (readonly [string, string])[]>();
  #overflows: ReadonlyMap<string, string> = new Map();
  #last: Pick<ClusterSnapshot, Kind> | undefined;

  constructor(context: GraphContext) {
    this.#context = context;
  }

  /** The message for each such object. Only objects that changed are examined. */
  overflows({ HTTPRoute, GRPCRoute, TricksterTrafficPolicy }: ClusterSnapshot): ReadonlyMap<string, string> {
    const last = this.#last;
    const touched = new Set([
      ...this.#follow('HTTPRoute', last?.HTTPRoute, HTTPRoute, patternsOfRoute),
      ...this.#follow('GRPCRoute', last?.GRPCRoute, GRPCRoute, patternsOfRoute),
      ...this.#follow(
        'TricksterTrafficPolicy',
        last?.TricksterTrafficPolicy,
        TricksterTrafficPolicy,
        (policy) => patternsOfPolicy(policy, this.#context.libraries),
      ),
    ]);
    this.#last = { HTTPRoute, GRPCRoute, TricksterTrafficPolicy };
    for (const namespace of touched) this.#recount(namespace);
    if (touched.size > 0)
      this.#overflows = reuseMap(this.#overflows, new Map([...this.#overflowsByNamespace.values()].flat()));
    return this.#overflows;
  }

  /** Yields the namespaces whose usage may have changed. */
  *#follow<T extends KubernetesObject>(
    kind: Kind,
    before: ReadonlyMap<string, T> | undefined,
    after: ReadonlyMap<string, T>,
    patternsOf: (object: T) => readonly string[],
  ): Generator<string> {
    for (const key of before ? changedKeys(before, after) : after.keys()) {
      const current = after.get(key);
      const object = current ?? before?.get(key);
      if (!object) continue;
      const { namespace = '' } = object.metadata;
      const size = current ? this.#sizeOf(patternsOf(current)) : 0;
      if (this.#record(namespace, { id: patternKeyOf(kind, object), createdAt: createdAtOf(object), size }))
        yield namespace;
    }
  }

  #sizeOf(patterns: readonly string[]): number {
    return patterns.reduce((sum, pattern) => sum + this.#context.libraries.regexSize(pattern), 0);
  }

  /** Returns false if the object has no patterns and had none. */
  #record(namespace: string, usage: Usage): boolean {
    const usages = this.#usages.get(namespace);
    if (usage.size === 0) return usages?.delete(usage.id) ?? false;
    this.#usages.set(namespace, (usages ?? new Map<string, Usage>()).set(usage.id, usage));
    return true;
  }

  #recount(namespace: string): void {
    const usages = [...(this.#usages.get(namespace)?.values() ?? [])];
    const { maxNamespacePatternSize: limit = DEFAULT_NAMESPACE_PATTERN_SIZE } = this.#context.settings;
    if (usages.length === 0) this.#usages.delete(namespace);
    this.#overflowsByNamespace.delete(namespace);
    if (usages.reduce((sum, { size }) => sum + size, 0) <= limit) return;
    let free = limit;
    const overflows: (readonly [string, string])[] = [];
    for (const { id, size } of usages.sort(compareAge)) {
      if (size <= free) free -= size;
      else overflows.push([id, describeOverflow(size, namespace, limit)]);
    }
    this.#overflowsByNamespace.set(namespace, overflows);
  }
}

function describeOverflow(size: number, namespace: string, limit: number): string {
  return `the regular expressions of this object compile to ${size} instructions; with those of older objects, namespace ${namespace} would exceed its limit of ${limit}`;
}
