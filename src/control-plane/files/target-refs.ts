import { KINDS } from '../apis/kinds.js';
import { isRecord } from '../../shared/util/is-record.js';
import type { RawObject } from './identify.js';
import { DEFAULT_NAMESPACE, objectKey } from './object-key.js';

/** Keys of the objects of our kinds that a policy of any vendor names in `targetRef` or `targetRefs` (GEP-713). */
export function targetsOf({ metadata, spec }: RawObject): readonly string[] {
  if (!isRecord(spec)) return [];
  const { targetRef, targetRefs } = spec;
  const namespace = isRecord(metadata) ? metadata['namespace'] : undefined;
  const targets: unknown[] = Array.isArray(targetRefs) ? targetRefs : [targetRef];
  return targets.flatMap((target) => (isRecord(target) ? keyOf({ namespace, ...target }) : []));
}

function keyOf({ group, kind, name, namespace }: RawObject): string[] {
  const description = KINDS.find((known) => known.kind === kind && known.group === group);
  if (!description || typeof name !== 'string') return [];
  const own = typeof namespace === 'string' ? namespace : DEFAULT_NAMESPACE;
  return [objectKey(description.kind, description.namespaced ? own : undefined, name)];
}
