import { Type } from '@sinclair/typebox';

import type { IpAcl } from '../../ir/access-control.js';
import { list, named, section, value } from '../fields.js';
import { integerWithin, oneOf, readAddressRange, readName } from '../readers.js';

/** An access list; what its files hold is read by whoever follows them. */
export interface IpAclOptions extends Omit<IpAcl, 'key' | 'type'> {
  readonly allowFile?: string;
  readonly denyFile?: string;
}

const ranges = (meaning: string) =>
  Type.Optional(list(value(readAddressRange, { meaning: '' }), { meaning }));

const ipAclSection = section(
  {
    allow: ranges('addresses and ranges that are let in'),
    deny: ranges('addresses and ranges that are kept out'),
    allow_file: Type.Optional(
      value(readName, {
        meaning:
          'likewise, from a file with an address or range on each line; `#` begins a comment. The file is followed',
      }),
    ),
    deny_file: Type.Optional(value(readName, { meaning: 'likewise' })),
    match: value(oneOf(['longest', 'ordered']), {
      default: 'longest',
      meaning:
        'what decides about an address in several ranges: `longest` the smallest range, `ordered` any that is denied before any that is allowed',
    }),
    default: Type.Optional(
      value(oneOf(['allow', 'deny']), {
        otherwise: '`deny` where something is allowed, else `allow`',
        meaning: 'what holds for other addresses',
      }),
    ),
    source: value(oneOf(['client_ip', 'peer']), {
      default: 'client_ip',
      meaning: 'whose address: `client_ip` the client behind `trusted_proxies`, `peer` whoever has connected',
    }),
    action: value(oneOf(['reject', 'drop']), {
      default: 'reject',
      meaning: '`reject` answers with `status`, `drop` ends the connection without an answer',
    }),
    status: value(integerWithin(400, 599), { default: 403, meaning: 'what those that are kept out get' }),
  },
  ({ allow_file: allowFile, deny_file: denyFile, ...given }): IpAclOptions => ({
    allow: given.allow ?? [],
    deny: given.deny ?? [],
    match: given.match,
    default: given.default ?? (given.allow || allowFile !== undefined ? 'deny' : 'allow'),
    source: given.source,
    action: given.action,
    status: given.status,
    ...(allowFile !== undefined && { allowFile }),
    ...(denyFile !== undefined && { denyFile }),
  }),
);

export const ipAclsSection = named(ipAclSection, { named: 'name', isLive: true, default: {} });
