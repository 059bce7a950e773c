/** The keys of an OpenID Connect authenticator in the configuration file. */

import { Type } from '@sinclair/typebox';

import {
  list,
  named,
  optional,
  optionalList,
  section,
  value,
} from '../../../shared/formats/options/fields.js';
import {
  oneOf as readOneOf,
  readDuration,
  type Reader,
  readFlag,
  readName,
  readText,
} from '../../../shared/formats/options/readers.js';
import { readAddress } from '../options.js';

export const CLIENT_AUTH_METHODS = ['client_secret_basic', 'client_secret_post', 'none'] as const;

const readPath: Reader<string> = (given) =>
  typeof given === 'string' && /^\/[\w.~/-]*$/.test(given)
    ? { value: given }
    : { problem: 'must be a path, such as /oauth2/logout' };

const readRedirect: Reader<string> = (given) =>
  String(given).startsWith('/') ? readPath(given) : readAddress(given);

const oidcSection = section(
  {
    issuer: value(readAddress, { meaning: 'The issuer URL, from which the endpoints are discovered.' }),
    client_id: value(readName, { meaning: 'The client ID at the provider.' }),
    client_secret_file: optional(
      readName,
      'A file with the client secret. Reloaded when it changes. A public client has none.',
    ),
    client_auth_method: optional(
      readOneOf(CLIENT_AUTH_METHODS),
      'How the client authenticates at the token endpoint: `client_secret_basic`, `client_secret_post` or `none`.',
      '`client_secret_post` if the provider lists it',
    ),
    authorization_parameters: Type.Optional(
      named(value(readText, { meaning: '' }), {
        named: 'parameter',
        meaning: 'An additional query parameter of the authorization request.',
      }),
    ),
    scopes: optionalList(readName, 'The scopes to request in addition to `openid`.', '`[profile, email]`'),
    redirect_url: optional(
      readRedirect,
      "The redirect URI, or its path on the request's host.",
      '`/oauth2/callback`',
    ),
    logout_path: optional(readPath, 'The path that ends the session.', '`/oauth2/logout`'),
    back_channel_logout_path: optional(readPath, "The path that receives the provider's logout tokens."),
    logout_url: optional(
      readAddress,
      "The URL that a logout redirects to instead of the provider's end-session endpoint.",
    ),
    post_logout_url: optional(readAddress, 'Where users go after logout.'),
    cookie_domain: optional(readName, 'Shares the session among all hosts in this domain.'),
    session_lifetime: optional(readDuration, 'The time after which a user must sign in again.', '`24h`'),
    leeway: optional(readDuration, 'The allowed clock skew.', '`60s`'),
    required_claims: Type.Optional(
      named(list(value(readText, { meaning: '' }), { meaning: '' }), {
        named: 'claim',
        meaning: 'The ID token or UserInfo must have this claim, with one of the listed values.',
      }),
    ),
    claim_headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'claim',
        meaning: 'The request header that carries this claim to the backend.',
      }),
    ),
    user_claim: optional(readName, 'The claim with the username.', '`sub`'),
    forward_access_token: optional(
      readFlag,
      'Sends the access token to the backend as a bearer token.',
      '`false`',
    ),
    token_origin: optional(readAddress, "The origin of the token endpoint, if it is not the issuer's."),
    user_info_origin: optional(
      readAddress,
      "The origin of the UserInfo endpoint, if it is neither the issuer's nor `token_origin`.",
    ),
    ca_file: optional(readName, "CA certificates that verify the provider's certificate."),
  },
  (given) => given,
  {},
);

export const oidcKeys = { oidc: Type.Optional(oidcSection) };
