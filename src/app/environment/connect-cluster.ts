import { EMPTY } from 'rxjs';

import { Discovery } from '../../control-plane/kube/discovery/discovery.js';
import { HttpKubeClient } from '../../control-plane/kube/client/http-kube-client.js';
import { KubeAuthentication } from '../../control-plane/kube/client/kube-authentication.js';
import { sharedKeys } from '../../control-plane/kube/keys/key-secret.js';
import { loadKubeConfig, ownNamespace } from '../../control-plane/kube/client/kube-config.js';
import { reviewToken } from '../../control-plane/kube/client/token-access.js';
import { StatusCache } from '../../control-plane/kube/watch/status-cache.js';
import { findMissingListeners } from '../../control-plane/status/missing-listeners.js';
import { clusterSources } from './cluster-sources.js';
import { ClusterWriters } from './cluster-writers.js';
import { reportGatewayApi } from '../../tools/diagnostics/report-gateway-api.js';
import type { Environment } from './environment.js';
import type { ClusterAccess, ClusterConnection } from './cluster-access.js';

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
