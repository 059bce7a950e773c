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
  'rate_limiters.<name>': ['rateLimits[]', 'count except_addresses status'],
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

/** Returns the cells of the table. The keys of a group that are described elsewhere share one row. */
export function optionCells(rows: readonly OptionRow[]): readonly (readonly string[])[] {
  const described = rows.map((row) => ({ ...row, link: linkOf(row) }));
  return [...Map.groupBy(described, ({ key, link }) => link ?? key).values()].map((members) => {
    const keys = members.map(({ key }) => `\`${key}\``).join(', ');
    const [first] = members;
    return first?.link === undefined
      ? [keys, first?.default ?? '', first?.meaning ?? '']
      : [keys, '', `The meanings and defaults are those of ${first.link}.`];
  });
}

/** Returns a link to the section or policy field that describes the key, if there is one. */
function linkOf({ key, default: value }: OptionRow): string | undefined {
  const group = key.slice(0, key.lastIndexOf('.'));
  const name = key.slice(group.length + 1);
  if (group === 'healthchecks.<name>') return '[`healthcheck`](#healthcheck)';

  const [parent = '', list = ''] = AS_IN_POLICY[group] ?? [];
  if (!list.split(/\s+/).includes(name)) return undefined;
  const field = POLICY_FIELDS.get(`${parent}.${name.replace(/_bytes$|_/g, '')}`.toLowerCase());
  if (!field || !(value.match(/[\w./-]+/g) ?? []).every((word) => field.meaning.includes(word)))
    throw new Error(`${key} has no field with the same default under ${parent} of the traffic policy`);
  const section = sectionOf(field.path, TRAFFIC_SECTIONS);
  return `a policy's [\`${section}\`](traffic-policy.md#${section.replace('.', '').toLowerCase()})`;
}
