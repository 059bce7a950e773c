import { Type } from '@sinclair/typebox';

import { atField, invalidObject } from '../../../shared/causes/problem-message.js';
import { type Described, objectName } from '../../../control-plane/apis/schema.js';
import { SecretBytes } from '../../../shared/util/secret-bytes.js';
import { type References, Unresolved } from '../../control-definition.js';
import type { MethodDefinition } from '../method-definition.js';
import type { DigestAuth } from './config.js';

export const digestSchema = Type.Optional(
  Type.Object(
    {
      usersFrom: Type.Object(
        { name: objectName() },
        { description: 'A Secret in the same namespace with an htdigest file under the key auth.' },
      ),
      realm: Type.String({
        maxLength: 256,
        pattern: '^[ -~]+$',
        form: 'an ASCII string',
        description: 'The realm that the htdigest entries were created for.',
      }),
    },
    { description: 'Digest authentication with MD5 (RFC 7616), for clients that support nothing else.' },
  ),
);

type Spec = Described<typeof digestSchema>;

type DigestSettings = Omit<DigestAuth, 'type'>;

export const digestMethod: MethodDefinition<Spec, DigestSettings, DigestAuth> = {
  field: 'digest',
  type: 'digest-auth',
  secrets: ({ usersFrom }) => [usersFrom.name],
  resolve: resolveDigest,
  build: (settings) => ({ type: 'digest-auth', ...settings }),
  identityHeaders: () => [],
};

function resolveDigest({ usersFrom, realm }: Spec, references: References): DigestSettings {
  const field = 'spec.authentication.digest.usersFrom';
  const data = references.secret(usersFrom.name, field);
  const text =
    data['auth'] ??
    Object.entries(data)
      .map((entry) => entry.join(':'))
      .join('\n');
  const users = parseHtdigest(text, realm);
  if (users.size === 0)
    throw new Unresolved(
      atField(
        field,
        invalidObject(
          'Secret',
          `${references.namespace}/${usersFrom.name}`,
          ` has no htdigest entry for the realm "${realm}"`,
        ),
      ),
    );
  return { realm, users: new SecretBytes(JSON.stringify(Object.fromEntries(users))) };
}

/** The users of one realm in the lines `user:realm:hash` of an htdigest file; the first line of a user counts. */
function parseHtdigest(text: string, realm: string): ReadonlyMap<string, string> {
  const users = new Map<string, string>();
  for (const line of text.split('\n')) {
    const [, user = '', ofLine, hash = ''] = /^([^:#][^:]*):(.*):([0-9a-f]{32})$/i.exec(line.trim()) ?? [];
    if (ofLine === realm && !users.has(user)) users.set(user, hash.toLowerCase());
  }
  return users;
}
