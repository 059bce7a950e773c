import { clusterOf, EMPTY_CLUSTER, type ClusterSnapshot, type ObjectMaps } from '../apis/cluster-snapshot.js';
import { type ForeignPolicy, describeForeignPolicy } from '../apis/foreign-policy.js';
import type { Kind } from '../apis/kinds.js';
import { isOfKind, type ObjectsByKind } from '../apis/objects.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { updateFiles } from './update-files.js';
import { derive, NOTHING_DERIVED } from './derive.js';
import { problemNameOf, sortProblems, type FileProblem } from './file-problem.js';
import { follow, lineOf, type Found, type TrackedObject } from './tracked-object.js';
import type { FileReading } from './file-reading.js';
import { toAmendable } from '../../shared/util/collections/versioned-map.js';
import type { FilesState } from './files-state.js';

export const NO_FILES: FilesState = {
  files: new Map(),
  disputed: new Set(),
  cluster: EMPTY_CLUSTER,
  foreignPolicies: [],
  problems: [],
  objects: new Map(),
  derived: NOTHING_DERIVED,
};

/**
 * Computes the next state from a scan of all files. Unchanged objects keep their identity. An object whose document
 * became invalid keeps its previous version, as do the objects of a file with an unidentifiable document. In the usual
 * case of a few valid changed files, only their objects are checked.
 *
 * @param undatedAt the creation time of objects without a creationTimestamp, in RFC 3339 format
 */
export function foldFiles(
  before: FilesState,
  files: ReadonlyMap<string, FileReading>,
  undatedAt: string,
): FilesState {
  return updateFiles(before, files, undatedAt) ?? foldAllFiles(before, files, undatedAt);
}

/** The full pass, which checks the contents of all files. */
export function foldAllFiles(
  before: FilesState,
  files: ReadonlyMap<string, FileReading>,
  undatedAt: string,
): FilesState {
  const problems: FileProblem[] = [];
  const objects = new Map<string, TrackedObject>();
  const faulty = new Set<string>();
  const repeated = new Set<string>();
  const standIns: Found[] = [];
  for (const reading of inOrder(files)) {
    problems.push(...reading.problems);
    for (const key of reading.faulty) faulty.add(key);
    for (const found of reading.objects) {
      const { key, standsIn } = found.read;
      if (standsIn) {
        standIns.push(found);
        continue;
      }
      const earlier = objects.get(key);
      if (!earlier) objects.set(key, follow(before.objects.get(key), found, undatedAt));
      else repeated.add(key);
      if (earlier && !reading.leaving && !isRepetition(found, earlier))
        problems.push(duplicate(found, earlier));
    }
  }
  keepLastGood(
    before,
    objects,
    (object) => faulty.has(object.key) || (files.get(object.found.file)?.unclear ?? false),
  );
  for (const found of standIns) standIn(found, before, objects, undatedAt);
  const derived = derive(before.derived, objects, undatedAt);
  return {
    files,
    disputed: new Set([...faulty, ...repeated]),
    foreignPolicies: foreignPoliciesOf(before, files),
    objects: toAmendable(objects),
    derived,
    problems:
      problems.length === 0 && before.problems.length === 0 ? before.problems : sortProblems(problems),
    cluster: toCluster(
      before,
      Map.groupBy([...objects.values(), ...derived.objects.values()], ({ object }) => object.kind),
    ),
  };
}

/** Creates a substitute for an invalid object that never had a valid version. */
function standIn(
  found: Found,
  before: FilesState,
  objects: Map<string, TrackedObject>,
  undatedAt: string,
): void {
  const { key } = found.read;
  const held = objects.get(key);
  if (!held || held.found.read.standsIn) objects.set(key, follow(before.objects.get(key), found, undatedAt));
}

/** Sorts by file name, because the first description of an object wins. Files that appear deleted come last. */
function inOrder(files: ReadonlyMap<string, FileReading>): readonly FileReading[] {
  return [...files]
    .sort(([a, x], [b, y]) => Number(x.leaving) - Number(y.leaving) || compareText(a, b))
    .map(([, reading]) => reading);
}

/**
 * An identical duplicate is allowed, as with `kubectl apply`. A Namespace is often repeated beside each of its objects.
 */
function isRepetition({ read }: Found, earlier: TrackedObject): boolean {
  return shareStructure<unknown>(earlier.read, read.object) === earlier.read;
}

function duplicate(found: Found, { found: earlier }: TrackedObject): FileProblem {
  return {
    // Folders of a repository may be for different clusters.
    severity: 'warning',
    isDuplicate: true,
    file: found.file,
    line: lineOf(found),
    object: problemNameOf(found.read.object),
    path: '',
    message: `is defined twice: the definition at ${earlier.file}:${lineOf(earlier)} applies; remove one of them`,
  };
}

function keepLastGood(
  before: FilesState,
  objects: Map<string, TrackedObject>,
  isKept: (object: TrackedObject) => boolean,
): void {
  for (const [key, object] of before.objects)
    if (!objects.has(key) && isKept(object)) objects.set(key, object);
}

function toCluster(
  { cluster }: { readonly cluster: ObjectMaps },
  byKind: ReadonlyMap<Kind, readonly TrackedObject[]>,
): ClusterSnapshot {
  return clusterOf((kind) => snapshotOf(kind, cluster[kind], byKind.get(kind) ?? []));
}

/** Returns the objects of a kind. The previous map is reused if they are all unchanged. */
function snapshotOf<K extends Kind>(
  kind: K,
  before: ReadonlyMap<string, ObjectsByKind[K]>,
  all: readonly TrackedObject[],
): ReadonlyMap<string, ObjectsByKind[K]> {
  if (all.length === before.size && all.every(({ id, object }) => before.get(id) === object)) return before;
  const now = new Map<string, ObjectsByKind[K]>();
  for (const { id, object } of all) if (isOfKind(kind, object)) now.set(id, object);
  return toAmendable(now);
}

/** While a file cannot be read, the policies that it had are kept, because dropping one would open its targets. */
function foreignPoliciesOf(
  before: FilesState,
  files: ReadonlyMap<string, FileReading>,
): readonly ForeignPolicy[] {
  const readings = inOrder(files);
  const readAgain = new Set(
    [...before.files]
      .filter(([file]) => files.get(file)?.unclear !== true)
      .flatMap(([, { foreign }]) =>
        foreign.flatMap(({ policy }) => (policy ? describeForeignPolicy(policy) : [])),
      ),
  );
  const kept = readings.some(({ unclear }) => unclear)
    ? before.foreignPolicies.filter((policy) => !readAgain.has(describeForeignPolicy(policy)))
    : [];
  const policies = [
    ...kept,
    ...readings.flatMap(({ foreign }) => foreign.flatMap(({ policy }) => policy ?? [])),
  ];
  return shareStructure(before.foreignPolicies, [
    ...new Map(policies.map((one) => [describeForeignPolicy(one), one])).values(),
  ]);
}
