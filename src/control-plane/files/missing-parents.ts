import { isOfKind } from '../apis/objects.js';
import { changedKeys } from '../../shared/util/collections/differences.js';
import { problemNameOf, type FileProblem } from './file-problem.js';
import type { FilesState } from './files-state.js';
import { lineOf, type TrackedObject } from './tracked-object.js';
import { describeMissing, isDescribed } from './near-miss.js';

/**
 * Finds broken parent references to Gateways, ListenerSets and GatewayClasses. A parent that many objects name is
 * reported once.
 */
export function missingParents(state: FilesState): readonly FileProblem[] {
  const problems: FileProblem[] = [];
  const missing = new Map<string, { readonly parent: Parent; readonly namedBy: TrackedObject[] }>();
  for (const tracked of state.objects.values()) {
    const parents = parentsOf(tracked);
    if (parents?.length === 0) problems.push(problemOf(tracked, 'spec.parentRefs', NO_PARENT));
    for (const parent of parents ?? []) {
      const id = `${parent.kind}/${parent.key}`;
      const known = missing.get(id);
      if (known) known.namedBy.push(tracked);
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
      ? changed.every((key) => !mayBeParent(key) && hasParents(objects.get(key), objects))
      : [...objects.values()].every((tracked) => hasParents(tracked, objects));
    complete = isComplete ? objects : undefined;
    return isComplete ? [] : missingParents(state);
  };
}

function mayBeParent(key: string): boolean {
  return /^(?:Gateway|GatewayClass|ListenerSet)\//.test(key);
}

function hasParents(tracked: TrackedObject | undefined, objects: FilesState['objects']): boolean {
  const parents = tracked && parentsOf(tracked);
  return (
    parents === undefined ||
    (parents.length > 0 && parents.every(({ kind, key }) => objects.has(`${kind}/${key}`)))
  );
}

const NO_PARENT = {
  severity: 'error',
  message: 'spec.parentRefs is missing: the route is not attached to any Gateway',
} as const;

function problemOfMissing(
  { kind, key, path }: Parent,
  [first, ...others]: readonly TrackedObject[],
  state: FilesState,
): readonly FileProblem[] {
  if (!first) return [];
  const { severity, message } = describeMissing(kind, key, state);
  const more = others.length === 0 ? '' : ` (referenced by ${String(others.length)} more)`;
  return [problemOf(first, path, { severity, message: `${path}: ${message}${more}` })];
}

interface Parent {
  readonly kind: string;
  readonly key: string;
  readonly path: string;
}

/** Returns undefined for objects that need no parent. */
function parentsOf({ object, namespace: own }: TrackedObject): readonly Parent[] | undefined {
  if (isOfKind('Gateway', object))
    return [{ kind: 'GatewayClass', key: object.spec.gatewayClassName, path: 'spec.gatewayClassName' }];
  if (!object.kind.endsWith('Route') || !('spec' in object)) return undefined;
  const parents = 'parentRefs' in object.spec ? (object.spec.parentRefs ?? []) : [];
  return parents.map(({ kind, namespace = own, name }, index) => ({
    kind,
    key: `${namespace}/${name}`,
    path: `spec.parentRefs[${String(index)}]`,
  }));
}

function problemOf(
  { found, object }: TrackedObject,
  path: string,
  problem: Pick<FileProblem, 'severity' | 'message'>,
): FileProblem {
  return { ...problem, path: '', file: found.file, line: lineOf(found, path), object: problemNameOf(object) };
}
