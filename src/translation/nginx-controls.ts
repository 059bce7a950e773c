import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { AccessControl } from '../ir/access-control.js';
import type { HttpRule } from '../ir/http.js';
import { comesBack } from './comes-back.js';

/** Runs first of all, so that no access control or snippet sees such a header. */
export function toUnderscoreFilters(policies: readonly TricksterTrafficNode[]): readonly AccessControl[] {
  return policies.some(({ settings }) => settings.nginx?.dropUnderscoreHeaders === true)
    ? [UNDERSCORE_FILTER]
    : [];
}

const UNDERSCORE_FILTER: AccessControl = { key: 'underscore-headers', type: 'underscore-headers' };

/** Runs before the access controls of its policy, like nginx's rewrite phase. */
export function toSnippetControls(
  { id, settings }: TricksterTrafficNode,
  rule: Pick<HttpRule, 'filters'>,
): readonly AccessControl[] {
  const program = settings.nginx?.program;
  if (!program) return [];
  const keepsPath = comesBack(rule);
  return [{ key: `snippets/${id}${keepsPath ? '/redirect' : ''}`, type: 'snippets', program, keepsPath }];
}

/** Runs after all access controls and rewriters. One control serves every policy of the rule. */
export function toProxyHeaderControls(policies: readonly TricksterTrafficNode[]): readonly AccessControl[] {
  return policies.some(({ settings }) => settings.nginx?.program) ? [PROXY_HEADERS] : [];
}

const PROXY_HEADERS: AccessControl = { key: 'snippet-proxy-headers', type: 'snippet-proxy-headers' };

/** A snippet can respond by itself, so the access controls of the other policies come before it. */
export function withSnippetsLast(policies: readonly TricksterTrafficNode[]): readonly TricksterTrafficNode[] {
  const rank = ({ settings }: TricksterTrafficNode): number => Number(settings.nginx?.program !== undefined);
  return policies.toSorted((a, b) => rank(a) - rank(b));
}
