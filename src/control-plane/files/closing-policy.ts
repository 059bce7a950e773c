import type { AnyObject } from '../apis/objects.js';
import { ACCESS_CONTROL_FIELDS, ROUTE_FIELDS } from '../apis/policy/traffic/trickster-traffic-policy.js';
import { parseObject } from '../apis/validate.js';
import { isRecord } from '../../shared/util/is-record.js';
import type { RawObject } from './identify.js';

/**
 * Replaces an invalid policy that would restrict access, so that its targets fail closed until it is fixed.
 * Undefined for other objects, and if the targets cannot be determined.
 */
export function closingPolicy({ kind, apiVersion, metadata, spec }: RawObject): AnyObject | undefined {
  if (kind !== 'TricksterTrafficPolicy' || !isRecord(spec) || !isRecord(metadata)) return undefined;
  if (!Object.keys(spec).some(mayRestrict)) return undefined;
  const { name, namespace } = metadata;
  const targetRefs = usableTargets(spec['targetRefs'] ?? spec['targetRef']);
  if (targetRefs.length === 0 || typeof name !== 'string') return undefined;
  const closing = { targetRefs, ipACL: { default: 'deny', status: 500 } };
  // Not strict: the graph closes a target that is still invalid.
  const parsed = parseObject(kind, { apiVersion, kind, metadata: { name, namespace }, spec: closing });
  return 'problems' in parsed ? undefined : parsed.object;
}

/** An unknown field may be a misspelled access control, such as `ipAcl`. */
function mayRestrict(field: string): boolean {
  return (
    ACCESS_CONTROL_FIELDS.includes(field) || ![...ROUTE_FIELDS, 'targetRefs', 'backends'].includes(field)
  );
}

/** Returns each target that has a kind and a name. Its other fields may be the reason why the policy is invalid. */
function usableTargets(given: unknown): readonly object[] {
  const targets: readonly unknown[] = Array.isArray(given) ? given : [given];
  return targets
    .filter(isRecord)
    .flatMap(({ kind, name, sectionName }) =>
      typeof kind === 'string' && typeof name === 'string'
        ? [{ kind, name, ...(typeof sectionName === 'string' && { sectionName }) }]
        : [],
    );
}
