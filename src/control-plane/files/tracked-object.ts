import { createHash } from 'node:crypto';

import { keyOf, type KubernetesObject, type ObjectMeta } from '../apis/meta.js';
import { isOfKind, type AnyObject } from '../apis/objects.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { type FileProblem, problemNameOf } from './file-problem.js';
import type { ReadObject } from './read-object.js';

/**
 * The creation time of served objects that state none. It is the same for all, so that conflicts are decided by name
 * and not by the order in which a process has seen the files.
 */
export const NEWEST = '9999-01-01T00:00:00Z';

/** An object as a file currently describes it. */
export interface Found {
  readonly file: string;
  /** The first line of the document in its file. */
  readonly firstLine: number;
  readonly read: ReadObject;
}

/** An object that is served from a file, with what an API server would have added. */
export interface TrackedObject {
  /** `kind/namespace/name`. */
  readonly key: string;
  /** `namespace/name`: the key in the snapshot of its kind. */
  readonly id: string;
  /** Empty for cluster-scoped kinds. */
  readonly namespace: string;
  /** The object as written in the document. */
  readonly read: AnyObject;
  /** The object with its uid, generation and creation time. */
  readonly object: AnyObject;
  readonly found: Found;
}

/** The line, in its file, of a field of an object. */
export function lineOf({ firstLine, read }: Found, path = ''): number {
  return firstLine - 1 + read.lineOf(path);
}

/**
 * Returns the next version of an object. It keeps its identity if nothing changed, and gets the next generation if its
 * spec changed.
 */
export function follow(before: TrackedObject | undefined, found: Found, undatedAt: string): TrackedObject {
  if (before?.found === found) return before;
  const { key, object } = found.read;
  const { namespace = '', creationTimestamp = undatedAt } = metadataOf(object);
  if (!before) {
    const added = { uid: uidOf(key, creationTimestamp), creationTimestamp, generation: 1 };
    return { key, id: keyOf(object), namespace, read: object, object: complete(object, added), found };
  }
  const read = shareStructure(before.read, object);
  if (read === before.read) return { ...before, found };
  const { generation = 1 } = metadataOf(before.object);
  const added = {
    uid: uidOf(key, creationTimestamp),
    creationTimestamp,
    generation: isSameSpec(before.read, read) ? generation : generation + 1,
  };
  return { ...before, read, object: shareStructure(before.object, complete(read, added)), found };
}

type Added = Required<Pick<ObjectMeta, 'uid' | 'creationTimestamp' | 'generation'>>;

function complete(object: AnyObject, added: Added): AnyObject {
  const metadata = metadataOf(object);
  return withMetadata(object, {
    ...metadata,
    ...added,
    ...(isOfKind('Namespace', object) && {
      labels: { ...metadata.labels, 'kubernetes.io/metadata.name': metadata.name },
    }),
  });
}

function withMetadata<T extends KubernetesObject>(object: T, metadata: ObjectMeta): T {
  return { ...object, metadata: { ...object.metadata, ...metadata } };
}

function metadataOf({ metadata }: KubernetesObject): ObjectMeta {
  return metadata;
}

function isSameSpec(a: KubernetesObject, b: KubernetesObject): boolean {
  const before = { ...a, metadata: undefined };
  return shareStructure<unknown>(before, { ...b, metadata: undefined }) === before;
}

function uidOf(key: string, createdAt: string): string {
  const hex = createHash('sha256').update(`${key} ${createdAt}`).digest('hex');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20, 32)].join(
    '-',
  );
}

/** Where a field of an object is. The message is left to name the field. */
export function locate(
  { found, object }: TrackedObject,
  field: string,
): Omit<FileProblem, 'severity' | 'message'> {
  return { file: found.file, line: lineOf(found, field), object: problemNameOf(object), field, path: '' };
}
