/** Traefik selects among the certificates of all routes, Ingresses, Gateways and the default TLSStore, so each listener lists them all. */

import { GATEWAY_GROUP } from '../../../../control-plane/apis/groups.js';
import { intersectHostnames } from '../../../../control-plane/graph/references/hostname.js';
import { Conversion, type Fields, type NamespacedObject, type Workspace } from '../../conversion.js';
import { implementationOf } from '../../source-gateway.js';
import { SpecReader } from '../../spec-reader.js';
import { mayBeOfTraefik } from '../other-routers.js';
import { isOfTraefik } from '../references.js';
import { checkTlsOption, type Router } from './routers.js';

export interface Termination {
  /** The `tls` of a listener. */
  readonly tls: Fields;
  /** A TLSOption `default` that cannot be converted closes every route, because Traefik may prefer it to a named one. */
  readonly blockers: Conversion['blockers'];
}

const MAX_CERTIFICATES = 64;

export function convertTermination(
  routers: readonly Router[],
  gateway: NamespacedObject,
  workspace: Workspace,
): Termination {
  const { namespace: own, name } = gateway.metadata;
  const conversion = new Conversion(workspace, { namespace: own, routeKind: 'HTTPRoute' });
  const defaults = (kind: string) =>
    workspace.sources.filter(
      (one) => isOfTraefik(one) && one.kind === kind && one.metadata.name === 'default',
    );
  for (const option of defaults('TLSOption')) SpecReader.read(option, conversion, checkTlsOption);
  if (workspace.settings.forbidden.some((resource) => resource.startsWith('tlsoptions.')))
    conversion.close(gateway, 'may need client certificates: get the permission to list TLSOptions');
  // A client whose server name matches no certificate gets the first.
  const secrets = new Set(
    defaults('TLSStore').flatMap((store) => SpecReader.read(store, conversion, secretsOf)),
  );
  for (const { source, tls } of routers) {
    if (tls?.isPassthrough !== false) continue;
    if (tls.secretName) secrets.add(`${source.metadata.namespace}/${tls.secretName}`);
    else if (tls.resolver)
      workspace.reportClosed(
        gateway,
        `has no certificates from the resolver ${tls.resolver}: issue them with cert-manager, and add them to certificateRefs`,
      );
  }
  for (const key of borrowedSecrets(routers, workspace))
    if (secrets.size < MAX_CERTIFICATES) secrets.add(key);
  if (secrets.size === 0) {
    secrets.add(`${own}/${name}`);
    workspace.reportClosed(gateway, `has no certificate in the input: create the Secret ${own}/${name}`);
  }
  const omitted = [...secrets].slice(MAX_CERTIFICATES);
  if (omitted.length > 0)
    workspace.reportClosed(
      gateway,
      `has room for ${String(MAX_CERTIFICATES)} certificates: combine the names of ${omitted.join(', ')} with others`,
    );
  const certificateRefs = [...secrets].slice(0, MAX_CERTIFICATES).map((key) => {
    const [namespace = '', secret = ''] = key.split('/');
    workspace.grant(
      gateway,
      { group: GATEWAY_GROUP, kind: 'Gateway', namespace: own },
      { kind: 'Secret', namespace, name: secret },
    );
    return { name: secret, namespace: namespace === own ? undefined : namespace };
  });
  return { tls: { certificateRefs }, blockers: conversion.blockers };
}

/**
 * The Secrets of Ingresses and Gateways that a router without one of its own may rely on. Each needs a ReferenceGrant, so
 * those that name its hosts are enough. Otherwise any may be a wildcard certificate.
 */
function borrowedSecrets(routers: readonly Router[], workspace: Workspace): readonly string[] {
  const { cluster } = workspace;
  const offered = [
    ...[...cluster.Ingress.values()]
      .filter((ingress) => mayBeOfTraefik(ingress, cluster))
      .flatMap(({ metadata, spec }) =>
        (spec.tls ?? []).flatMap(({ secretName, hosts = [] }) =>
          secretName ? { key: `${metadata.namespace}/${secretName}`, hosts } : [],
        ),
      ),
    ...[...cluster.Gateway.values()]
      .filter((gateway) => implementationOf(gateway, workspace) === 'Traefik')
      .flatMap((gateway) =>
        gateway.spec.listeners.flatMap(({ hostname, tls }) =>
          (tls?.certificateRefs ?? [])
            .map((ref) => ({ ...ref, namespace: ref.namespace ?? gateway.metadata.namespace }))
            .filter((ref) => workspace.permits(gateway, ref))
            .map(({ namespace, name }) => ({ key: `${namespace}/${name}`, hosts: [hostname ?? []].flat() })),
        ),
      ),
  ];
  const ofHosts = routers
    .filter(({ tls }) => tls?.isPassthrough === false && !tls.secretName)
    .flatMap(({ alternatives }) => alternatives)
    .map((conditions) => {
      const host = conditions.find(
        ({ subject, type }) => type === 'exact' && /^(?:host|serverName)$/.test(subject),
      );
      return offered.filter(({ hosts }) => host && hosts.some((one) => intersectHostnames(one, host.value)));
    });
  const others = ofHosts.some(({ length }) => length === 0) ? offered : [];
  return [...ofHosts.flat(), ...others].map(({ key }) => key);
}

function secretsOf(store: SpecReader): readonly string[] {
  return [store.restricts(false).section('defaultCertificate'), ...store.children('certificates')].flatMap(
    (one) => {
      const name = one.text('secretName');
      return name === undefined ? [] : `${store.source.metadata.namespace}/${name}`;
    },
  );
}
