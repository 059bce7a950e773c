/** What workers and reports share about the controls that have a detect mode: address, country, header and rate rules. */
import type { KeyedControl } from './access-control.js';

export interface DetectableControl extends KeyedControl {
  /** The control only records what it would refuse. Requests are served as without it. */
  readonly isDetecting?: true;
}

/** Where a user has written a control. */
export interface ControlOrigin {
  /** `namespace/name` of a policy, or `section/name` for the configuration file. */
  readonly policy: string;
  /** The field of the policy, such as `rateLimits[0]`. */
  readonly control: string;
}

const POLICY_FIELDS: ReadonlyMap<string, string> = new Map([
  ['ip-acl', 'ipACL'],
  ['geoip', 'geoIP'],
  ['header-acl', 'denyHeaders'],
]);

export function originOf(key: string): ControlOrigin {
  const [type = '', namespace = '', name = '', index = ''] = key.split('/');
  if (type === 'ip_acls') return { policy: key, control: 'ipACL' };
  if (type === 'rate_limiters') return { policy: key, control: 'rateLimits[0]' };
  return { policy: `${namespace}/${name}`, control: POLICY_FIELDS.get(type) ?? `rateLimits[${index}]` };
}

export function isDetecting(control: DetectableControl): boolean {
  return control.isDetecting === true;
}

/** A control in detect mode has a key of its own, so it never shares a slot or counters with an enforcing one. */
export function inMode<C extends DetectableControl>(mode: 'block' | 'detect' | undefined, control: C): C {
  return mode === 'detect' ? { ...control, key: `${control.key}/detect`, isDetecting: true } : control;
}

/** The `size` of the `LeadingCounts` of clients and keys. */
export const LEADING_SIZE = 500;
