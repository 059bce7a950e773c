import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { HttpRoute, VirtualHost } from '../../../shared/ir/http.js';
import type { Listener, Server } from '../../../shared/ir/listener.js';
import type { Certificate } from '../../../shared/ir/tls.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { SecretBytes } from '../../../shared/util/secret-bytes.js';
import type { PlainControl } from '../../pipeline/access/compiled-control.js';
import type { ConfigurationDelta } from './configuration-delta.js';
import { mapUpserts, type SectionDelta } from './section-delta.js';
import { type ServerChange, withServerChanges } from './server-changes.js';

/**
 * A worker's copy of the configuration of one revision, by key. It is immutable, so each revision has a new instance.
 */
export class ConfigurationTables {
  readonly listeners: ReadonlyMap<string, Listener>;
  readonly virtualHosts: ReadonlyMap<string, VirtualHost>;
  readonly routes: ReadonlyMap<string, HttpRoute>;
  readonly upstreams: ReadonlyMap<string, Upstream>;
  readonly certificates: ReadonlyMap<string, Certificate>;
  readonly policies: ReadonlyMap<string, CachePolicy>;
  readonly accessControls: ReadonlyMap<string, PlainControl>;

  constructor(before: ConfigurationTables | undefined, delta: ConfigurationDelta) {
    this.routes = updated(before?.routes, delta.routes);
    this.virtualHosts = updated(
      before?.virtualHosts,
      mapUpserts(delta.virtualHosts, (host) => ({
        ...host,
        routes: namedKeys(host.routes, this.routes),
      })),
    );
    this.listeners = updated(
      before?.listeners,
      mapUpserts(delta.listeners, (listener) => ({
        ...listener,
        servers: listener.servers.map((server) => withNamedHosts(server, this.virtualHosts)),
      })),
    );
    if (delta.servers) this.listeners = withServers(this.listeners, delta.servers, this.virtualHosts);
    this.upstreams = updated(before?.upstreams, delta.upstreams);
    this.certificates = updated(
      before?.certificates,
      mapUpserts(delta.certificates, (plain) => ({
        ...plain,
        privateKey: new SecretBytes(plain.privateKey),
      })),
    );
    this.policies = updated(before?.policies, delta.policies);
    this.accessControls = updated(before?.accessControls, delta.accessControls);
  }
}

function withServers(
  listeners: ReadonlyMap<string, Listener>,
  changes: readonly ServerChange[],
  hosts: ReadonlyMap<string, VirtualHost>,
): ReadonlyMap<string, Listener> {
  const named = changes.map((change) =>
    'added' in change
      ? { ...change, added: namedKeys(change.added, hosts) }
      : { ...change, replacement: change.replacement && withNamedHosts(change.replacement, hosts) },
  );
  const changed = [...Map.groupBy(named, ({ listener }) => listener)].flatMap(([key, own]) => {
    const listener = listeners.get(key);
    return listener ? [[key, withServerChanges(listener, own)] as const] : [];
  });
  return updateMap(listeners, changed);
}

/** Returns the same table if nothing in it changed. */
function updated<T extends { readonly key: string }>(
  before: ReadonlyMap<string, T> = new Map(),
  delta: SectionDelta<T> | undefined,
): ReadonlyMap<string, T> {
  if (!delta) return before;
  return updateMap(before, [
    ...delta.removals.map((key) => [key, undefined] as const),
    ...delta.upserts.map((element) => [element.key, element] as const),
  ]);
}

/** A message has one copy of a key for each reference. Sharing a single string saves memory and speeds up lookups. */
function namedKeys(keys: readonly string[], table: ReadonlyMap<string, { readonly key: string }>): string[] {
  return keys.map((key) => table.get(key)?.key ?? key);
}

function withNamedHosts(server: Server, hosts: ReadonlyMap<string, VirtualHost>): Server {
  const { application } = server;
  if (application.type !== 'http') return server;
  return {
    ...server,
    application: { ...application, virtualHosts: namedKeys(application.virtualHosts, hosts) },
  };
}
