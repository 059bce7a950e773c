import { EMPTY, map, merge, combineLatest, shareReplay, startWith } from 'rxjs';

import type { Kind } from '../../control-plane/apis/kinds.js';
import { describeGaps } from '../../control-plane/apis/source-gaps.js';
import { HttpKubeClient } from '../../control-plane/kube/client/http-kube-client.js';
import { KubeAuthentication } from '../../control-plane/kube/client/kube-authentication.js';
import { loadKubeConfig, ownNamespace } from '../../control-plane/kube/client/kube-config.js';
import type { KubeMetrics } from '../../control-plane/kube/client/kube-metrics.js';
import { reviewToken } from '../../control-plane/kube/client/token-access.js';
import { Discovery } from '../../control-plane/kube/discovery/discovery.js';
import { outdatedCrds } from '../../control-plane/kube/discovery/outdated-crds.js';
import { sharedKeys } from '../../control-plane/kube/keys/key-secret.js';
import { decodeObject } from '../../control-plane/kube/watch/decode-object.js';
import { watchForeignPolicies } from '../../control-plane/kube/watch/foreign-policies.js';
import { KubeSources, type NamespaceScope } from '../../control-plane/kube/watch/kube-sources.js';
import { StatusCache } from '../../control-plane/kube/watch/status-cache.js';
import { listReplicas, replicaNames } from '../../control-plane/purges/replica-names.js';
import type { QueryAccess } from '../../control-plane/queries/query-runner.js';
import { hostRecordIn, hostRecordLocation } from '../../control-plane/status/host-record-writer.js';
import { findMissingConfigMap } from '../../control-plane/status/missing-config-map.js';
import { findMissingListeners } from '../../control-plane/status/missing-listeners.js';
import { secretScope } from '../../control-plane/secrets/secret-scope.js';
import type { KubernetesOptions } from '../../options/sections/kubernetes.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { reportGatewayApi } from '../../operations/diagnostics/report-gateway-api.js';
import type { ClusterAccess, ClusterConnection } from './cluster-access.js';
import { ClusterWriters } from './cluster-writers.js';
import { apiProblem, type Environment, type ObjectSources } from './environment.js';
import { PurgeTimes } from '../../control-plane/purges/purge-times.js';
import { replicaName } from './replica-name.js';
import { RolloutCheck } from './rollout-check.js';

/** The cluster mode. Throws ERR_ENVIRONMENT when there is no configuration for a connection. */
export function connectCluster(connection: ClusterConnection, client = httpClient(connection)): Environment {
  const { input, options, clock, logger, metrics } = connection;
  const access: ClusterAccess = {
    client,
    discovery: new Discovery({ client, logger: logger.child({ component: 'discovery' }) }),
    statuses: new StatusCache(options.controllerName),
    hostRecord: hostRecordLocation(ownNamespace(loadKubeConfig(input)), options.controllerName),
  };
  const report = reportGatewayApi(access.discovery.served$, {
    client,
    logger: logger.child({ component: 'discovery' }),
    metrics,
  });
  const replicas = async () => options.publishedService && listReplicas(client, options.publishedService);
  const { ownService } = options;
  const rollout = new RolloutCheck(replicaName(), async () =>
    ownService === undefined ? undefined : listReplicas(client, parseNamespacedName(ownService)),
  );
  const writers = new ClusterWriters(connection, access);
  return {
    sources: clusterSources(connection, access, writers),
    writers,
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
    replicas,
    ...(!options.isReadOnly && { purgeTimes: new PurgeTimes(client, access.hostRecord.namespace) }),
    ...(!options.isReadOnly && { queries: queryAccess(access, options) }),
    findMissing: (outcome, isLeading) => {
      const missing = findMissing(outcome, access, { rollout, options, isLeading });
      if (missing.length === 0) writers.noteReady();
      return missing;
    },
    close: () => {
      report.unsubscribe();
      return client.close();
    },
  };
}

function queryAccess(
  { client, discovery }: ClusterAccess,
  { publishedService }: KubernetesOptions,
): QueryAccess {
  return {
    client,
    findKind: () => discovery.find('TricksterQuery'),
    replica: replicaName(),
    replicas: async () => publishedService && replicaNames(client, publishedService),
  };
}

function httpClient({ input, version, clock }: ClusterConnection): ClusterAccess['client'] {
  const authentication = new KubeAuthentication(() => loadKubeConfig(input), clock);
  return new HttpKubeClient(authentication, `trickster-gateway/${version}`);
}

/** A certificate, a namespace or an Ingress class that only this pod lacks pauses a rollout, but does not prevent scaling. */
function findMissing(
  { cluster, statuses, events, closedClasses = [] }: Parameters<Environment['findMissing']>[0],
  access: ClusterAccess,
  {
    rollout,
    options,
    isLeading,
  }: { readonly rollout: RolloutCheck; readonly options: KubernetesOptions; readonly isLeading: boolean },
): readonly string[] {
  if (!access.discovery.find('Gateway') && !statuses.some(({ object }) => object.kind === 'Ingress'))
    return ['the cluster serves neither the Gateway API CRDs nor Ingress; install the Gateway API'];
  // The leader's own statuses are authoritative. A read-only replica could wait forever on a status that is never
  // corrected.
  const followsStatus = !isLeading && !options.isReadOnly;
  const listeners = (portsOnly: boolean): readonly string[] =>
    followsStatus ? findMissingListeners(statuses, (key) => access.statuses.get(key), { portsOnly }) : [];
  const unread = describeGaps(
    (cluster.gaps ?? []).filter(({ blocksChanges, state }) => blocksChanges && state === 'unreadable'),
  );
  const missing = [
    ...listeners(false),
    ...unread,
    ...findMissingConfigMap(events, options.ingress.nginxConfigMap),
    ...closedClasses,
  ];
  if (missing.length === 0) return missing;
  const reason = rollout.poll();
  // Without a list of the replicas, only a status shows that another one serves more.
  return reason === 'scaling' || reason === 'unknown' ? listeners(reason === 'scaling') : missing;
}

/** Watches the objects of the API server. */
function clusterSources(
  { input, options, logger, metrics }: ClusterConnection,
  { client, discovery, statuses, hostRecord }: ClusterAccess,
  writers: ClusterWriters,
): ObjectSources {
  const published = options.publishedService;
  const sources = new KubeSources({
    client,
    discovery,
    decode: decodeObject,
    scope: scopeOf(options),
    secretScope: secretScope(options, hostRecord.namespace),
    statuses,
    metrics: kubeMetrics(metrics),
    logger: logger.child({ component: 'reflector' }),
    ...(published && { publishedServices: [`${published.namespace}/${published.name}`] }),
    ...(!options.isReadOnly && { ownConfigMaps: [`${hostRecord.namespace}/${hostRecord.name}`] }),
    resyncMs: options.resyncMs,
  });
  const discovered$ = discovery.served$.pipe(
    map(() => ({ synced: true, isCurrent: true })),
    startWith({ synced: false, isCurrent: false }),
  );
  return {
    gaps$: merge(
      sources.tracker.track({ kind: 'API discovery', blocks: 'always' }, discovered$),
      sources.gaps$,
    ).pipe(shareReplay({ bufferSize: 1, refCount: true })),
    sourceOf: (kind) => sources.source(kind),
    debounceMs: options.debounceMs,
    foreignPolicies$: watchForeignPolicies({
      client,
      namespace: ownNamespace(loadKubeConfig(input)),
      tracker: sources.tracker,
      watchedNamespaces: options.watchNamespaces,
      logger: logger.child({ component: 'reflector' }),
    }),
    installedKinds$: discovery.served$.pipe(map((served): ReadonlySet<Kind> => new Set(served.keys()))),
    problems$: combineLatest([
      client.missingPermissions.messages$,
      outdatedCrds(client),
      sources.faults$,
    ]).pipe(
      map(([denied, outdated, faults]) => [
        ...denied,
        ...outdated,
        ...faults.map(({ kind, key, problem }) => `${kind} ${key}: ${problem}`),
      ]),
      map((causes) => causes.map(apiProblem)),
    ),
    hostRecordIn: (cluster) => hostRecordIn(cluster, hostRecord),
    usage: {
      requestConfigMaps: sources.configMaps.request,
      hasOwnStatus: (key) => writers.hasOwnStatus(key),
    },
    secretNamespaces: () => sources.secretNamespaces(),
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
