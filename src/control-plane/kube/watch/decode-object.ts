import { isRecord } from '../../../shared/util/is-record.js';
import type { Kind } from '../../apis/kinds.js';
import type { ObjectsByKind } from '../../apis/objects.js';
import { parseObject } from '../../apis/validate.js';
import { listAt, textAt, valueAt } from '../client/json.js';
import type { Decoded } from './object-store.js';

/**
 * Decodes an object from the API server. The server has validated it, so only the fields in use are checked
 * again.
 */
export function decodeObject<K extends Kind>(kind: K, raw: unknown): Decoded<ObjectsByKind[K]> {
  const parsed = parseObject(kind, raw);
  if ('object' in parsed) {
    const prunedFields = kind === 'TricksterTrafficPolicy' ? findPruned(raw) : [];
    return { object: prunedFields.length === 0 ? parsed.object : { ...parsed.object, prunedFields } };
  }
  return { problem: parsed.problems.map(({ path, message }) => `${path} ${message}`.trim()).join('; ') };
}

/** A write that removes a field also removes it from `managedFields`. Pruning by an older CRD leaves it there. */
function findPruned(raw: unknown): readonly string[] {
  const paths = listAt(raw, 'metadata', 'managedFields').flatMap((entry) => {
    const absent = findAbsent(valueAt(entry, 'fieldsV1', 'f:spec'), raw, ['spec']);
    // Removing a pruned field from the manifest changes only the annotation of `kubectl apply`.
    const manifest =
      absent.length > 0 && textAt(entry, 'manager') === 'kubectl-client-side-apply' && lastApplied(raw);
    return absent.filter((path) => !isRecord(manifest) || valueAt(manifest, ...path) !== undefined);
  });
  return [...new Set(paths.map((path) => path.join('.')))].sort();
}

type Path = readonly string[];

function findAbsent(owned: unknown, raw: unknown, path: Path): readonly Path[] {
  if (!isRecord(owned)) return [];
  if (valueAt(raw, ...path) === undefined) return [path];
  return Object.entries(owned).flatMap(([key, inner]) =>
    key.startsWith('f:') ? findAbsent(inner, raw, [...path, key.slice(2)]) : [],
  );
}

function lastApplied(raw: unknown): unknown {
  try {
    return JSON.parse(
      textAt(raw, 'metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration') ?? '',
    );
  } catch {
    return undefined;
  }
}
