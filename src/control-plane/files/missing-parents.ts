import { parentRefsOf, usesDefaultGateways } from '../apis/gateway/default-gateways.js';
import type { Kind } from '../apis/kinds.js';
import { isOfKind, type ObjectsByKind } from '../apis/objects.js';
import { changedKeys } from '../../shared/util/collections/differences.js';
import type { FileProblem } from './file-problem.js';
import type { FilesState } from './files-state.js';
import { locate, type TrackedObject } from './tracked-object.js';
import { describeMissing, isDescribed } from './near-miss.js';
import { remedyOf } from '../../shared/causes/object-problems.js';

/**
 * Finds broken parent references to Gateways, ListenerSets and GatewayClasses. A parent that many objects name is
 * reported once.
 */
export function missingParents(state: FilesState): readonly FileProblem[] {
  const problems: FileProblem[] = [];
  const missing = new Map<string, { readonly parent: Parent; readonly namedBy: TrackedObject[] }>();
  for (const tracked of state.objects.values()) {
    const parents = parentsOf(tracked, state);
    if (parents?.length === 0) problems.push(problemOfUnattached(tracked));
    for (const parent of parents ?? []) {
      const id = `${parent.kind}/${parent.key}`;
      const entry = missing.get(id);
      if (entry) entry.namedBy.push(tracked);
      else if (!state.objects.has(id)) missing.set(id, { parent, namedBy: [tracked] });
    }
  }
  for (const { parent, namedBy } of missing.values())
    if (!isDescribed(parent.kind, parent.key, state))
      problems.push(...problemOfMissing(parent, namedBy, state));
  return problems;
}

/** The incremental form. While no parent is missing, only changed objects need to be checked. */
export function watchMissingParents(): (state: FilesState) => readonly FileProblem[] {
  let complete: FilesState['objects'] | undefined;
  return (state) => {
    const { objects } = state;
    const changed = complete && [...changedKeys(complete, objects)];
    const isComplete = changed
      ? changed.every((key) => !mayBeParent(key) && hasParents(objects.get(key), state))
      : [...objects.values()].every((tracked) => hasParents(tracked, state));
    complete = isComplete ? objects : undefined;
    return isComplete ? [] : missingParents(state);
  };
}

function mayBeParent(key: string): boolean {
  return /^(?:Gateway|GatewayClass|ListenerSet)\//.test(key);
}

function hasParents(tracked: TrackedObject | undefined, state: FilesState): boolean {
  const parents = tracked && parentsOf(tracked, state);
  return (
    parents === undefined ||
    (parents.length > 0 && parents.every(({ kind, key }) => state.objects.has(`${kind}/${key}`)))
  );
}

const NO_PARENT = {
  severity: 'error',
  message: 'spec.parentRefs is missing: the route is not attached to any Gateway',
} as const;

const NO_DEFAULT_GATEWAY = {
  severity: 'warning',
  message: 'spec.useDefaultGateways: no Gateway in these files has defaultScope: All',
} as const;

function problemOfUnattached(tracked: TrackedObject): FileProblem {
  const route = routeOf(tracked);
  return route && usesDefaultGateways(route.spec)
    ? problemOf(tracked, 'spec.useDefaultGateways', NO_DEFAULT_GATEWAY)
    : problemOf(tracked, 'spec.parentRefs', NO_PARENT);
}

function problemOfMissing(
  { kind, key, path }: Parent,
  [first, ...others]: readonly TrackedObject[],
  state: FilesState,
): readonly FileProblem[] {
  if (!first) return [];
  const { severity, message } = describeMissing(kind, key, state);
  // A tenant's files often have a ListenerSet without its Gateway.
  const isUsual = [first, ...others].every(({ object }) => object.kind === 'ListenerSet');
  const more = others.length === 0 ? '' : ` (referenced by ${others.length} more)`;
  return [
    problemOf(first, path, { severity: isUsual ? 'note' : severity, message: `${path}: ${message}${more}` }),
  ];
}

interface Parent {
  readonly kind: string;
  readonly key: string;
  readonly path: string;
}

/** Returns undefined for objects that need no parent. */
function parentsOf(tracked: TrackedObject, { cluster }: FilesState): readonly Parent[] | undefined {
  const { object, namespace: defaultNamespace } = tracked;
  if (isOfKind('Gateway', object))
    return [{ kind: 'GatewayClass', key: object.spec.gatewayClassName, path: 'spec.gatewayClassName' }];
  if (isOfKind('ListenerSet', object)) {
    const { namespace = defaultNamespace, name } = object.spec.parentRef;
    return [{ kind: 'Gateway', key: `${namespace}/${name}`, path: 'spec.parentRef' }];
  }
  const route = routeOf(tracked);
  if (!route) return undefined;
  return parentRefsOf(route, cluster.Gateway.values()).map((ref, index) => ({
    kind: ref.kind,
    key: `${ref.namespace ?? defaultNamespace}/${ref.name}`,
    path: `spec.parentRefs[${index}]`,
  }));
}

function routeOf({ object }: TrackedObject): ObjectsByKind[Extract<Kind, `${string}Route`>] | undefined {
  return isOfKind('HTTPRoute', object) ||
    isOfKind('GRPCRoute', object) ||
    isOfKind('TLSRoute', object) ||
    isOfKind('TCPRoute', object) ||
    isOfKind('UDPRoute', object)
    ? object
    : undefined;
}

function problemOf(
  tracked: TrackedObject,
  path: string,
  problem: Pick<FileProblem, 'severity' | 'message'>,
): FileProblem {
  return { ...problem, ...locate(tracked, path), ...remedyOf('ParentNotFound') };
}
