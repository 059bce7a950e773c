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
          description: 'The key with one IP address or CIDR per line. # starts a comment.',
        }),
      },
      { description },
    ),
  );

/** Access control by client IP. */
export const ipAcl = Type.Optional(
  Type.Object(
    {
      allow: networks(1024, 'IP addresses and CIDRs to allow.'),
      deny: networks(1024, 'IP addresses and CIDRs to deny.'),
      allowFrom: networksFrom('Reads the list from a ConfigMap in the same namespace.'),
      denyFrom: networksFrom('Reads the list from a ConfigMap in the same namespace.'),
      match: Type.Optional(
        oneOf(['longest', 'ordered'], {
          description:
            'Which entry decides if several match: the most specific (longest, the default), or any deny before any allow (ordered).',
        }),
      ),
      default: Type.Optional(
        oneOf(['allow', 'deny'], {
          description:
            'The action for unlisted addresses. Defaults to deny if there is an allow list, and to allow otherwise.',
        }),
      ),
      source: Type.Optional(
        oneOf(['client_ip', 'peer'], {
          description:
            "The address to check: the client IP behind trusted proxies (client_ip, the default) or the connection's peer (peer).",
        }),
      ),
      status: Type.Optional(
        Type.Integer({
          minimum: 400,
          maximum: 599,
          description: 'The status for denied requests. Defaults to 403.',
        }),
      ),
    },
    { description: 'Allows or denies requests by IP address.' },
  ),
);
