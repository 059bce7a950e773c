import { isDeepStrictEqual } from 'node:util';

import {
  combineLatestWith,
  concatMap,
  distinctUntilChanged,
  EMPTY,
  map,
  type Observable,
  of,
  startWith,
  switchMap,
} from 'rxjs';

import type { PemPair, ReservedPort } from '../../control-plane/graph/settings.js';
import { isNginxController } from '../../control-plane/ingress/settings.js';
import { logsUpstreams } from '../../engine/observability/access-log/access-log-format.js';
import type { Options } from '../../options/schema.js';
import { DEFAULT_LISTENER_SETTINGS, type ListenerSettings } from '../../shared/ir/listener.js';
import type { Input } from '../../options/run-options.js';
import type { IngressOptions } from '../../options/sections/ingress.js';
import { fallbackCertificate } from '../../control-plane/secrets/fallback-certificate.js';
import type { ReplicaIdentity } from '../../control-plane/translation/locality.js';
import type { TranslationSettings } from '../../control-plane/translation/translate.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { messageOf } from '../../shared/util/errors.js';
import { fileChanges } from '../../shared/util/async/file-changes.js';
import { formatIp, parseIp } from '../../shared/formats/network/ip-range.js';
import { readDefaultCertificate, watchedFile } from '../../control-plane/secrets/default-certificate.js';
import { configuredNames } from '../../options/configured-names.js';

/** The certificates that ACME has issued, by hostname. */
export type AcmeCertificates = ReadonlyMap<string, PemPair>;

const POLL_MS = 1_000;

/**
 * Emits new settings when an option that affects translation changes. Translation then starts without cached
 * results.
 */
export function translationSettings$(
  options$: Observable<Options>,
  logger: Pick<Logger, 'error'>,
  input: Input['type'],
  issued$: Observable<AcmeCertificates> = of(new Map()),
): Observable<TranslationSettings> {
  const known = (options: Options): unknown => [
    options.classDefaults,
    options.listeners,
    options.accessLog.enabled,
    logsUpstreams(options.accessLog),
    options.healthcheck,
    options.healthchecks,
    configuredNames(options),
    options.tls,
  ];
  return options$.pipe(
    distinctUntilChanged((before, after) => isDeepStrictEqual(known(before), known(after))),
    switchMap((options) => {
      const file = watchedFile(options.tls.defaultCertificate);
      const renewals$ = file === undefined ? EMPTY : fileChanges(file, POLL_MS);
      return renewals$.pipe(
        startWith(undefined),
        map(() => options),
      );
    }),
    // If a file is briefly missing or being written, its previous content stays in effect.
    concatMap((options) => {
      try {
        return [translationSettings(options, input)];
      } catch (error) {
        logger.error({ problem: messageOf(error) }, 'default certificate not reloaded');
        return [];
      }
    }),
    combineLatestWith(issued$),
    map(([settings, issued]) => (issued.size === 0 ? settings : { ...settings, ...servingIssued(issued) })),
  );
}

function servingIssued(issued?: AcmeCertificates): Pick<TranslationSettings, 'automaticCertificate'> {
  return { automaticCertificate: (hostname) => issued?.get(hostname) ?? fallbackCertificate() };
}

/** The options that translation needs. Throws ERR_CONFIG_INVALID if a file that they name cannot be read. */
export function translationSettings(options: Options, input: Input['type'] = 'files'): TranslationSettings {
  const { kubernetes, management, metrics } = options;
  const defaultCertificate = readDefaultCertificate(options.tls.defaultCertificate);
  return {
    controllerName: kubernetes.controllerName,
    reservedPorts: [...reserved(management), ...reserved(metrics)],
    defaults: options.classDefaults,
    names: configuredNames(options),
    maxNamespacePatternSize: kubernetes.maxNamespacePatternSize,
    // Files have one author, the operator.
    ...(input === 'cluster' && { allowedLocalNetworks: kubernetes.allowedLocalNetworks }),
    ...(input === 'cluster' && !kubernetes.isReadOnly && { recordsAddresses: true }),
    ...(input === 'files' && { reassignsAddresses: true, ...servingIssued() }),
    replica: replicaOf(kubernetes),
    sharedServices: kubernetes.sharedServices,
    allowsExternalNames: kubernetes.allowsExternalNames,
    namesLocations: ingressSettings(options).namesLocations === true,
    ingress: { ...ingressSettings(options), ...ingressBodyLimits(options) },
    bodyLimits: new Map(
      Object.entries(options.listeners).map(([key, one]) => [key, one.maxRequestBodyBytes ?? -1]),
    ),
    listenerSettings: withHealthz(settingsByPort(options.listeners), kubernetes.ingress),
    ...(servesNginx(kubernetes.ingress) &&
      kubernetes.ingress.nginxStrict &&
      kubernetes.ingress.hasFallbackCertificate &&
      !defaultCertificate && { fallbackCertificate: fallbackCertificate() }),
    ...(defaultCertificate && { defaultCertificate }),
    healthChecks: new Map(Object.entries(options.healthchecks)),
    ...(options.healthcheck && { defaultHealthCheck: options.healthcheck }),
  };
}

/** How Ingresses are served, here and by `migrate`. */
export function ingressSettings({
  kubernetes,
  listeners,
  classDefaults,
  accessLog,
}: Options): TranslationSettings['ingress'] {
  const isBinding = !classDefaults.optionalTelemetry;
  const { controllerName, ingressClass, ingress } = kubernetes;
  const settingsOf = settingsByPort(listeners);
  const http = settingsOf(ingress.httpPort);
  return {
    ...ingress,
    isBehindProxy: http.trustedProxies.length > 0 || http.proxyProtocol,
    hasProxyProtocol: http.proxyProtocol && settingsOf(ingress.httpsPort).proxyProtocol,
    logsEveryRequest: isBinding && accessLog.enabled,
    namesLocations: ingress.nginxMetrics || (accessLog.enabled && logsUpstreams(accessLog)),
    tracesEveryRequest: isBinding && classDefaults.tracingName !== undefined,
    controllers: new Set([controllerName, ...ingress.controllers]),
    adoptedControllers: ingress.controllers.filter((name) => name !== controllerName),
    ...(kubernetes.ownService !== undefined && { ownService: kubernetes.ownService }),
    nginxControllers: (ingress.nginxControllers ?? []).filter((name) => name !== controllerName),
    ...(ingressClass !== undefined && { className: ingressClass }),
  };
}

function ingressBodyLimits({
  kubernetes: { ingress },
  listeners,
}: Options): Pick<TranslationSettings['ingress'], 'maxBodyBytes'> {
  const ports = [ingress.httpPort, ingress.httpsPort].map(settingsByPort(listeners));
  const limits = ports.flatMap(({ maxRequestBodyBytes }) => maxRequestBodyBytes ?? []);
  const caps = limits.filter((bytes) => bytes >= 0);
  return caps.length > 0 ? { maxBodyBytes: Math.min(...caps) } : {};
}

function servesNginx(ingress: IngressOptions): boolean {
  return ingress.nginxAnnotations || ingress.controllers.some((name) => isNginxController(name, ingress));
}

/** Cloud load balancers that were set up for ingress-nginx probe `/healthz` on its HTTP port. */
function withHealthz(
  settingsOf: (port: number) => ListenerSettings,
  ingress: IngressOptions,
): typeof settingsOf {
  if (!servesNginx(ingress)) return settingsOf;
  const http = { ...settingsOf(ingress.httpPort), answersHealthz: true };
  return (port) => (port === ingress.httpPort ? http : settingsOf(port));
}

function replicaOf({ zone }: Options['kubernetes']): ReplicaIdentity {
  const { POD_NAMESPACE: namespace, POD_NAME: name } = process.env;
  return { ...(zone !== undefined && { zone }), ...(namespace && name ? { pod: { namespace, name } } : {}) };
}

function reserved({ address, port }: { readonly address: string; readonly port: number }): ReservedPort[] {
  if (port === 0) return [];
  const ip = parseIp(address);
  return [{ port, ...(ip && { address: formatIp(ip) }) }];
}

/** Returns the same object for the same port, as translation requires. */
function settingsByPort(listeners: Options['listeners']): (port: number) => ListenerSettings {
  const { default: fallback = DEFAULT_LISTENER_SETTINGS } = listeners;
  return (port) => listeners[String(port)] ?? fallback;
}

/** The same options, with the classes of further controllers served. */
export function servingControllers(options: Options, controllers: readonly string[]): Options {
  const { kubernetes } = options;
  const ingress = {
    ...kubernetes.ingress,
    controllers: [...new Set([...kubernetes.ingress.controllers, ...controllers])],
  };
  return { ...options, kubernetes: { ...kubernetes, ingress } };
}
