/** Decides which entry points get a listener, and applies their TLS and redirect settings to the routers. */

import type { MatchCondition } from '../../../../shared/formats/http/traefik-match.js';
import { Conversion, type NamespacedObject, type Workspace } from '../../conversion.js';
import {
  type EntryPointRedirect,
  type TraefikEntryPoint,
  linkTo,
  readSettings,
} from '../installation/entry-point-settings.js';
import { USUAL_PORTS } from '../installation/exposure.js';
import type { Installation } from '../installation/installations.js';
import { isHttp, readTls, type Router } from './routers.js';

export interface EntryPoint {
  readonly name: string;
  /** The port of the entry point's listener. */
  readonly port: number;
  readonly declared: TraefikEntryPoint | undefined;
  /** The entry point gets the routers that name no entry point. */
  readonly isDefault: boolean;
}

/** The fields of a router that forwards no request. */
export const WITHOUT_BACKENDS = { tls: undefined, middlewares: [], backends: {}, plainPorts: [] };

const CONDITION = { type: 'exact', isNegated: false, title: '' } as const;
const IS_GET: MatchCondition = { ...CONDITION, subject: 'method', value: 'GET' };
const IS_NO_CHALLENGE: MatchCondition = {
  ...CONDITION,
  subject: 'path',
  type: 'prefix',
  value: '/.well-known/acme-challenge/',
  isNegated: true,
};

/**
 * Returns the entry points that Traefik exposes, or `web` and `websecure` if its settings are incomplete. `--entry-point`
 * replaces the one with the same name, and the one with the same port unless a route names it.
 */
export function entryPointsOf(
  traefik: Installation | undefined,
  routers: readonly Router[],
  { settings }: Workspace,
): readonly EntryPoint[] {
  const overrides = [...settings.entryPoints];
  const exposed = traefik?.isComplete
    ? traefik.entryPoints.flatMap(({ name, ports }) => ports.map((port) => [name, port] as const))
    : [...USUAL_PORTS];
  const kept = exposed.filter(
    ([name, port]) =>
      !settings.entryPoints.has(name) &&
      (!overrides.some(([, other]) => other === port) ||
        routers.some((one) => one.entryPoints.includes(name))),
  );
  return [...kept, ...overrides].map(([name, port]) => {
    const found = traefik?.entryPoints.find((one) => one.name === name);
    const isDefault = found?.isDefault ?? (settings.entryPoints.has(name) || !hasRestrictions(traefik));
    return { name, port, isDefault, declared: traefik && found && { ...found, traefik } };
  });
}

/** Whether any entry point has a restriction, which a router on an assumed entry point would bypass. */
function hasRestrictions(traefik?: Installation): boolean {
  const restriction = /^entryPoints\.[^.]+\.(?:asDefault|http\.(?:middlewares|tls\.options))$/i;
  return traefik?.settings.names.some((name) => restriction.test(name)) ?? false;
}

export function isOn({ entryPoints }: Pick<Router, 'entryPoints'>, { name, isDefault }: EntryPoint): boolean {
  return entryPoints.length === 0 ? isDefault : entryPoints.includes(name);
}

/** Returns the scheme that clients expect from the name or port. Traefik serves both on one port, and a listener only one. */
export function usualSchemeOf({ name, port, declared }: EntryPoint): 'http' | 'https' | undefined {
  // `web` is plain HTTP even on port 443, because a load balancer may terminate TLS in front of it.
  if (name === 'web' && declared) return 'http';
  if (name === 'websecure' || port === USUAL_PORTS.get('websecure')) return 'https';
  return name === 'web' || port === USUAL_PORTS.get('web') ? 'http' : undefined;
}

/** If Traefik's settings are unknown, `websecure` gives TLS to all HTTP routers, as in its chart. */
export function givesTls(entryPoint: EntryPoint): boolean {
  return entryPoint.declared?.hasTls ?? usualSchemeOf(entryPoint) === 'https';
}

/** Applies the TLS settings of an entry point to an HTTP router that has none. */
export function withTlsOf(router: Router, entryPoint: EntryPoint): Router {
  const { declared } = entryPoint;
  if (router.tls || !isHttp(router) || !givesTls(entryPoint)) return router;
  if (!declared) return { ...router, tls: { isPassthrough: false, hasClosingOption: false } };
  const text = (name: string): string | undefined =>
    declared.traefik.settings.text(`${declared.prefix}.http.tls.${name}`);
  const option = text('options') ?? '';
  const spec = {
    certResolver: text('certResolver'),
    options: /^(?:default)?$/.test(option) ? undefined : linkTo(option),
  };
  const conversion = router.conversion.fork();
  return { ...router, conversion, tls: readSettings(declared, conversion, ['http.tls', spec], readTls) };
}

/** Returns the router that Traefik adds for a redirect. `source` names its HTTPRoute. */
export function redirectRouter(
  redirect: EntryPointRedirect,
  source: NamespacedObject,
  workspace: Workspace,
): Router {
  const { scheme, port, isPermanent, priority = Infinity, exemptsChallenges } = redirect;
  const conditions = exemptsChallenges ? [IS_NO_CHALLENGE] : [];
  const [ofGet, ofOthers] = isPermanent ? ([301, 308] as const) : ([302, 307] as const);
  return {
    source,
    path: 'the redirect',
    ...WITHOUT_BACKENDS,
    entryPoints: [],
    priority,
    alternatives: [[IS_GET, ...conditions], conditions],
    redirect: (method) => ({
      scheme: scheme === 'http' ? 'http' : 'https',
      ...(port !== USUAL_PORTS.get(scheme === 'http' ? 'web' : 'websecure') && { port }),
      statusCode: method === 'GET' ? ofGet : ofOthers,
    }),
    conversion: new Conversion(workspace, source.metadata.namespace),
  };
}
