import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { parseIpRange } from '../../../../shared/formats/network/ip-range.js';
import { type AnnotationReader, GUARD } from '../annotation-reader.js';

/**
 * `allowlist-source-range`, `denylist-source-range`, and `block-cidrs` of the ConfigMap. Denying wins over allowing.
 *
 * @example
 * // in:  allowlist-source-range: 10.0.0.0/8
 * // out: { match: 'ordered', allow: ['10.0.0.0/8'] }
 */
export function readAddresses(
  annotations: AnnotationReader,
): TricksterTrafficPolicy['spec']['ipACL'] | undefined {
  const allow =
    readNetworks(annotations, 'allowlist-source-range') ??
    readNetworks(annotations, 'whitelist-source-range');
  const denied = ['denylist-source-range', 'block-cidrs'].map((name) => readNetworks(annotations, name));
  const deny = denied.some((networks) => networks) ? denied.flatMap((networks) => networks ?? []) : undefined;
  if (!allow && !deny) return undefined;
  return { match: 'ordered', ...(allow && { allow }), ...(deny && { deny }) };
}

/** A comma-separated list of addresses and CIDRs. */
export function readNetworks(annotations: AnnotationReader, name: string): readonly string[] | undefined {
  const values = annotations.list(name);
  const bad = values?.find((value) => !parseIpRange(value));
  if (bad === undefined) return values;
  annotations.refuse(name, `"${bad}" is not an IP address or CIDR`, GUARD);
  return undefined;
}
