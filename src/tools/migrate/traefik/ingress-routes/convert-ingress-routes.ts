/** Matches the IngressRoutes of each class with the Traefik that serves them, and converts them to a Gateway and routes. */

import { LEGACY_CLASS_ANNOTATION } from '../../../../control-plane/apis/ingress/ingress.js';
import { sortedBy } from '../../../../shared/util/collections/collections.js';
import { describe, type SourceObject, type Workspace } from '../../conversion.js';
import {
  classOfInstallation,
  DEFAULT_CLASS,
  excludingSetting,
  type Installation,
  reportMissingInstallation,
} from '../installation/installations.js';
import { reportInstallation } from '../installation/report-settings.js';
import { GatewayBuilder } from './gateway-builder.js';
import { isIngressRoute } from './routers.js';

export interface ConvertedIngressRoutes {
  readonly count: number;
  /** The original of each HTTPRoute, both as `Kind namespace/name`. */
  readonly originals: ReadonlyMap<string, string>;
}

export function convertIngressRoutes(
  workspace: Workspace,
  installations: readonly Installation[],
): ConvertedIngressRoutes {
  const { fromClass } = workspace.settings;
  // Of two equal objects, the one in the newer group is kept.
  const distinct = new Map(
    sortedBy(workspace.sources.filter(isIngressRoute), ({ apiVersion }) => apiVersion).map((one) => [
      JSON.stringify([describe(one), classOf(one), one.spec]),
      one,
    ]),
  );
  const sources = sortedBy(distinct.values(), describe).filter(
    (one) => (fromClass ?? classOf(one)) === classOf(one),
  );
  const originals = new Map<string, string>();
  // Each class has its own Traefik, and one of them may be private.
  for (const [className, own] of Map.groupBy(sources, classOf)) {
    const serving = installations.filter((one) => classOfInstallation(one) === className);
    if (serving.length === 0) {
      reportMissingInstallation(`the class ${className}`, workspace);
      new GatewayBuilder(className, workspace, own, undefined).build(originals);
    }
    const excluding = (source: SourceObject, traefik: Installation): string | undefined =>
      excludingSetting(traefik, source, givenClassOf(source) !== '');
    // Incomplete settings may divide the routes between several Traefiks, but they drop none.
    const serves = (traefik: Installation, source: SourceObject): boolean =>
      !excluding(source, traefik) || (!traefik.isComplete && serving.every((one) => excluding(source, one)));
    for (const traefik of serving) {
      reportInstallation(traefik, workspace, true);
      const served = own.filter((source) => serves(traefik, source));
      if (served.length > 0) new GatewayBuilder(className, workspace, served, traefik).build(originals);
    }
    for (const source of own) {
      const [setting] = serving.map((traefik) => excluding(source, traefik));
      if (setting === undefined || serving.some((traefik) => serves(traefik, source))) continue;
      workspace.used.add(describe(source));
      workspace.reportClosed(
        source,
        `is not served, because Traefik ignores it by --${setting}: delete it, or add the Traefik that serves it`,
      );
    }
  }
  return { count: sources.length, originals };
}

function classOf(source: SourceObject): string {
  return givenClassOf(source) || DEFAULT_CLASS;
}

function givenClassOf({ metadata, spec: { ingressClassName: name } }: SourceObject): string {
  return typeof name === 'string' ? name : (metadata.annotations?.[LEGACY_CLASS_ANNOTATION] ?? '');
}
