import { type StaticDecode, Type } from '@sinclair/typebox';

import { JWT_ALGORITHMS } from '../../apis/policy/traffic/authentication/jwt.js';
import { list, named, section, value } from '../fields.js';
import { oneOf, readDuration, readFlag, readName, type Reader, readText } from '../readers.js';

const name = (meaning: string) => Type.Optional(value(readName, { meaning }));
const names = (meaning: string) => Type.Optional(list(value(readName, { meaning: '' }), { meaning }));
const flag = (meaning: string, otherwise: string) => Type.Optional(value(readFlag, { meaning, otherwise }));
const duration = (meaning: string, otherwise: string) =>
  Type.Optional(value(readDuration, { meaning, otherwise }));

const readAddress: Reader<string> = (given) =>
  typeof given === 'string' && /^https?:\/\//.test(given) && URL.canParse(given)
    ? { value: given }
    : { problem: 'must be an address, such as http://auth.internal:4180/oauth2/auth' };

const readAlgorithm = oneOf(
  JWT_ALGORITHMS,
  new Map(JWT_ALGORITHMS.map((each) => [each.toLowerCase(), each])),
);

const address = (meaning: string) => Type.Optional(value(readAddress, { meaning }));

/** `cookie:session`, or one of the plain words. */
function readPart(plain: readonly string[]): Reader<string> {
  const pattern = new RegExp(`^(${[...plain, '(header|cookie|query):.+'].join('|')})$`);
  const words = [...plain, 'header:<name>', 'cookie:<name>', 'query:<name>'];
  return (given) =>
    typeof given === 'string' && pattern.test(given)
      ? { value: given }
      : { problem: `must be ${words.join(', ')}` };
}

const loginSection = section(
  {
    showLoginForm: flag('browsers ask for the password', '`true`'),
    realm: name('what they show when they do'),
  },
  (given) => given,
);

const jwtSection = section(
  {
    issuer: name('what the claim `iss` has to be'),
    audiences: names('one of them has to be in the claim `aud`'),
    algorithms: Type.Optional(
      list(value(readAlgorithm, { meaning: '' }), {
        meaning: 'how tokens may be signed',
        otherwise: 'any but those with a shared key',
      }),
    ),
    keys_url: address('where the issuer publishes its keys'),
    keys_file: name('a file with its keys instead: a JSON Web Key Set or PEM. The file is followed'),
    ca_file: name('CA certificates that `keys_url` is verified with'),
    leeway: duration('how wrong clocks may be', '`30s`'),
    token_from: Type.Optional(
      list(value(readPart([]), { meaning: '' }), {
        meaning: 'where tokens are looked for: `header:`, `cookie:` or `query:` and a name',
        otherwise: '`[header:Authorization]`',
      }),
    ),
    required_claims: Type.Optional(
      named(list(value(readText, { meaning: '' }), { meaning: '' }), {
        named: 'claim',
        meaning: 'claims that tokens have to have, with one of the values that are listed',
      }),
    ),
    required_scopes: names('scopes that tokens have to have'),
    claim_headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'claim',
        meaning: 'request header that tells the backend the claim',
      }),
    ),
    user_claim: Type.Optional(value(readName, { meaning: 'claim that names the user', otherwise: '`sub`' })),
  },
  (given) => given,
  {},
);

const serviceSection = section(
  {
    url: value(readAddress, { meaning: 'what is asked about each request' }),
    ca_file: name('CA certificates that it is verified with'),
    method: Type.Optional(value(readName, { meaning: 'of the question', otherwise: '`GET`' })),
    timeout: duration('how long an answer may take', '`10s`'),
    request_headers: Type.Optional(
      list(value(readName, { meaning: '' }), {
        meaning: 'headers of the request that it is told',
        otherwise: 'all',
      }),
    ),
    set_headers: Type.Optional(
      named(value(readText, { meaning: '' }), { named: 'header', meaning: 'what it is told besides' }),
    ),
    response_headers: names('headers of its answer that the backend gets'),
    client_headers: Type.Optional(
      list(value(readName, { meaning: '' }), {
        meaning: 'headers of its answer that the client gets',
        otherwise: '`[Set-Cookie]`',
      }),
    ),
    user_header: name('header of its answer that names the user'),
    signin_url: name(
      'where clients are sent when it answers 401 ([authentication](../concepts/authentication.md))',
    ),
    signin_redirect_param: Type.Optional(
      value(readName, { meaning: 'parameter with the address to come back to', otherwise: '`rd`' }),
    ),
    cache_key: Type.Optional(
      list(value(readPart(['client_ip', 'host', 'method', 'path']), { meaning: '' }), {
        meaning:
          'requests that have these in common get the same answer for some time: `client_ip`, `host`, `method`, `path`, `header:`, `cookie:` or `query:` and a name',
      }),
    ),
    cache_duration: Type.Optional(
      named(value(readDuration, { meaning: '' }), {
        named: 'status',
        pattern: '^[2-4][0-9][0-9]$',
        mustBe: 'a status from 200 to 499',
        meaning: 'how long an answer with this status counts',
        otherwise: '`5m` for 200, 202 and 401',
      }),
    ),
    fail_open: flag('requests pass while it does not answer', '`false`'),
  },
  (given) => given,
  {},
);

const certificateSection = section(
  {
    required: flag('requests without a certificate that verifies are refused', '`true`'),
    ca_file: Type.Optional(
      value(readName, {
        meaning: 'CA certificates that they are verified with',
        otherwise: 'the Gateway has verified them',
      }),
    ),
    names: names('one of these subjectAltNames has to be in it; `*.a.example` is any name below'),
    subject: name('RE2 pattern for the whole subject, such as `CN=alice,O=Example`'),
    headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'part',
        pattern: '^(verification|subject|issuer|subjectAltNames|serialNumber|fingerprint|certificate)$',
        mustBe:
          'one of verification, subject, issuer, subjectAltNames, serialNumber, fingerprint, certificate',
        meaning: 'request header that tells the backend a part of it',
      }),
    ),
    refusal_url: address('where clients are sent that are refused'),
  },
  (given) => given,
  {},
);

const authenticatorSection = section(
  {
    provider: value(oneOf(['basic', 'jwt', 'auth_request', 'client_certificate']), {
      default: 'basic',
      meaning:
        '`basic` name and password, `jwt` bearer tokens, `auth_request` a service that is asked, `client_certificate` TLS',
    }),
    users: Type.Optional(
      named(value(readText, { meaning: '' }), {
        named: 'user',
        meaning: 'password of a user: a hash as htpasswd writes it, or the password itself',
      }),
    ),
    users_file: name('likewise, from a file, which is followed'),
    users_file_format: value(oneOf(['htpasswd', 'csv']), {
      default: 'htpasswd',
      meaning: '`htpasswd`: `user:hash` on each line, `csv`: `user,password`',
    }),
    proxy_preserve: Type.Optional(
      value(readFlag, {
        meaning: 'the backend gets the credentials as well',
        otherwise: '`true` for `jwt`, else `false`',
      }),
    ),
    user_header: name('request header that tells the backend the name of the user (`basic`)'),
    observe_only: value(readFlag, {
      default: false,
      meaning: 'who it is goes to log and backend, and nobody is kept out',
    }),
    config: Type.Optional(loginSection),
    jwt: Type.Optional(jwtSection),
    auth_request: Type.Optional(serviceSection),
    client_certificate: Type.Optional(certificateSection),
  },
  (given) => given,
);

export const authenticatorsSection = named(authenticatorSection, {
  named: 'name',
  isLive: true,
  default: {},
});

/** An authenticator as the file has it; what its files hold is read by whoever follows them. */
export type AuthenticatorOptions = StaticDecode<typeof authenticatorSection>;
