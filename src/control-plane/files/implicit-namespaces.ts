import { parseObject } from '../apis/validate.js';
import { objectKey } from './object-key.js';
import type { ReadObject } from './read-document.js';
import type { TrackedObject } from './tracked-object.js';

/**
 * Returns the namespaces that contain objects, sorted by name. Those in `before` keep their identity. The caller
 * prefers namespaces that a file declares.
 */
export function implicitNamespaces(
  objects: Iterable<TrackedObject>,
  before: ReadonlyMap<string, ReadObject>,
): ReadonlyMap<string, ReadObject> {
  const names = new Set<string>();
  for (const { namespace } of objects) names.add(namespace);
  names.delete('');
  const namespaces = new Map<string, ReadObject>();
  for (const name of [...names].sort()) {
    const read = before.get(name) ?? readNamespace(name);
    if (read) namespaces.set(name, read);
  }
  return namespaces;
}

/** Returns undefined if the name is not a valid namespace name. */
function readNamespace(name: string): ReadObject | undefined {
  const parsed = parseObject('Namespace', { metadata: { name } });
  if ('problems' in parsed) return undefined;
  return { key: objectKey('Namespace', undefined, name), object: parsed.object, lineOf: () => 1 };
}
