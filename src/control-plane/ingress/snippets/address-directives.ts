import { parseIpRange } from '../../../shared/formats/network/ip-range.js';
import type { Directive } from '../../snippets/parse-directives.js';
import type { IngressFeatures } from '../annotations/ingress-features.js';

type IpAcl = NonNullable<NonNullable<IngressFeatures['traffic']>['ipACL']>;

export function isAddressDirective({ name, block }: Directive): boolean {
  return (name === 'allow' || name === 'deny') && !block;
}

/**
 * `allow` and `deny` as the IP ACL of a policy. nginx takes the first match and the ACL prefers `deny`, so the result is
 * undefined if a `deny` follows an `allow`, other than `deny all`.
 */
export function toIpAcl(rules: readonly Directive[]): IpAcl | undefined {
  if (rules.length === 0) return undefined;
  const end = rules.findIndex(({ words }) => words[0] === 'all');
  const listed = end < 0 ? rules : rules.slice(0, end);
  const isOrdered = listed.every(
    ({ name }, index) => name === 'allow' || listed[index - 1]?.name !== 'allow',
  );
  const networks = (name: string) =>
    listed.filter((rule) => rule.name === name).flatMap(({ words }) => words);
  const [allow, deny] = [networks('allow'), networks('deny')];
  if (!isOrdered || [...allow, ...deny].some((network) => !parseIpRange(network))) return undefined;
  return {
    match: 'ordered',
    ...(allow.length > 0 && { allow }),
    ...(deny.length > 0 && { deny }),
    default: rules[end]?.name === 'deny' ? 'deny' : 'allow',
  };
}
