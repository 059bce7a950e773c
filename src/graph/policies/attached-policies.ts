import type { Condition } from '../../apis/meta.js';
import { changedKeys } from '../../util/collections/differences.js';
import { amendMap } from '../../util/collections/versioned-map.js';
import { type Aged, compareAge } from '../conflicts/precedence.js';
import { DerivedMap } from '../memory/derived-map.js';
import type { Tables } from '../memory/lookup.js';
import { findMissing, type PolicyTarget, type TargetRows } from './policy-target.js';

interface TargetingNode extends Aged {
  readonly targets: readonly PolicyTarget[];
  readonly refused?: Condition;
  /** It holds at its targets although it is refused. */
  readonly closes?: boolean;
}

export interface AttachedPolicy<Node> {
  readonly node: Node;
  /** Of each target, in their order: what of it is not there. */
  readonly missing: readonly (string | undefined)[];
}

export interface PolicyAttachments<Node> {
  /** By `namespace/name`. */
  readonly policies: ReadonlyMap<string, AttachedPolicy<Node>>;
  /** By {@link PolicyTarget.key}, youngest first: those that can hold there. A faulty one is in nobody's way. */
  readonly byTarget: ReadonlyMap<string, readonly Node[]>;
}

/** The policies of one kind at their targets; only those that changed, or whose targets did, are looked at. */
export class AttachedPolicies<Node extends TargetingNode> {
  readonly #attached = new DerivedMap<TargetRows, Node, AttachedPolicy<Node>>((node, lookup) => ({
    node,
    missing: node.targets.map((target) => findMissing(target, lookup)),
  }));
  #last: PolicyAttachments<Node> = { policies: new Map(), byTarget: new Map() };

  of(nodes: ReadonlyMap<string, Node>, targets: Tables<TargetRows>): PolicyAttachments<Node> {
    const before = this.#last;
    const policies = this.#attached.of(nodes, targets);
    if (policies === before.policies) return before;
    const changed = new Map<string, Set<Node>>();
    const nodesAt = (key: string): Set<Node> => {
      const known = changed.get(key) ?? new Set(before.byTarget.get(key));
      changed.set(key, known);
      return known;
    };
    for (const id of changedKeys(before.policies, policies)) {
      const [was, is] = [before.policies.get(id), policies.get(id)];
      if (was) for (const { key } of heldTargets(was)) nodesAt(key).delete(was.node);
      if (is) for (const { key } of heldTargets(is)) nodesAt(key).add(is.node);
    }
    const lists = [...changed].map(
      ([key, own]) => [key, own.size > 0 ? [...own].sort((a, b) => compareAge(b, a)) : undefined] as const,
    );
    return (this.#last = { policies, byTarget: amendMap(before.byTarget, lists) });
  }
}

function heldTargets({ node, missing }: AttachedPolicy<TargetingNode>): readonly PolicyTarget[] {
  if (node.closes === true) return node.targets;
  return node.refused ? [] : node.targets.filter((_, index) => missing[index] === undefined);
}
