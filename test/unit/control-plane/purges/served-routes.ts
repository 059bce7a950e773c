import {
  EMPTY_CONFIGURATION,
  type ProxyConfiguration,
} from '../../../../src/shared/ir/proxy-configuration.js';

/** A route in each namespace, for these hostnames. */
export function configurationOf(hostnames: Readonly<Record<string, readonly string[]>>): ProxyConfiguration {
  const namespaces = Object.entries(hostnames);
  return {
    ...EMPTY_CONFIGURATION,
    routes: namespaces.map(([namespace]) => ({
      key: `HTTPRoute/${namespace}/r@Gateway/infra/g`,
      kind: 'HTTPRoute',
      namespace,
      name: 'r',
      createdAt: 0,
      rules: [],
    })),
    virtualHosts: namespaces.flatMap(([namespace, names]) =>
      names.map((hostname) => ({
        key: `l|*|${hostname}`,
        hostname,
        routes: [`HTTPRoute/${namespace}/r@Gateway/infra/g`],
      })),
    ),
  };
}
