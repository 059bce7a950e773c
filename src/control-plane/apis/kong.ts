/** Kong attaches plugins, including logins, through annotations of routes and Services. */

import { isRecord } from '../../shared/util/is-record.js';

export const KONG_GROUP = 'configuration.konghq.com';
export const KONG_CLUSTER_PLUGINS = 'kongclusterplugins';
export const KONG_PLURALS: readonly string[] = ['kongplugins', KONG_CLUSTER_PLUGINS];

/** Their values are lists of the names of KongPlugins and KongClusterPlugins. */
export const PLUGIN_ANNOTATIONS: readonly string[] = ['konghq.com/plugins', 'plugins.konghq.com'];
/** Prefixes of the annotations that can restrict access to a route. */
export const KONG_ROUTE_ANNOTATIONS: readonly string[] = [
  ...PLUGIN_ANNOTATIONS,
  'konghq.com/methods',
  'konghq.com/headers.',
  'konghq.com/snis',
];

/** Without these, the same clients are served. Any other plugin may restrict access. */
const HARMLESS: ReadonlySet<unknown> = new Set(
  `correlation-id cors datadog file-log grpc-gateway grpc-web http-log kafka-log loggly opentelemetry prometheus
  proxy-cache proxy-cache-advanced rate-limiting rate-limiting-advanced request-size-limiting
  response-ratelimiting statsd syslog tcp-log udp-log zipkin`.split(/\s+/),
);

/** Kong runs these only for HTTP and gRPC, so they never protected a TCP, TLS or UDP route. */
const HTTP_ONLY: ReadonlySet<unknown> = new Set(
  `acl basic-auth bot-detection hmac-auth jwt key-auth key-auth-enc ldap-auth ldap-auth-advanced oauth2
  oauth2-introspection openid-connect request-termination request-transformer response-transformer session`.split(
    /\s+/,
  ),
);

export function isHttpOnlyPlugin({ plugin }: Readonly<Record<string, unknown>>): boolean {
  return HTTP_ONLY.has(plugin);
}

export function isKongPluginKind(kind: string, group: string): boolean {
  return group === KONG_GROUP && (kind === 'KongPlugin' || kind === 'KongClusterPlugin');
}

export function isHarmlessPlugin(object: Readonly<Record<string, unknown>>): boolean {
  const { plugin, disabled, config, configFrom, configPatches } = object;
  if (disabled === true || HARMLESS.has(plugin)) return true;
  if (plugin !== 'request-transformer' && plugin !== 'response-transformer') return false;
  // What a transformer removes or replaces may be forged or secret. Settings in a Secret are unknown.
  const edits = isRecord(config) ? { ...config, add: undefined, append: undefined } : config;
  return isEmpty([edits, configFrom, configPatches]);
}

function isEmpty(value: unknown): boolean {
  return typeof value === 'object' ? Object.values(value ?? {}).every(isEmpty) : value === undefined;
}
