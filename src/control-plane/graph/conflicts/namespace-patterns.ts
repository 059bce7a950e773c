/** The limit on the compiled size of all regular expressions of one namespace, which every worker keeps in memory. */
import { perObject } from '../../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import type { GraphContext } from '../context.js';
import { reuseMap } from '../memory/reuse-map.js';
import { type Patterns, patternsOfPolicy, patternsOfRoute } from '../nodes/patterns-of.js';
import { compareAge, createdAtOf } from './precedence.js';
import type { Aged } from './aged.js';

export const DEFAULT_NAMESPACE_PATTERN_SIZE = 200_000;

type Kind = 'HTTPRoute' | 'GRPCRoute' | 'TricksterTrafficPolicy';

/** `id` is the key of {@link patternKeyOf}. */
interface Usage extends Aged {
  readonly size: number;
  /** Patterns that several objects share, such as those of one snippet. Each set counts only for the oldest object that has it. */
  readonly shared: readonly { readonly size: number }[];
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
  readonly #sharedSizeOf = perObject((patterns: readonly string[]) => ({ size: this.#sizeOf(patterns) }));
  #overflows: ReadonlyMap<string, string> = new Map();
  #last: Pick<ClusterSnapshot, Kind> | undefined;

  constructor(context: GraphContext) {
    this.#context = context;
  }

  /** The error message for each object over the limit, by {@link patternKeyOf}. Only objects that changed are checked. */
  overflows({ HTTPRoute, GRPCRoute, TricksterTrafficPolicy }: ClusterSnapshot): ReadonlyMap<string, string> {
    const last = this.#last;
    const touched = new Set([
      ...this.#follow('HTTPRoute', last?.HTTPRoute, HTTPRoute, (route) => ({ own: patternsOfRoute(route) })),
      ...this.#follow('GRPCRoute', last?.GRPCRoute, GRPCRoute, (route) => ({ own: patternsOfRoute(route) })),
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
    patternsOf: (object: T) => Patterns,
  ): Generator<string> {
    for (const key of before ? changedKeys(before, after) : after.keys()) {
      const current = after.get(key);
      const object = current ?? before?.get(key);
      if (!object) continue;
      const { namespace = '' } = object.metadata;
      const { own, shared = [] }: Patterns = current ? patternsOf(current) : { own: [] };
      const usage = {
        id: patternKeyOf(kind, object),
        createdAt: createdAtOf(object),
        size: this.#sizeOf(own),
        shared: shared.filter(({ length }) => length > 0).map((patterns) => this.#sharedSizeOf(patterns)),
      };
      if (this.#record(namespace, usage)) yield namespace;
    }
  }

  #sizeOf(patterns: readonly string[]): number {
    return patterns.reduce((sum, pattern) => sum + this.#context.libraries.regexSize(pattern), 0);
  }

  /** Returns false if the object has no patterns and had none. */
  #record(namespace: string, usage: Usage): boolean {
    const usages = this.#usages.get(namespace);
    if (usage.size + usage.shared.length === 0) return usages?.delete(usage.id) ?? false;
    this.#usages.set(namespace, (usages ?? new Map<string, Usage>()).set(usage.id, usage));
    return true;
  }

  #recount(namespace: string): void {
    const usages = [...(this.#usages.get(namespace)?.values() ?? [])];
    const { maxNamespacePatternSize: limit = DEFAULT_NAMESPACE_PATTERN_SIZE } = this.#context.settings;
    if (usages.length === 0) this.#usages.delete(namespace);
    this.#overflowsByNamespace.delete(namespace);
    if (totalOf([...usages, ...new Set(usages.flatMap(({ shared }) => shared))]) <= limit) return;
    const counted = new Set<object>();
    let free = limit;
    const overflows: (readonly [string, string])[] = [];
    for (const usage of usages.sort(compareAge)) {
      const size = totalOf([usage, ...usage.shared.filter((one) => !counted.has(one))]);
      if (size > free) overflows.push([usage.id, describeOverflow(size, namespace, limit)]);
      else {
        free -= size;
        for (const one of usage.shared) counted.add(one);
      }
    }
    this.#overflowsByNamespace.set(namespace, overflows);
  }
}

function totalOf(parts: readonly { readonly size: number }[]): number {
  return parts.reduce((sum, { size }) => sum + size, 0);
}

function describeOverflow(size: number, namespace: string, limit: number): string {
  return `the regular expressions of this object compile to ${size} instructions; with those of older objects, namespace ${namespace} would exceed its limit of ${limit}`;
}
