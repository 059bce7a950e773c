/** Converts what an entry point adds to all of its HTTP routers: Middlewares, TLS, a redirect and a timeout. */

import { printDuration } from '../../../../control-plane/ingress/annotations/nginx/print-duration.js';
import { parseDuration } from '../../../../shared/util/text/duration.js';
import { Conversion, type Fields, type SourceObject, type Workspace } from '../../conversion.js';
import { SpecReader } from '../../spec-reader.js';
import { followLink } from '../references.js';
import type { DeclaredEntryPoint, Installation } from './installations.js';

/** An entry point of a Traefik whose settings are known. */
export interface TraefikEntryPoint extends DeclaredEntryPoint {
  readonly traefik: Installation;
}

export interface EntryPointRedirect {
  readonly scheme: string;
  readonly port: number;
  readonly isPermanent: boolean;
  /** The priority is undefined if the redirect precedes every router. */
  readonly priority: number | undefined;
  /** The redirect leaves the paths of ACME challenges to other routers. */
  readonly exemptsChallenges: boolean;
}

const MAX_PORT = 65_535;
/** A redirect with at least this priority precedes every router, because Traefik reserves the 1,000 highest priorities. */
const TOP_PRIORITY = 2 ** 31 - 1000;

/** Reads settings as fields of Traefik's workload, so that the report names them as arguments. */
export function readSettings<T>(
  { traefik, prefix }: TraefikEntryPoint,
  conversion: Conversion,
  [path, spec]: readonly [path: string, spec: Fields],
  read: (reader: SpecReader) => T,
): T {
  return SpecReader.read({ ...traefik.workload, spec }, conversion, read, `--${prefix}.${path}`);
}

/** A name without `@provider` is looked up in the router's provider, which is the CRD provider for an IngressRoute. */
export function linkTo(name: string): Fields {
  return { name: name.includes('@') ? name : `${name}@kubernetescrd` };
}

/** `conversion` gets the timeout, and is closed if a Middleware is missing. */
export function convertEntryPoint(
  entryPoint: TraefikEntryPoint | undefined,
  workspace: Workspace,
): { readonly conversion: Conversion; readonly middlewares: readonly SourceObject[] } {
  const conversion = new Conversion(workspace, workspace.settings.gatewayNamespace);
  if (!entryPoint) return { conversion, middlewares: [] };
  const { traefik, prefix } = entryPoint;
  conversion.entryPoint = entryPoint.name;
  const links = traefik.settings.list(`${prefix}.http.middlewares`).map(linkTo);
  const middlewares = readSettings(entryPoint, conversion, ['http', { middlewares: links }], (http) =>
    http.children('middlewares').flatMap((link) => followLink(link, 'Middleware') ?? []),
  );
  const limitMs = durationOf(traefik, `${prefix}.transport.respondingTimeouts.writeTimeout`, workspace);
  if (limitMs) conversion.requestTimeout = printDuration(limitMs);
  return { conversion, middlewares };
}

/** A number without a unit is in seconds. */
export function toMilliseconds(duration: string): number | undefined {
  const ms = parseDuration(/^\d+$/.test(duration) ? `${duration}s` : duration);
  return ms && Math.ceil(ms);
}

/** Returns a setting in milliseconds. */
export function durationOf(traefik: Installation, name: string, workspace: Workspace): number | undefined {
  const { settings, workload } = traefik;
  const text = settings.text(name);
  if (text === undefined) return undefined;
  const ms = toMilliseconds(text);
  if (ms === undefined) workspace.report(workload, `--${name} is not converted, because it is no duration`);
  return ms;
}

/**
 * `portOf` returns the port of the listener for an entry point. A redirect that cannot be converted closes `conversion`,
 * because the routes behind it would be served in clear text.
 */
export function redirectOf(
  entryPoint: TraefikEntryPoint,
  conversion: Conversion,
  portOf: (target: DeclaredEntryPoint) => number | undefined,
): EntryPointRedirect | undefined {
  const { settings, workload, entryPoints } = entryPoint.traefik;
  const prefix = `${entryPoint.prefix}.http.redirections.entryPoint`;
  const to = settings.text(`${prefix}.to`);
  if (to === undefined) return undefined;
  const target = entryPoints.find(({ name }) => name === to);
  const port = target ? (portOf(target) ?? target.podPort) : Number(/^:(\d+)$/.exec(to)?.[1]);
  const scheme = settings.text(`${prefix}.scheme`) ?? 'https';
  const priority = Number(settings.text(`${prefix}.priority`) ?? TOP_PRIORITY);
  if (!isValid(port, scheme, priority)) {
    const needs = 'an entry point or a port, http or https, and a numeric priority';
    conversion.close(workload, `--${prefix} needs ${needs}`);
    return undefined;
  }
  if (target && target.podPort !== port)
    conversion.workspace.report(
      workload,
      `--${prefix}.to redirects to the listener's port ${port} instead of the pod's ${target.podPort}`,
    );
  return {
    scheme,
    port,
    isPermanent: !settings.isOff(`${prefix}.permanent`),
    priority: priority >= TOP_PRIORITY ? undefined : priority,
    exemptsChallenges: settings.isOn(`${entryPoint.prefix}.allowACMEByPass`),
  };
}

function isValid(port: number, scheme: string, priority: number): boolean {
  return port > 0 && port <= MAX_PORT && /^https?$/.test(scheme) && !Number.isNaN(priority);
}
