import { KINDS } from '../../../src/control-plane/apis/kinds.js';
import { objectPath } from '../../../src/control-plane/kube/client/resource-path.js';
import type { ScaleObject } from './objects.js';

/** Of an object at the API server. */
export function pathOf({ kind, metadata: { name, namespace = '' } }: ScaleObject): string {
  const description = KINDS.find((one) => one.kind === kind);
  if (!description) throw new Error(`${kind} is not known`);
  const { group, versions, plural, namespaced } = description;
  return objectPath({ group, version: versions[0] ?? '', plural, namespaced }, { namespace, name });
}
