import { Type } from '@sinclair/typebox';

import { atField, detailed, type Message } from '../../../shared/causes/problem-message.js';
import { atomicList, type Described, objectName } from '../../../control-plane/apis/schema.js';
import { SecretBytes } from '../../../shared/util/secret-bytes.js';
import { type References, Unresolved } from '../../control-definition.js';
import { flag, header, requestPartList, unknownParts } from '../../schema-parts.js';
import { TOKEN_LOCATION, toTokenLocation } from '../jwt/definition.js';
import type { MethodDefinition } from '../method-definition.js';
import { type ApiKeyAuth, WITH_SCHEME } from './config.js';

export const apiKeySchema = Type.Optional(
  Type.Object(
    {
      keysFrom: atomicList(Type.Object({ name: objectName() }), {
        minItems: 1,
        maxItems: 64,
        description:
          'Secrets in the same namespace. The name of each entry is a caller, and its value is the key.',
      }),
      tokenFrom: Type.Optional(
        requestPartList(
          ['header', 'cookie', 'query'],
          [],
          'Where to look for the key, in order. Defaults to header:X-API-Key, then Authorization with the scheme ApiKey.',
        ),
      ),
      userHeader: header("The request header that passes the caller's name to the backend."),
      forwardCredentials: flag('Whether the key is forwarded to the backend. Defaults to false.'),
    },
    { description: 'Authentication with API keys.' },
  ),
);

type Spec = Described<typeof apiKeySchema>;

interface ApiKeySettings extends Omit<Spec, 'keysFrom'>, Pick<ApiKeyAuth, 'users'> {}

const FIELD = 'spec.authentication.apiKey';
/** What a client can send unchanged in a header. */
const USABLE_KEY = /^[!-~]{1,1024}$/;

export const apiKeyMethod: MethodDefinition<Spec, ApiKeySettings, ApiKeyAuth> = {
  field: 'apiKey',
  type: 'api-key',
  problems: ({ tokenFrom }) => unknownParts(`${FIELD}.tokenFrom`, tokenFrom, TOKEN_LOCATION),
  secrets: ({ keysFrom }) => keysFrom.map(({ name }) => name),
  resolve: ({ keysFrom, ...rest }, references) => ({ ...rest, users: readKeys(keysFrom, references) }),
  build: ({ users, tokenFrom, userHeader, forwardCredentials = false }) => ({
    type: 'api-key',
    users,
    locations: tokenFrom?.map(toTokenLocation) ?? [toTokenLocation('header:X-API-Key'), WITH_SCHEME],
    forwardCredentials,
    ...(userHeader !== undefined && { userHeader }),
  }),
  identityHeaders: ({ userHeader }) => (userHeader === undefined ? [] : [userHeader]),
};

/** A missing Secret or an unusable entry denies only its own callers. The policy is invalid if no key is left. */
function readKeys(secrets: Spec['keysFrom'], references: References): SecretBytes {
  const problems: Message[] = [];
  const entries = secrets.flatMap(({ name }) => entriesOf(name, references, problems));
  const keysByCaller = new Map<string, string>();
  for (const [key, owners] of Map.groupBy(entries, (entry) => entry.key)) {
    const [caller = '', other] = new Set(owners.map((owner) => owner.caller));
    const earlier = keysByCaller.get(caller);
    if (other !== undefined)
      problems.push(
        atField(`${FIELD}.keysFrom`, `${caller} and ${other} have the same key, which is therefore refused`),
      );
    else keysByCaller.set(caller, earlier === undefined ? key : `${earlier}\n${key}`);
  }
  const [problem] = problems;
  if (keysByCaller.size === 0)
    throw new Unresolved(problem ?? atField(`${FIELD}.keysFrom`, 'the Secrets have no keys'));
  if (problem !== undefined) references.reportUnresolved(problem);
  return new SecretBytes(JSON.stringify(Object.fromEntries(keysByCaller)));
}

function entriesOf(
  secret: string,
  references: References,
  problems: Message[],
): readonly { readonly caller: string; readonly key: string }[] {
  try {
    return Object.entries(references.secret(secret, `${FIELD}.keysFrom`)).flatMap(([caller, value]) => {
      // A key from a file usually ends with a line break, and may begin with a byte order mark.
      const key = value.trim();
      if (USABLE_KEY.test(key)) return [{ caller, key }];
      problems.push(
        atField(
          `${FIELD}.keysFrom`,
          `Secret ${references.namespace}/${secret}: the key of ${caller} must have 1 to 1024 ASCII characters without spaces`,
        ),
      );
      return [];
    });
  } catch (error) {
    if (!(error instanceof Unresolved)) throw error;
    problems.push(detailed(error));
    return [];
  }
}
