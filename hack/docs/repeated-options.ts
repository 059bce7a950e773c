/** Links the keys of the configuration file that are described elsewhere to their description. */
import type { TSchema } from '@sinclair/typebox';

import { TricksterTrafficPolicySchema } from '../../src/control-plane/apis/policy/traffic/trickster-traffic-policy.js';
import { fieldRows } from './field-rows.js';
import type { OptionRow } from './option-rows.js';
import { sectionOf } from './policy-reference.js';
import { TRAFFIC_SECTIONS } from './policy-sections.js';

/** By group of keys: the field of a traffic policy that it mirrors, and the keys that mean the same in both. */
const AS_IN_POLICY: Readonly<Record<string, readonly [field: string, keys: string]>> = {
  'ip_acls.<name>': ['ipACL', 'allow deny match default source status'],
  'wafs.<name>': [
    'waf',
    `mode core_rule_set paranoia_level threshold allowed_methods allowed_content_types additional_content_types
    applications exclusions max_body_size_bytes max_upload_size_bytes partial_inspection fail_open inspect_cache_hits
    before_rewrite`,
  ],
  'authenticators.<name>.jwt': [
    'authentication.jwt',
    'issuer audiences leeway required_scopes claim_headers user_claim allow_id_tokens',
  ],
  'authenticators.<name>.oidc': [
    'authentication.oidc',
    `client_id client_auth_method authorization_parameters scopes redirect_url logout_path back_channel_logout_path
    logout_url post_logout_url cookie_domain session_lifetime leeway claim_headers user_claim forward_access_token
    token_origin user_info_origin`,
  ],
  'authenticators.<name>.auth_request': [
    'authentication.service',
    'method timeout request_headers credential_headers set_headers response_headers client_headers user_header fail_open',
  ],
  'authenticators.<name>.client_certificate': [
    'authentication.clientCertificate',
    'required names subject refusal_url',
  ],
};

const POLICY: TSchema = TricksterTrafficPolicySchema.properties.spec;
const POLICY_FIELDS = new Map(fieldRows(POLICY).map((row) => [row.path.toLowerCase(), row]));

/** The meaning of the key, or a link to the key or policy field that has the same one. */
export function meaningOf({ key, default: value, meaning }: OptionRow): string {
  const group = key.slice(0, key.lastIndexOf('.'));
  const name = key.slice(group.length + 1);
  if (group === 'healthchecks.<name>') return `See [\`healthcheck.${name}\`](#healthcheck).`;

  const [parent = '', list = ''] = AS_IN_POLICY[group] ?? [];
  if (!list.split(/\s+/).includes(name)) return meaning;
  const field = POLICY_FIELDS.get(`${parent}.${name.replace(/_bytes$|_/g, '')}`.toLowerCase());
  if (!field || !(value.match(/[\w./-]+/g) ?? []).every((word) => field.meaning.includes(word)))
    throw new Error(`${key} has no field with the same default under ${parent} of the traffic policy`);
  const anchor = sectionOf(field.path, TRAFFIC_SECTIONS).replace('.', '').toLowerCase();
  return `See [\`${field.path}\`](traffic-policy.md#${anchor}).`;
}
