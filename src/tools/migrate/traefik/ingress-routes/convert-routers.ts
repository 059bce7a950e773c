/** Converts the Ingresses and IngressRoutes of each Traefik to one Gateway. They compete for requests, so a run converts all or none. */

import { defaultClassOf } from '../../../../control-plane/apis/ingress/ingress-class.js';
import { keyOf } from '../../../../control-plane/apis/meta.js';
import { sortedBy } from '../../../../shared/util/collections/collections.js';
import { describe, type SourceObject, type Workspace } from '../../conversion.js';
import { type Installation, reportMissingInstallation } from '../installation/installations.js';
import { reportInstallation } from '../installation/report-settings.js';
import { assumedSources, classOf, isClassless, selectTraefiks } from '../installation/selection.js';
import { otherRouters } from '../other-routers.js';
import { defaultsOf, isIngress } from '../references.js';
import { GatewayBuilder } from './gateway-builder.js';
import { isIngressRoute, LEFT_OUT, servesOnlyTraefik } from './routers.js';

/**
 * Returns the Ingresses and IngressRoutes that it has converted or reported. With `ingressKeys`, it converts only a Traefik
 * whose settings apply to one of those Ingresses.
 */
export function convertRouters(
  workspace: Workspace,
  installations: readonly Installation[],
  ingressKeys?: ReadonlySet<string>,
): ReadonlySet<string> {
  const { cluster, settings } = workspace;
  const isSelected = (one: SourceObject): boolean =>
    ingressKeys
      ? isIngress(one) && ingressKeys.has(keyOf(one))
      : (settings.fromClass ?? classOf(one)) === classOf(one);
  const all = sourcesOf(workspace).map((one) => selectTraefiks(one, installations, workspace));
  const unmatched = all.flatMap(({ source, serving, problem }) => (serving[0] || problem ? [] : source));
  const handled: SourceObject[] = [];
  const build = (sources: readonly SourceObject[], traefik?: Installation): void => {
    // A Traefik that is not selected still takes its names, so that one run's output never replaces another's.
    const target = sources.some(isSelected) ? workspace : workspace.discarded();
    if (target === workspace) handled.push(...sources);
    if (traefik) reportInstallation(traefik, target, true);
    // Without settings, a class of Ingresses may belong to the same Traefik as any other Ingress or IngressRoute.
    const rivalKinds = !traefik && sources.every(isIngress) ? ['Ingress', 'IngressRoute'] : ['Ingress'];
    const rivals = unmatched.filter((one) => rivalKinds.includes(one.kind) && !sources.includes(one));
    const others = otherRouters([...rivals, ...cluster.HTTPRoute.values()], target);
    new GatewayBuilder({ sources, traefik, others }, target).build();
  };
  const servedBy = (traefik: Installation): readonly SourceObject[] =>
    all.flatMap(({ source, serving }) => (serving.includes(traefik) ? source : []));
  // A Traefik with IngressRoutes is named first, so that the Ingresses of another do not rename its Gateway.
  for (const traefik of sortedBy(installations, (one) => String(servedBy(one).every(isIngress))))
    if (servedBy(traefik).length > 0) build(servedBy(traefik), traefik);
  // The default TLSOption is a setting for every Ingress, even if Traefik's workload is not in the input.
  const hasClientAuth = defaultsOf('TLSOption', workspace).some(({ spec }) => 'clientAuth' in spec);
  const assumed = ingressKeys && !hasClientAuth ? [] : assumedSources(unmatched, workspace);
  // Each class may have its own Traefik, and one of them may be private.
  for (const [className, sources] of Map.groupBy(assumed, classOf)) {
    const example = sources.find(isSelected);
    if (!example) continue;
    reportMissingInstallation(`the class ${className} (such as ${describe(example)})`, workspace);
    build(sources);
  }
  for (const { source, problem = '' } of all.filter((one) => one.problem && isSelected(one.source))) {
    handled.push(source);
    if (servesOnlyTraefik(source)) workspace.report(source, LEFT_OUT);
    else workspace.reportClosed(source, `is not served, because ${problem}`);
  }
  return new Set(handled.map(describe));
}

function sourcesOf({ cluster, settings, sources }: Workspace): readonly SourceObject[] {
  // Of two equal objects, the one in the newer group is kept.
  const byGroup = sortedBy(sources.filter(isIngressRoute), ({ apiVersion }) => apiVersion);
  const distinct = new Map(
    byGroup.map((one) => [JSON.stringify([describe(one), classOf(one), one.spec]), one]),
  );
  const documents = new Map(settings.related.filter(isIngress).map((one) => [keyOf(one), one]));
  // An Ingress keeps the spec of its document, in which an omitted path has no default.
  const ingresses = [...cluster.Ingress].map(([key, ingress]) => {
    const source = { ...documents.get(key), ...ingress, spec: documents.get(key)?.spec ?? ingress.spec };
    // The API server gives the default class to an Ingress when it is created.
    if (!isClassless(source) || !settings.undated.has(`Ingress/${key}`)) return source;
    return { ...source, spec: { ...source.spec, ingressClassName: defaultClassOf(cluster.IngressClass) } };
  });
  return [...sortedBy(distinct.values(), describe), ...sortedBy(ingresses, describe)];
}
