/**
 * Warns where `bypass.cookies: ['*']` seems to keep the pages of logged-in users out of the cache, and does not: the
 * wildcard spares the gateway's own OpenID Connect cookies.
 */
import { atField } from '../../shared/causes/problem-message.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import type { HttpRule } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { sameItems } from '../graph/memory/memo.js';
import { type PlannedEvent, warning } from '../planning/events.js';
import type { RouteWriter } from './routes.js';

const MESSAGE =
  "bypass.cookies: ['*'] does not match the gateway's OpenID Connect cookies, so users share responses that say public or s-maxage. Add trickster-oidc-* and __Host-trickster-oidc-* to that list, or set key.authenticated (Private keeps this behavior)";

type Served = Pick<ProxyConfiguration, 'routes' | 'policies' | 'accessControls'>;

export class CachedLogins {
  #inputs: readonly unknown[] = [];
  #events: readonly PlannedEvent[] = [];

  eventsOf(served: Served, writer: RouteWriter): readonly PlannedEvent[] {
    const inputs = [served.routes, served.policies, served.accessControls];
    if (!sameItems(inputs, this.#inputs)) this.#events = findEvents(served, writer);
    this.#inputs = inputs;
    return this.#events;
  }
}

function findEvents({ policies, accessControls }: Served, writer: RouteWriter): readonly PlannedEvent[] {
  const sparing = policies.filter(sparesLogins);
  const logins = new Set(sparing.length > 0 ? accessControls.filter(hasSessions).map(({ key }) => key) : []);
  if (logins.size === 0) return [];
  const isAffected = (rule: HttpRule, policyKey: string): boolean =>
    rule.accessControls?.some((key) => logins.has(key)) === true &&
    rule.backends.some(({ policy = rule.policy }) => policy === policyKey);
  return sparing.flatMap(({ key }) =>
    writer.usersOfPolicy(key).flatMap(({ ref, route }) => {
      const rule = route.rules.find((one) => isAffected(one, key));
      return rule ? [warning(ref, 'CacheNotBypassed', atField(`spec.rules[${rule.index}]`, MESSAGE))] : [];
    }),
  );
}

/** A policy that sets `key.authenticated`, or names the login cookies, has decided about them. */
function sparesLogins(policy: CachePolicy): boolean {
  const { bypassCookies = [], bypassExceptCookies = [], bypassHeaders = [], keyHeaders } = policy;
  return (
    policy.handler === 'proxycache' &&
    bypassCookies.includes('*') &&
    policy.keyAuthenticated === undefined &&
    ![...bypassHeaders, ...keyHeaders].includes('cookie') &&
    // The prefix depends on the client's scheme, so one of the two names alone may match nothing.
    !['trickster-', '__Host-trickster-'].every((prefix) =>
      bypassCookies.some((name) => name.startsWith(prefix)),
    ) &&
    !bypassExceptCookies.some((name) => name.includes('trickster-'))
  );
}

function hasSessions(control: AccessControl): boolean {
  return control.type === 'authentication' && control.ways.some(({ type }) => type === 'oidc');
}
