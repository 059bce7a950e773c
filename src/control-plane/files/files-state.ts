import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { ForeignPolicy } from '../apis/foreign-policy.js';
import type { Derived } from './derive.js';
import type { FileProblem } from './file-problem.js';
import type { TrackedObject } from './tracked-object.js';
import type { FileReading } from './file-reading.js';

export interface FilesState {
  readonly files: ReadonlyMap<string, FileReading>;
  /** Keys of objects with more than one description, or with a faulty one. */
  readonly disputed: ReadonlySet<string>;
  readonly cluster: ClusterSnapshot;
  readonly foreignPolicies: readonly ForeignPolicy[];
  /** The problems of all files, sorted by file and line. */
  readonly problems: readonly FileProblem[];
  /** The served objects, by `kind/namespace/name`. */
  readonly objects: ReadonlyMap<string, TrackedObject>;
  /** The objects derived from them: slices of annotated Services, and undeclared namespaces. */
  readonly derived: Derived;
}
