import { type SessionPersistence, sessionSettingsOf } from '../apis/gateway/session-persistence.js';
import type { BackendSettings } from '../graph/policies/backends/backend-settings.js';
import type { RuleBackendSettings } from '../graph/policies/backends/backend-settings-resolver.js';
import type * as ir from '../../shared/ir/http.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import { toStickySession } from './backend-settings.js';
import { sessionName } from './session-name.js';

/** A rule has one session persistence: its own, or that of the first Service that has one. */
function stickySettings({ rule, backends }: RuleBackendSettings): BackendSettings {
  if (rule.sticky !== undefined) return rule;
  return [...backends.values()].find(({ sticky }) => sticky !== undefined) ?? rule;
}

/** Applies the cookie settings of policies, whichever object enabled the cookie. */
function withCookie(
  session: ir.SessionPersistence,
  settings: RuleBackendSettings | undefined,
): ir.SessionPersistence {
  const all = settings ? [settings.rule, ...settings.backends.values()] : [];
  const cookie = all.find((one) => one.sessionCookie)?.sessionCookie;
  return cookie && session.type === 'cookie'
    ? { ...session, cookie: { ...session.cookie, ...cookie } }
    : session;
}

/** The session persistence of a rule: its own, or else that from policies. */
export function toSession(
  { sessionPersistence, index }: { readonly sessionPersistence?: SessionPersistence; readonly index: number },
  route: string,
  settings: RuleBackendSettings | undefined,
): Pick<ir.HttpRule, 'sessionPersistence'> {
  if (!sessionPersistence) return settings ? ofPolicies(settings, { route, index }) : {};
  const { type, cookie, absoluteTimeout } = sessionPersistence;
  const { name, lifetimeType } = sessionSettingsOf(sessionPersistence);
  const absoluteTimeoutMs = absoluteTimeout === undefined ? undefined : parseDuration(absoluteTimeout);
  return {
    sessionPersistence: withCookie(
      {
        type: type === 'Header' ? 'header' : 'cookie',
        name: name ?? sessionName(`${route}/${index}`, type === 'Header' ? 'Header' : 'Cookie'),
        lifetime: lifetimeType === 'Permanent' ? 'permanent' : 'session',
        ...(absoluteTimeoutMs !== undefined && { absoluteTimeoutMs }),
        ...(cookie && { cookie: { path: cookie.path } }),
      },
      settings,
    ),
  };
}

function ofPolicies(
  settings: RuleBackendSettings,
  { route, index }: { readonly route: string; readonly index: number },
): Pick<ir.HttpRule, 'sessionPersistence'> {
  const chosen = stickySettings(settings);
  const sticky = toStickySession(chosen, `${route}/${index}`);
  if (!sticky || sticky.type === 'table') return sticky ? { sessionPersistence: sticky } : {};
  // A named cookie is shared by all rules, so its sessions are scoped to the route.
  const scope = chosen.stickyKey === undefined ? {} : { scope: route };
  return { sessionPersistence: withCookie({ ...sticky, ...scope }, settings) };
}
