/** OpenID Connect policies that apply to one rule, and cannot both work as written. */
import { loginOf } from '../../../../controls/authentication/definition.js';
import { type OidcSettings, pathsOf } from '../../../../controls/authentication/oidc/definition.js';
import type { KeySet } from '../counted-keys.js';
import type { TricksterTrafficNode } from './trickster-traffic-node.js';

/** One key for each policy and each of its conflicts: the policy's ID, a space, and the message. */
export function loginConflictKeys(policies: readonly TricksterTrafficNode[]): readonly string[] {
  if (policies.length < 2) return [];
  const logins = policies.flatMap(({ id, settings }) => {
    const login = loginOf(settings.authentication);
    return login ? [{ id, login }] : [];
  });
  return logins.flatMap((one) =>
    logins.flatMap((other) => {
      const problem = one === other ? undefined : loginConflictOf(one.login, other.login);
      return problem === undefined
        ? []
        : [`${one.id} TricksterTrafficPolicy ${other.id} applies to the same rule and ${problem}`];
    }),
  );
}

/** Says why two policies cannot both work as written on one rule. */
function loginConflictOf(one: OidcSettings, other: OidcSettings): string | undefined {
  const [own, others] = [pathsOf(one), pathsOf(other)];
  for (const [use, path] of own) {
    const [otherUse] = [...others].find((entry) => entry[1] === path && entry[0] !== use) ?? [];
    if (otherUse !== undefined && others.get(use) !== path)
      return `uses ${path} as its ${otherUse} path, and this policy as its ${use} path; change one of them`;
  }
  if (own.get('logout') === others.get('logout') && one.issuer !== other.issuer)
    return "has the same logout path but another issuer, so a logout ends only one provider's session; change one logoutPath";
  return one.forwardAccessToken === true && other.forwardAccessToken === true
    ? 'also sets forwardAccessToken, and the backend gets only one token; set it in one policy'
    : undefined;
}

const messagesByKeys = new WeakMap<KeySet, ReadonlyMap<string, string>>();

/** The alphabetically first message of each policy, by its ID. The map keeps its identity while the keys do. */
export function loginConflictMessages(keys: KeySet): ReadonlyMap<string, string> {
  const known = messagesByKeys.get(keys);
  if (known) return known;
  const messages = new Map<string, string>();
  for (const key of [...keys.keys()].sort().reverse()) {
    const space = key.indexOf(' ');
    messages.set(key.slice(0, space), key.slice(space + 1));
  }
  messagesByKeys.set(keys, messages);
  return messages;
}
