import type { IpAcl } from '../../ir/access-control.js';

/** The settings of an IP ACL, from a policy or from the configuration file. */
export type IpAclInput = { readonly [K in keyof Omit<IpAcl, 'key' | 'type'>]?: IpAcl[K] | undefined };

export const IP_ACL_DEFAULTS = {
  match: 'longest',
  source: 'client_ip',
  action: 'reject',
  status: 403,
} as const;

/** An allow list, even an empty one, denies unlisted addresses by default. */
export function toIpAcl(key: string, input: IpAclInput): IpAcl {
  const { allow, deny = [] } = input;
  const { match = IP_ACL_DEFAULTS.match, source = IP_ACL_DEFAULTS.source } = input;
  const { action = IP_ACL_DEFAULTS.action, status = IP_ACL_DEFAULTS.status } = input;
  const otherwise = input.default ?? (allow ? 'deny' : 'allow');
  return { key, type: 'ip-acl', allow: allow ?? [], deny, match, default: otherwise, source, action, status };
}
