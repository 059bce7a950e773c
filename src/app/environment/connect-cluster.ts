import { EMPTY, map, combineLatest } from 'rxjs';

import type { Kind } from '../../control-plane/apis/kinds.js';
import { HttpKubeClient } from '../../control-plane/kube/client/http-kube-client.js';
import { KubeAuthentication } from '../../control-plane/kube/client/kube-authentication.js';
import { loadKubeConfig, ownNamespace } from '../../control-plane/kube/client/kube-config.js';
import type { KubeMetrics } from '../../control-plane/kube/client/kube-metrics.js';
import { reviewToken } from '../../control-plane/kube/client/token-access.js';
import { Discovery } from '../../control-plane/kube/discovery/discovery.js';
import { sharedKeys } from '../../control-plane/kube/keys/key-secret.js';
import { decodeObject } from '../../control-plane/kube/watch/decode-object.js';
import { watchForeignPolicies } from '../../control-plane/kube/watch/foreign-policies.js';
import { KubeSources, type NamespaceScope } from '../../control-plane/kube/watch/kube-sources.js';
import { StatusCache } from '../../control-plane/kube/watch/status-cache.js';
import { findMissingListeners } from '../../control-plane/status/missing-listeners.js';
import type { KubernetesOptions } from '../../options/sections/kubernetes.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { reportGatewayApi } from '../../tools/diagnostics/report-gateway-api.js';
import type { ClusterAccess, ClusterConnection } from './cluster-access.js';
import { ClusterWriters } from './cluster-writers.js';
import type { Environment, ObjectSources } from './environment.js';
import { listReplicas } from '../../control-plane/purges/replica-names.js';

/** The cluster mode. Throws ERR_ENVIRONMENT when there is no configuration for a connection. */
export function connectCluster(connection: ClusterConnection): Environment {
  const { input, options, version, clock, logger, metrics } = connection;
  const authentication = new KubeAuthentication(() => loadKubeConfig(input), clock);
  const client = new HttpKubeClient(authentication, `trickster-gateway/${version}`);
  const access: ClusterAccess = {
    client,
    discovery: new Discovery({ client, logger: logger.child({ component: 'discovery' }) }),
    statuses: new StatusCache(options.controllerName),
  };
  const report = reportGatewayApi(access.discovery.served$, {
    client,
    logger: logger.child({ component: 'discovery' }),
    metrics,
  });
  return {
    sources: clusterSources(connection, access),
    writers: new ClusterWriters(connection, access),
    sharedKeys$: options.isReadOnly
      ? EMPTY
      : sharedKeys({
          client,
          namespace: ownNamespace(loadKubeConfig(input)),
          name: 'trickster-gateway-session-keys',
          clock,
          logger: logger.child({ component: 'session-keys' }),
        }),
    tokens: { review: (token, namespace) => reviewToken(client, token, namespace) },
    replicas: async () => options.publishedService && listReplicas(client, options.publishedService),
    findMissing: (statuses, isLeading) => {
      if (!access.discovery.find('Gateway') && !statuses.some(({ object }) => object.kind === 'Ingress'))
        return ['the cluster serves neither the Gateway API CRDs nor Ingress; install the Gateway API'];
      // The leader's own statuses are authoritative. A read-only replica could wait forever on a status that
      // is never corrected.
      return isLeading || options.isReadOnly
        ? []
        : findMissingListeners(statuses, (key) => access.statuses.get(key));
    },
    close: () => {
      report.unsubscribe();
      return client.close();
    },
  };
}

/** Watches the objects of the API server. */
function clusterSources(
  { input, options, logger, metrics }: ClusterConnection,
  { client, discovery, statuses }: ClusterAccess,
): ObjectSources {
  const published = options.publishedService;
  const sources = new KubeSources({
    client,
    discovery,
    decode: decodeObject,
    scope: scopeOf(options),
    statuses,
    metrics: kubeMetrics(metrics),
    logger: logger.child({ component: 'reflector' }),
    ...(published && { publishedServices: [`${published.namespace}/${published.name}`] }),
    resyncMs: options.resyncMs,
  });
  return {
    sourceOf: (kind) => sources.source(kind),
    debounceMs: options.debounceMs,
    foreignPolicies$: watchForeignPolicies({
      client,
      namespace: ownNamespace(loadKubeConfig(input)),
      watchedNamespaces: options.watchNamespaces,
      logger: logger.child({ component: 'reflector' }),
    }),
    installedKinds$: discovery.served$.pipe(map((served): ReadonlySet<Kind> => new Set(served.keys()))),
    problems$: combineLatest([client.missingPermissions.messages$, sources.faults$]).pipe(
      map(([denied, faults]) => [
        ...denied,
        ...faults.map(({ kind, key, problem }) => `${kind} ${key}: ${problem}`),
      ]),
    ),
    requestSecrets: (keys) => sources.requestNamedSecrets(keys),
  };
}

function scopeOf({ watchNamespaces, namespaceSelector }: KubernetesOptions): NamespaceScope {
  if (watchNamespaces) return { mode: 'names', names: watchNamespaces };
  if (!namespaceSelector) return { mode: 'all' };
  const selector = Object.entries(namespaceSelector)
    .map(([label, value]) => `${label}=${value}`)
    .join(',');
  return { mode: 'selector', selector };
}

function kubeMetrics(metrics: Metrics): KubeMetrics {
  return {
    watchEvent: (kind, event) => {
      metrics.increment('watchEvents', { kind, event });
    },
    relist: (kind, reason) => {
      metrics.increment('relists', { kind, reason });
    },
    watchError: (kind, reason) => {
      metrics.increment('watchErrors', { kind, reason });
    },
  };
}
