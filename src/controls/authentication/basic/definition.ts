import { Type } from '@sinclair/typebox';

import { atField, invalidObject } from '../../../shared/causes/problem-message.js';
import { type Described, objectName } from '../../../control-plane/apis/schema.js';
import {
  parseHtpasswd,
  type PasswordList,
  passwordsOf,
} from '../../../shared/formats/credentials/htpasswd.js';
import { named, optional, value } from '../../../shared/formats/options/fields.js';
import { oneOf, readName, readText } from '../../../shared/formats/options/readers.js';
import { defined } from '../../../shared/util/collections/collections.js';
import { SecretBytes } from '../../../shared/util/secret-bytes.js';
import { type References, Unresolved } from '../../control-definition.js';
import { flag, header, text } from '../../schema-parts.js';
import { DEFAULT_REALM, type MethodDefinition } from '../method-definition.js';
import type { MethodOptions, ReadFile } from '../options.js';
import type { BasicAuth } from './config.js';

export const basicSchema = Type.Optional(
  Type.Object(
    {
      usersFrom: Type.Object(
        { name: objectName() },
        {
          description:
            'A Secret in the same namespace, with an htpasswd file under the key auth or one key per user with the password hash.',
        },
      ),
      realm: text('The realm that browsers show in the password prompt. Defaults to "Restricted".', 256),
      userHeader: header('The request header that passes the username to the backend.'),
      forwardCredentials: flag(
        'Whether the Authorization header is forwarded to the backend. Defaults to false.',
      ),
    },
    { description: 'Basic authentication with a username and password (RFC 7617).' },
  ),
);

export const basicKeys = {
  users: Type.Optional(
    named(value(readText, { meaning: '' }), {
      named: 'user',
      meaning: "The user's password, as an htpasswd hash or in plaintext.",
    }),
  ),
  users_file: optional(readName, 'A file of users. Reloaded when it changes.'),
  users_file_format: value(oneOf(['htpasswd', 'csv']), {
    default: 'htpasswd',
    meaning: 'The format of `users_file`: `htpasswd` (`user:hash`) or `csv` (`user,password`).',
  }),
  user_header: optional(readName, 'The request header that passes the username to the backend (`basic`).'),
};

type Options = MethodOptions<typeof basicKeys>;
type Spec = Described<typeof basicSchema>;

interface BasicSettings extends Omit<Spec, 'usersFrom'> {
  /** A JSON object: user → stored password. */
  readonly users: SecretBytes;
  /** Whether browsers should prompt for a password. Default: true. */
  readonly prompt?: boolean;
}

export const basicMethod: MethodDefinition<Spec, BasicSettings, BasicAuth, Options> = {
  field: 'basic',
  type: 'basic-auth',
  secrets: ({ usersFrom }) => [usersFrom.name],
  resolve: resolveBasic,
  build: toBasic,
  identityHeaders: ({ userHeader }) => (userHeader === undefined ? [] : [userHeader]),
  config: { provider: 'basic', files: ({ users_file: file }) => [file], read: basicOf },
};

function resolveBasic({ usersFrom, ...rest }: Spec, references: References): BasicSettings {
  const field = 'spec.authentication.basic.usersFrom';
  const data = references.secret(usersFrom.name, field);
  const rules = { allowPlain: false };
  // Envoy Gateway keeps the file under .htpasswd, and Traefik under the only key. No password hash contains a colon.
  const [first, ...others] = Object.values(data);
  const file =
    data['auth'] ??
    data['.htpasswd'] ??
    (others.length === 0 && first?.includes(':') === true ? first : undefined);
  const { users, problems } = file === undefined ? passwordsOf(data, rules) : parseHtpasswd(file, rules);
  const [problem = 'contains no users'] = problems;
  const warning = atField(
    field,
    invalidObject('Secret', `${references.namespace}/${usersFrom.name}`, `: ${problem}`),
  );
  // A malformed line denies only its own user. The file is invalid only if no user is left.
  if (users.size === 0) throw new Unresolved(warning);
  if (problems.length > 0) references.reportSkipped('UserIgnored', warning);
  return { ...rest, users: new SecretBytes(JSON.stringify(Object.fromEntries(users))) };
}

function toBasic(settings: BasicSettings): BasicAuth {
  const { users, userHeader, realm = DEFAULT_REALM, prompt = true, forwardCredentials = false } = settings;
  return {
    type: 'basic-auth',
    realm,
    users,
    prompt,
    forwardCredentials,
    ...(userHeader !== undefined && { userHeader }),
  };
}

function basicOf(options: Options, readFile: ReadFile): BasicSettings {
  const { user_header: userHeader, config = {}, observe_only: isObserver } = options;
  return {
    users: new SecretBytes(JSON.stringify(Object.fromEntries(usersOf(options, readFile)))),
    forwardCredentials: options.proxy_preserve ?? isObserver,
    ...defined({ realm: config.realm, prompt: config.showLoginForm, userHeader }),
  };
}

function usersOf(
  { users = {}, users_file: file, users_file_format: format }: Options,
  readFile: ReadFile,
): ReadonlyMap<string, string> {
  const rules = { allowPlain: true };
  const lists = [passwordsOf(users, rules)];
  if (file !== undefined) {
    const text = readFile(file);
    lists.push(format === 'csv' ? passwordsOf(readPairs(text), rules) : parseHtpasswd(text, rules));
  }
  const all = new Map(lists.toReversed().flatMap((list: PasswordList) => [...list.users]));
  const [problem] = lists.flatMap(({ problems }) => problems);
  if (problem !== undefined) throw new Error(`invalid users: ${problem}`);
  if (all.size === 0) throw new Error('must define at least one user in users or users_file');
  return all;
}

/** `user,password` on each line. */
function readPairs(text: string): Readonly<Record<string, string>> {
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('#'));
  return Object.fromEntries(
    lines.map((line) => {
      const comma = line.indexOf(',');
      return comma < 0 ? [line, ''] : [line.slice(0, comma).trim(), line.slice(comma + 1).trim()];
    }),
  );
}
