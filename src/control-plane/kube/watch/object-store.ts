import { keyOf, type KubernetesObject, type ObjectMeta } from '../../apis/meta.js';
import { shareStructure } from '../../../shared/util/collections/share-structure.js';
import { doAtOnce, doInBatches, type Steps } from '../../../shared/util/async/steps.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { textAt } from '../client/json.js';
import type { ResourceSnapshot } from './resource-source.js';
import type { RawObserver } from './status-cache.js';
import type { WatchEvent } from './watch-event.js';

/**
 * Validates an object and keeps only the fields in use, without its resourceVersion. The result is plain
 * data.
 */
export type Decode<T extends KubernetesObject> = (raw: unknown) => Decoded<T>;

export type Decoded<T extends KubernetesObject> = { readonly object: T } | { readonly problem: string };

/** An object that could not be read; its last good version, when there is one, stays in the snapshot. */
export interface ObjectFault {
  /** `namespace/name`, or `name`. */
  readonly key: string;
  /** A human-readable description of the field and its problem. */
  readonly problem: string;
  readonly keptLastGood: boolean;
}

interface StoredVersion<T> {
  readonly version: string;
  readonly uid: string;
  /** Undefined while no version of it could be read. */
  readonly object: T | undefined;
  readonly fault: ObjectFault | undefined;
}

/** Few enough to read within a few ms. */
export const FEW_ITEMS = 50;

const ABSENT: StoredVersion<never> = { version: '', uid: '', object: undefined, fault: undefined };

/** The last known objects of one kind. Not a stream: the Reflector reads it after every list and event. */
export class ObjectStore<T extends KubernetesObject> {
  readonly #decode: Decode<T>;
  readonly #observer: RawObserver | undefined;
  readonly #entries = new Map<string, StoredVersion<T>>();
  /** The faults of the entries that have one, by key. */
  readonly #faults = new Map<string, ObjectFault>();
  /** The changes between the last snapshot and the next. */
  readonly #changes = new Map<string, T | undefined>();
  #snapshot: ResourceSnapshot<T> = new Map<string, T>();

  constructor(decode: Decode<T>, observer: RawObserver | undefined) {
    this.#decode = decode;
    this.#observer = observer;
  }

  /** Whether this version of an object is stored. {@link identityOf} it is then enough for `replace`. */
  has(raw: unknown): boolean {
    const known = this.#entries.get(rawKey(raw) ?? '');
    return (
      known?.uid === (textAt(raw, 'metadata', 'uid') ?? '') &&
      isUnchanged(known, textAt(raw, 'metadata', 'resourceVersion') ?? '')
    );
  }

  /** Replaces the content with a full list. Returns whether the snapshot or the faults changed. */
  replace(items: readonly unknown[]): boolean {
    return doAtOnce(this.#replace(items));
  }

  /**
   * Like `replace`, for a long list. It yields to the event loop between batches, and no other method may be
   * called meanwhile.
   */
  replaceInBatches(items: readonly unknown[]): Promise<boolean> {
    return doInBatches(this.#replace(items));
  }

  *#replace(items: readonly unknown[]): Steps<boolean> {
    let changed = false;
    const listed = new Set<string>();
    for (const [index, item] of items.entries()) {
      if (index > 0 && index % FEW_ITEMS === 0) yield;
      const key = rawKey(item);
      if (key === undefined) continue;
      listed.add(key);
      if (this.#put(key, item)) changed = true;
    }
    // Remove objects that were deleted while no watch was running.
    for (const key of [...this.#entries.keys()]) {
      if (!listed.has(key) && this.#remove(key)) changed = true;
    }
    return changed;
  }

  /** Returns whether the snapshot or the faults changed. */
  apply(event: Exclude<WatchEvent, { readonly type: 'bookmark' }>): boolean {
    const key = rawKey(event.object);
    if (key === undefined) return false;
    return event.type === 'deleted' ? this.#remove(key) : this.#put(key, event.object);
  }

  snapshot(): ResourceSnapshot<T> {
    this.#snapshot = updateMap(this.#snapshot, this.#changes);
    this.#changes.clear();
    return this.#snapshot;
  }

  hasPrunedFields(): boolean {
    return [...this.#entries.values()].some(({ object }) => object?.prunedFields);
  }

  faults(): ReadonlyMap<string, ObjectFault> {
    return new Map(this.#faults);
  }

  #put(key: string, raw: unknown): boolean {
    const version = textAt(raw, 'metadata', 'resourceVersion') ?? '';
    const uid = textAt(raw, 'metadata', 'uid') ?? '';
    const before = this.#entries.get(key) ?? ABSENT;
    // An object with the same name but another uid is a different object, and inherits nothing from the old
    // one.
    const sameOne = before.uid === uid;
    // A relist returns mostly known objects. The resourceVersion identifies them without decoding.
    if (sameOne && isUnchanged(before, version)) return false;

    this.#observer?.seen(key, raw);
    const entry = { version, uid, ...this.#read(key, raw, sameOne ? before.object : undefined) };
    this.#keep(key, entry);
    return entry.object !== before.object || entry.fault?.problem !== before.fault?.problem;
  }

  #keep(key: string, entry: StoredVersion<T>): void {
    this.#entries.set(key, entry);
    this.#changes.set(key, entry.object);
    if (entry.fault) this.#faults.set(key, entry.fault);
    else this.#faults.delete(key);
  }

  #read(key: string, raw: unknown, lastGood: T | undefined): Pick<StoredVersion<T>, 'object' | 'fault'> {
    const decoded = this.#decode(raw);
    if ('problem' in decoded) {
      const fault = { key, problem: decoded.problem, keptLastGood: lastGood !== undefined };
      return { object: lastGood, fault };
    }
    // Reuses the old object if no field in use changed, and otherwise its unchanged parts.
    return { object: shareStructure(lastGood, decoded.object), fault: undefined };
  }

  #remove(key: string): boolean {
    this.#observer?.gone(key);
    this.#changes.set(key, undefined);
    this.#faults.delete(key);
    return this.#entries.delete(key);
  }
}

/** The API server prunes when it reads, so a newer CRD can bring fields back within one resourceVersion. */
function isUnchanged(known: StoredVersion<KubernetesObject>, version: string): boolean {
  return known.version === version && version !== '' && !known.object?.prunedFields;
}

/** Only the fields that identify a version of an object. */
export function identityOf(raw: unknown): {
  readonly metadata: Required<Pick<ObjectMeta, 'name' | 'namespace' | 'uid' | 'resourceVersion'>>;
} {
  const field = (name: string): string => textAt(raw, 'metadata', name) ?? '';
  return {
    metadata: {
      name: field('name'),
      namespace: field('namespace'),
      uid: field('uid'),
      resourceVersion: field('resourceVersion'),
    },
  };
}

function rawKey(raw: unknown): string | undefined {
  const name = textAt(raw, 'metadata', 'name');
  if (name === undefined) return undefined;
  const namespace = textAt(raw, 'metadata', 'namespace');
  const metadata = namespace === undefined || namespace === '' ? { name } : { name, namespace };
  return keyOf({ apiVersion: '', kind: '', metadata });
}
