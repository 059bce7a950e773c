import type { AnyObject } from '../apis/objects.js';
import { ACCESS_CONTROL_FIELDS } from '../apis/policy/traffic/trickster-traffic-policy.js';
import { parseObject } from '../apis/validate.js';
import { isRecord } from '../util/is-record.js';
import type { RawObject } from './identify.js';

/**
 * Stands in for a faulty policy that would restrict access: until it is right, nobody gets in where it is for. Undefined for other
 * objects, and where nobody can tell what it is for.
 */
export function closingPolicy({ kind, apiVersion, metadata, spec }: RawObject): AnyObject | undefined {
  if (kind !== 'TricksterTrafficPolicy' || !isRecord(spec) || !isRecord(metadata)) return undefined;
  if (!ACCESS_CONTROL_FIELDS.some((field) => Object.hasOwn(spec, field))) return undefined;
  const { name, namespace } = metadata;
  const parsed = parseObject(
    kind,
    {
      apiVersion,
      kind,
      metadata: { name, namespace },
      spec: { targetRefs: spec['targetRefs'], ipACL: { default: 'deny', status: 500 } },
    },
    'strict',
  );
  return 'problems' in parsed ? undefined : parsed.object;
}
