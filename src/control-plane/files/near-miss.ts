import type { FileProblem } from './file-problem.js';
import type { FilesState } from './files-state.js';
import { keyOf } from '../apis/meta.js';
import { nearestKey, type NearestKey } from '../../shared/util/text/nearest-key.js';

/** Whether the files contain an object, even an invalid one. An invalid object is reported at its own location. */
export function isDescribed(kind: string, key: string, { files, objects }: FilesState): boolean {
  const full = `${kind}/${key}`;
  return objects.has(full) || [...files.values()].some(({ faulty }) => faulty.includes(full));
}

/**
 * Describes a referenced object that is not in the files. A cluster may have it, so this is a warning, even if a
 * similar name suggests a typo.
 */
export function describeMissing(
  kind: string,
  key: string,
  state: FilesState,
): Pick<FileProblem, 'severity' | 'message'> {
  const near = nearMiss(kind, key, state);
  // The kind of a parent defaults to Gateway.
  const isSet = kind === 'Gateway' && state.objects.has(`ListenerSet/${key}`);
  const meant = isSet ? `${key} with kind: ListenerSet` : near?.key;
  const hint = meant === undefined ? '' : `, did you mean ${meant}?`;
  return { severity: 'warning', message: `${kind} ${key} is not in these files${hint}` };
}

export function nearMiss(kind: string, key: string, { objects }: FilesState): NearestKey | undefined {
  const known = [...objects.values()].filter(({ object }) => object.kind === kind);
  return nearestKey(
    key,
    known.map(({ object }) => keyOf(object)),
  );
}
