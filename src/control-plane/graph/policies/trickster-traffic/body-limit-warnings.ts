/**
 * The operator's `max_request_body_size_bytes` is a hard cap. A policy that allows more gets a warning, but only if
 * one of its routes is served on a port with such a cap.
 */
import { isImplied } from '../../../apis/ingress/implied-names.js';
import type { Condition } from '../../../apis/meta.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { parseSize } from '../../../../shared/util/text/size.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';
import type { GraphSettings } from '../../settings.js';

/** An entry of the `listeners` section whose limit is lower than that of a policy. */
export interface BodyCap {
  /** The policy is capped if this key is among the reached ones. */
  readonly key: string;
  readonly appliesTo: (port: number) => boolean;
  readonly warning: Condition;
}

export function findBodyCaps(
  { metadata, spec }: TricksterTrafficPolicy,
  { bodyLimits }: GraphSettings,
): readonly BodyCap[] {
  const wanted = parseSize(spec.requestBody?.maxSize ?? '');
  // An Ingress gets an Event about its annotation instead.
  if (wanted === undefined || !bodyLimits || isImplied(metadata)) return [];
  return [...bodyLimits]
    .filter(([, bytes]) => bytes >= 0 && bytes < wanted)
    .map(([entry, bytes]) => ({
      key: `body-cap/${metadata.namespace}/${metadata.name}/${entry}`,
      appliesTo: (port) => entry === (bodyLimits.has(String(port)) ? String(port) : 'default'),
      warning: tricksterTrafficConditions.bodyLimitCapped(
        `listeners.${entry}.max_request_body_size_bytes`,
        bytes,
      ),
    }));
}
