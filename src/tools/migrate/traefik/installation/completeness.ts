/**
 * Finds why the input may differ from the running Traefik. The converter exposes an entry point, drops a route or rejects
 * a reference only if the settings are complete. Restrictions, such as an entry point's Middlewares, always apply.
 */

import type { NamespacedObject, Workspace } from '../../conversion.js';
import { servicesOf, type TraefikPod } from './exposure.js';
import type { PodConfiguration } from './static-configuration.js';

/** Matches the settings whose values decide what is served. */
const DECISIVE =
  /^(?:entryPoints\.(?!.*\.tls\.domains)|serversTransport\.|providers\.kubernetes(?:CRD|Ingress)\.(?:ingressClass|namespaces|labelSelector|allow|strict))/i;
const INSTALLING_KIND = /^(?:Deployment|DaemonSet|Helm\w+)$/;

/** Returns the reasons why the settings may be incomplete, each with its remedy. */
export function findGaps(
  workload: NamespacedObject,
  pod: TraefikPod,
  { settings, problem, configMap }: PodConfiguration,
  workspace: Workspace,
): readonly string[] {
  if (!settings) return problem === undefined ? [] : [problem];
  const { kind, metadata } = workload;
  const get = (what: string): string => `\`kubectl -n ${metadata.namespace} get ${what} -o yaml\``;
  const commands = [
    get(`${kind.toLowerCase()} ${metadata.name}`),
    ...(configMap ? [get(`configmap ${configMap.metadata.name}`)] : []),
    get('services'),
  ].join(' and ');
  const { overlays, skipped, undated } = workspace.settings;
  // The API server returns an object with its patches applied, and with the time of its creation.
  const isLive = [workload, configMap ?? workload, ...servicesOf(pod, workspace)].every(
    ({ kind: other, metadata: { namespace, name, creationTimestamp } }) =>
      creationTimestamp && !undated.has(`${other}/${namespace}/${name}`),
  );
  const causes = [
    ...(isLive ? [] : overlays).map((file) => `${file} may change its settings or Services`),
    ...skipped
      .filter(({ kind: other, namespace = pod.namespace, name = 'traefik' }) =>
        other === 'Service'
          ? namespace === pod.namespace
          : !isLive && INSTALLING_KIND.test(other) && name.includes('traefik'),
      )
      .map((one) => `a skipped ${one.kind} may belong to it`),
  ];
  return [
    ...(problem === undefined ? [] : [problem]),
    ...causes.slice(0, 1).map((cause) => `${cause}: pass the output of ${commands} instead`),
    ...settings.names
      .filter((name) => DECISIVE.test(name) && settings.hasPlaceholder(name))
      .map((name) => `--${name} has a placeholder: replace it with its value`),
  ];
}
