/** Applies an entry point to the listener of a Gateway that Traefik serves on it. Traefik pairs them by the pod's port. */

import type { OwnedListener } from '../../attachments.js';
import { type Conversion, describe, type SourceObject, type Workspace } from '../../conversion.js';
import {
  convertEntryPoint,
  type EntryPointRedirect,
  type TraefikEntryPoint,
  redirectOf,
} from './entry-point-settings.js';
import { type Installation, reportMissingInstallation } from './installations.js';
import { reportEntryPoint, reportInstallation } from './report-settings.js';

/** Returns the Middlewares that precede the filters of every rule, and adds the rest to the listener's `conversion`. */
export function applyEntryPoint(
  { gateway, listener }: OwnedListener,
  installations: readonly Installation[],
  conversion: Conversion,
): readonly SourceObject[] {
  const { workspace } = conversion;
  const serving = installations.filter(({ settings }) => settings.isOn('providers.kubernetesGateway'));
  if (serving.length === 0) reportMissingInstallation(describe(gateway), workspace);
  const entryPoints = serving.flatMap((traefik) =>
    traefik.entryPoints
      .filter(({ podPort, isUdp }) => podPort === listener.port && isUdp === (listener.protocol === 'UDP'))
      .map((one) => ({ ...one, traefik })),
  );
  if (serving.length > 0 && entryPoints.length !== 1)
    workspace.report(
      gateway,
      `the listener ${listener.name} has the port of ${entryPoints.length} entry points, and gets the settings of each`,
    );
  return entryPoints.flatMap((entryPoint) => {
    const { traefik, name } = entryPoint;
    reportInstallation(traefik, workspace, false);
    reportEntryPoint(entryPoint, listener.port, workspace);
    if (entryPoint.isHidden && !workspace.settings.entryPoints.has(name))
      conversion.close(
        gateway,
        `the listener ${listener.name} is on an entry point that Traefik's Service does not expose: pass --entry-point ${name}=${listener.port}`,
      );
    if (!listener.protocol.startsWith('HTTP')) return [];
    const converted = convertEntryPoint(entryPoint, workspace);
    const redirect = redirectOf(entryPoint, conversion, (target) =>
      traefik.lacksService ? undefined : target.ports[0],
    );
    for (const blocker of converted.conversion.blockers) conversion.blockers.add(blocker);
    conversion.entryPoint = name;
    conversion.requestTimeout ??= converted.conversion.requestTimeout;
    return [...converted.middlewares, ...(redirect ? asMiddleware(redirect, entryPoint, workspace) : [])];
  });
}

/** Only a redirect with the lowest priority is known to lose to every route. */
function asMiddleware(
  { scheme, port, isPermanent: permanent, priority }: EntryPointRedirect,
  { traefik: { workload }, prefix }: TraefikEntryPoint,
  workspace: Workspace,
): readonly SourceObject[] {
  const title = `--${prefix}.http.redirections`;
  workspace.report(
    workload,
    `${title} is not converted for requests that match no route of a Gateway: add a route with a RequestRedirect filter`,
  );
  if (priority !== undefined && priority <= 1) return [];
  if (priority !== undefined)
    workspace.reportClosed(
      workload,
      `${title} now precedes every route of a Gateway: remove it from the policies of those with a higher priority`,
    );
  return [{ ...workload, spec: { redirectScheme: { scheme, port, permanent } } }];
}
