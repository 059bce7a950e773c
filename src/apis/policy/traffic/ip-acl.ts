import { Type } from '@sinclair/typebox';

import { objectName, oneOf } from '../../schema.js';
import { networks } from './networks.js';

const networksFrom = (description: string) =>
  Type.Optional(
    Type.Object(
      {
        name: objectName(),
        key: Type.String({
          default: 'networks',
          minLength: 1,
          maxLength: 253,
          description: 'Holds an address or CIDR on each line; what follows # is a comment.',
        }),
      },
      { description },
    ),
  );

/** Who may come in, by address. */
export const ipAcl = Type.Optional(
  Type.Object(
    {
      allow: networks(1024, 'Addresses and CIDRs that are let in.'),
      deny: networks(1024, 'Addresses and CIDRs that are kept out.'),
      allowFrom: networksFrom('Likewise, from a ConfigMap of the same namespace.'),
      denyFrom: networksFrom('Likewise, from a ConfigMap of the same namespace.'),
      match: Type.Optional(
        oneOf(['longest', 'ordered'], {
          description:
            'Which range decides about an address in several: the smallest (longest, the default), or one of deny before any of allow (ordered).',
        }),
      ),
      default: Type.Optional(
        oneOf(['allow', 'deny'], {
          description: 'What holds for other addresses. Omitted: deny where allow is given, else allow.',
        }),
      ),
      source: Type.Optional(
        oneOf(['client_ip', 'peer'], {
          description:
            'Whose address: the client behind trusted proxies (client_ip, the default), or whoever has connected (peer).',
        }),
      ),
      status: Type.Optional(
        Type.Integer({
          minimum: 400,
          maximum: 599,
          description: 'What those that are kept out are answered; 403 when omitted.',
        }),
      ),
    },
    { description: 'Which addresses are let in.' },
  ),
);
