/** Reports the settings of Traefik that belong in the configuration file or on a Service, or that have no equivalent. */

import { restrictionsOf } from '../../../../control-plane/graph/addresses/service-restrictions.js';
import { printDuration } from '../../../../control-plane/ingress/annotations/nginx/print-duration.js';
import { parseIpRange } from '../../../../shared/formats/network/ip-range.js';
import type { ListenerSettings } from '../../../../shared/ir/listener.js';
import { describeAdvice, LIST_PROXIES } from '../../client-address.js';
import { describe, type Workspace } from '../../conversion.js';
import { durationOf, type KnownEntryPoint } from './entry-point-settings.js';
import { METRICS, servicesOf } from './exposure.js';
import { findWorkloads, type Installation } from './installations.js';

const anyOf = (names: string): RegExp =>
  new RegExp(
    `^(?:${names.trim().split(/\s+/).join('|').replaceAll('.', '\\.').replaceAll('*', '[^.]+')})(?:\\.|$)`,
    'i',
  );

/** These are converted, reported where an object uses them, or change no response of a converted route. */
const ACCOUNTED_FOR = anyOf(`
  configFile log accessLog metrics tracing ping api global.checkNewVersion global.sendAnonymousUsage entryPoints
  certificatesResolvers experimental.(?:plugins|localPlugins|abortOnPluginFailure|kubernetesGateway|otlpLogs)
  providers.(?:providersThrottleDuration|kubernetesIngress|kubernetesCRD$|kubernetesGateway$)
  providers.kubernetes(?:CRD|Gateway).(?:endpoint|token|certAuthFilePath|throttleDuration)
  providers.kubernetesCRD.(?:ingressClass|namespaces|labelSelector)
  providers.kubernetesCRD.allow(?:CrossNamespace|EmptyServices|ExternalNameServices)
  providers.kubernetesGateway.(?:experimentalChannel|statusAddress)
  serversTransport.(?:maxIdleConnsPerHost|forwardingTimeouts.idleConnTimeout)
`);
/** Converted only for the backends of IngressRoutes. */
const OF_BACKENDS = anyOf('serversTransport.(?:insecureSkipVerify|forwardingTimeouts.dialTimeout)');
const OF_ENTRY_POINT = anyOf(`
  address asDefault allowACMEByPass reusePort observability proxyProtocol forwardedHeaders.(?:insecure|trustedIPs)
  http.(?:middlewares|redirections|tls) transport.(?:lifeCycle|respondingTimeouts.(?:idle|write)Timeout)
`);

const REMEDIES: readonly (readonly [name: RegExp, remedy: string])[] = [
  [
    /^providers\.(?!kubernetes)/i,
    'write its routers and Middlewares as objects, because they may restrict access',
  ],
  [/responseHeaderTimeout$/i, 'requests have no time limit, unless you set timeouts.request'],
  [/readTimeout$/i, 'an upload ends only after 60 s without a byte'],
  [/\.http3\b/i, 'annotate the Gateway with trickstercache.org/http3'],
  [/rootCAs$/i, 'add caCertificateRefs to the BackendTLSPolicies'],
];

/** Once for each Traefik that serves a converted route. */
export function reportInstallation(
  traefik: Installation,
  workspace: Workspace,
  hasIngressRoutes: boolean,
): void {
  const { workload, settings, lacksService } = traefik;
  for (const name of settings.names)
    if (!ACCOUNTED_FOR.test(name) && !(hasIngressRoutes && OF_BACKENDS.test(name)))
      reportLost(traefik, name, workspace);
  if (lacksService)
    workspace.unread.add(
      `${describe(workload)}: no Service of the input leads to its main entry points: add the output of \`kubectl -n ${workload.metadata.namespace} get services -o yaml\``,
    );
  else if (hasIngressRoutes) reportWithheld(traefik, workspace);
}

/** Routes that name no entry point would leave these without a line. */
function reportWithheld({ workload, entryPoints, isComplete }: Installation, workspace: Workspace): void {
  for (const { name, prefix, withheld, isHidden, isDefault } of entryPoints.filter(
    (one) => isComplete || one.name !== METRICS,
  ))
    if (withheld !== undefined && isDefault && !isHidden && !workspace.settings.entryPoints.has(name))
      workspace.report(workload, `--${prefix} gets no listener, because it ${withheld}: ${remedyFor(name)}`);
}

export function remedyFor(entryPoint: string): string {
  return `if it may share the new load balancer, pass --entry-point ${entryPoint}=PORT`;
}

/** Covers every Service of every Traefik, also if its entry points get no listener or its settings are unknown. */
export function reportServices(installations: readonly Installation[], workspace: Workspace): void {
  for (const { workload, pod } of findWorkloads(workspace))
    for (const service of servicesOf(pod, workspace)) {
      const restrictions = restrictionsOf(service);
      if (restrictions.length === 0) continue;
      const names = installations
        .flatMap(({ entryPoints }) => entryPoints)
        .flatMap(({ name, services }) => (services.includes(service) ? name : []));
      const fix =
        service.spec.type === 'ClusterIP'
          ? 'give the new Gateway spec.addresses: [{ routability: Cluster }]'
          : "set the equivalent on the gateway's Service";
      workspace.report(
        service,
        `has ${restrictions.join('; ')}. The new load balancer is public by default: before it serves ${names.join(', ') || 'these ports'} of ${describe(workload)}, ${fix}`,
      );
    }
}

/** The conversion of Ingresses applies no setting of an entry point. */
export function reportLostByIngresses(installations: readonly Installation[], workspace: Workspace): void {
  for (const { workload, settings, entryPoints } of installations)
    for (const { prefix } of settings.isOn('providers.kubernetesIngress') ? entryPoints : [])
      for (const name of ['middlewares', 'tls.options'].filter((one) =>
        settings.text(`${prefix}.http.${one}`),
      ))
        workspace.report(
          workload,
          `--${prefix}.http.${name} also applies to Ingresses, whose routes lose it: add it to their annotation router.${name} before you convert them`,
        );
}

/** Once for each listener that replaces an entry point. */
export function reportEntryPoint(entryPoint: KnownEntryPoint, port: number, workspace: Workspace): void {
  const { traefik, prefix } = entryPoint;
  const { workload, settings } = traefik;
  for (const name of settings.names)
    if (
      name.toLowerCase().startsWith(`${prefix.toLowerCase()}.`) &&
      !OF_ENTRY_POINT.test(name.slice(prefix.length + 1))
    )
      reportLost(traefik, name, workspace);
  if (entryPoint.isBound)
    workspace.report(
      workload,
      `--${prefix} is bound to one address, and its listener is not: if that address is private, make the new load balancer internal`,
    );
  if (entryPoint.isUdp) return;
  const actual = workspace.settings.listenerSettings(port);
  compareProxies(entryPoint, port, workspace);
  const idle = `${prefix}.transport.respondingTimeouts.idleTimeout`;
  const idleMs = durationOf(traefik, idle, workspace);
  if (idleMs && idleMs !== actual.keepAliveTimeoutMs)
    workspace.report(
      workload,
      `--${idle}: ${describeAdvice(port, `{ keep_alive_timeout: ${printDuration(idleMs)} }`)}`,
    );
}

/** A value may be a secret, so it is never printed. */
function reportLost({ workload }: Installation, name: string, workspace: Workspace): void {
  const remedy = REMEDIES.find(([pattern]) => pattern.test(name))?.[1];
  const shown = /^providers\.(?!kubernetes)[^.]+/i.exec(name)?.[0] ?? name;
  workspace.report(workload, `--${shown} is not converted${remedy === undefined ? '' : `: ${remedy}`}`);
}

function compareProxies({ traefik, prefix }: KnownEntryPoint, port: number, workspace: Workspace): void {
  const { workload, settings } = traefik;
  const actual = workspace.settings.listenerSettings(port);
  const sections = ['forwardedHeaders', 'proxyProtocol'].filter(
    (name) =>
      settings.isOn(`${prefix}.${name}.insecure`) || settings.list(`${prefix}.${name}.trustedIPs`).length > 0,
  );
  const hasProxyProtocol = sections.includes('proxyProtocol');
  const networks = [...new Set(sections.flatMap((name) => settings.list(`${prefix}.${name}.trustedIPs`)))];
  const headers = sections.includes('forwardedHeaders') ? 'source' : 'none';
  const changes = [
    ...(hasProxyProtocol === actual.proxyProtocol ? [] : [`proxy_protocol: ${String(hasProxyProtocol)}`]),
    ...(hasProxyProtocol && actual.proxyProtocolHeaders === undefined
      ? [`proxy_protocol_headers: ${headers}`]
      : []),
    ...trustChanges(networks, sections.includes('forwardedHeaders'), actual),
  ];
  const title = `--${prefix}`;
  if (changes.length > 0)
    workspace.reportClosed(
      workload,
      `${title} has other proxies in front than the gateway expects, so connections fail or redirects to HTTPS loop: ${describeAdvice(port, `{ ${changes.join(', ')} }`)}`,
    );
  if (hasProxyProtocol)
    workspace.report(
      workload,
      `${title}.proxyProtocol also accepts connections without the header, and the gateway does not`,
    );
  if (sections.length === 0 && (actual.trustedProxies.length > 0 || actual.trustedHops))
    workspace.report(
      workload,
      `${title} trusts no proxy, unlike listeners.${String(port)} of the configuration file`,
    );
}

/** Without networks, Traefik has trusted every peer, for which any list of the operator stands. */
function trustChanges(
  networks: readonly string[],
  trustsHeaders: boolean,
  { trustedProxies, trustedHops }: ListenerSettings,
): readonly string[] {
  if (trustedHops && trustedProxies.length === 0) return [];
  if (networks.length === 0) return trustsHeaders && trustedProxies.length === 0 ? [LIST_PROXIES] : [];
  const missing = networks.filter((inner) => !trustedProxies.some((outer) => contains(outer, inner)));
  return missing.length === 0 ? [] : [`trusted_proxies: [${[...trustedProxies, ...missing].join(', ')}]`];
}

function contains(outer: string, inner: string): boolean {
  const [a, b] = [parseIpRange(outer), parseIpRange(inner)];
  return a !== undefined && a.version === b?.version && a.first <= b.first && b.last <= a.last;
}
