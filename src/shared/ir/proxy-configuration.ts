/**
 * The intermediate representation: everything the engine needs to serve, as plain readonly data.
 *
 * Translation writes it, the engine reads it, and `translate -o yaml` prints it. It must not refer to
 * Kubernetes types, hold functions, or depend on the order in which objects arrived. Every list is sorted by
 * `key`. An element whose inputs did not change is the same object (`===`) as in the previous configuration,
 * which is how the engine determines what to send to its workers.
 */
import type { AccessControl } from './access-control.js';
import type { CachePolicy } from './cache-policy.js';
import type { HttpRoute, VirtualHost } from './http.js';
import type { Listener } from './listener.js';
import type { Certificate } from './tls.js';
import type { Upstream } from './upstream.js';
import type { List } from '../util/collections/list.js';

export interface ProxyConfiguration {
  readonly listeners: readonly Listener[];
  readonly virtualHosts: List<VirtualHost>;
  readonly routes: List<HttpRoute>;
  readonly upstreams: List<Upstream>;
  readonly certificates: readonly Certificate[];
  readonly policies: List<CachePolicy>;
  readonly accessControls: List<AccessControl>;
}

export const EMPTY_CONFIGURATION: ProxyConfiguration = {
  listeners: [],
  virtualHosts: [],
  routes: [],
  upstreams: [],
  certificates: [],
  policies: [],
  accessControls: [],
};
