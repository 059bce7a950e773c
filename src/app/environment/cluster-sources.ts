import { map } from 'rxjs';

import type { Kind } from '../../control-plane/apis/kinds.js';
import { decodeObject } from '../../control-plane/kube/watch/decode-object.js';
import type { KubeMetrics } from '../../control-plane/kube/client/kube-metrics.js';
import { KubeSources, type NamespaceScope } from '../../control-plane/kube/watch/kube-sources.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import type { ClusterAccess, ClusterConnection } from './cluster-access.js';
import type { KubernetesOptions } from '../../options/sections/kubernetes.js';
import type { ObjectSources } from './environment.js';

/** Watches the objects of the API server. */
export function clusterSources(
  { options, logger, metrics }: ClusterConnection,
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
    installedKinds$: discovery.served$.pipe(map((served): ReadonlySet<Kind> => new Set(served.keys()))),
    problems$: sources.faults$.pipe(
      map((faults) => faults.map(({ kind, key, problem }) => `${kind} ${key}: ${problem}`)),
    ),
    requestSecrets: (keys) => {
      sources.requestNamedSecrets(keys);
    },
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
