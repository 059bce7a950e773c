import type { Kind } from '../../apis/kinds.js';
import type { ObjectsByKind } from '../../apis/objects.js';
import { parseObject } from '../../apis/validate.js';
import type { Decoded } from './object-store.js';
import { withMissingFields } from './pruned-fields.js';

/**
 * Decodes an object from the API server. The server has validated it, so only the fields in use are checked
 * again.
 */
export function decodeObject<K extends Kind>(kind: K, raw: unknown): Decoded<ObjectsByKind[K]> {
  const parsed = parseObject(kind, raw);
  if ('object' in parsed)
    return {
      object: kind === 'TricksterTrafficPolicy' ? withMissingFields(parsed.object, raw) : parsed.object,
    };
  return { problem: parsed.problems.map(({ path, message }) => `${path} ${message}`.trim()).join('; ') };
}
