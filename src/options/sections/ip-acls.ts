import { Type } from '@sinclair/typebox';

import { IP_ACL_DEFAULTS, type IpAclInput } from '../../translation/controls/ip-acl.js';
import { list, named, section, value } from '../fields.js';
import { integerWithin, oneOf, readAddressRange, readName } from '../readers.js';

/** An access list. The files that it names are read by their watcher. */
export interface IpAclOptions extends IpAclInput {
  readonly allowFile?: string;
  readonly denyFile?: string;
}

const ranges = (meaning: string) =>
  Type.Optional(list(value(readAddressRange, { meaning: '' }), { meaning }));

const ipAclSection = section(
  {
    allow: ranges('IP addresses and CIDRs to allow.'),
    deny: ranges('IP addresses and CIDRs to deny.'),
    allow_file: Type.Optional(
      value(readName, {
        meaning:
          'A file with one IP address or CIDR per line; `#` starts a comment. Reloaded when it changes.',
      }),
    ),
    deny_file: Type.Optional(value(readName, { meaning: 'A deny list in the same format as `allow_file`.' })),
    match: value(oneOf(['longest', 'ordered']), {
      default: IP_ACL_DEFAULTS.match,
      meaning:
        'Which entry decides if several match: the most specific (`longest`), or any deny before any allow (`ordered`).',
    }),
    default: Type.Optional(
      value(oneOf(['allow', 'deny']), {
        otherwise: '`deny` if there is an allow list, otherwise `allow`',
        meaning: 'The action for unlisted addresses.',
      }),
    ),
    source: value(oneOf(['client_ip', 'peer']), {
      default: IP_ACL_DEFAULTS.source,
      meaning:
        "The address to check: the client IP behind `trusted_proxies` (`client_ip`) or the connection's peer (`peer`).",
    }),
    action: value(oneOf(['reject', 'drop']), {
      default: IP_ACL_DEFAULTS.action,
      meaning: '`reject` responds with `status`. `drop` closes the connection without a response.',
    }),
    status: value(integerWithin(400, 599), {
      default: IP_ACL_DEFAULTS.status,
      meaning: 'The status for denied requests.',
    }),
  },
  ({ allow_file: allowFile, deny_file: denyFile, ...given }): IpAclOptions => ({
    ...given,
    ...(allowFile !== undefined && { allowFile }),
    ...(denyFile !== undefined && { denyFile }),
  }),
);

export const ipAclsSection = named(ipAclSection, { named: 'name', isLive: true, default: {} });
