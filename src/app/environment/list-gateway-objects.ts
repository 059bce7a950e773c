import { firstValueFrom } from 'rxjs';

import { FOREIGN_POLICY_RESOURCES } from '../../control-plane/apis/foreign-policy.js';
import { DEFINITIONS, type Kind } from '../../control-plane/apis/kinds.js';
import { type JsonObject, listAt, textAt } from '../../control-plane/kube/client/json.js';
import { isStatus } from '../../control-plane/kube/client/kube-api-error.js';
import type { KubeClient } from '../../control-plane/kube/client/kube-client.js';
import type { KubeConfigLocation } from '../../control-plane/kube/client/kube-config.js';
import { KubeListWatch } from '../../control-plane/kube/watch/list-watch.js';
import { isRecord } from '../../shared/util/is-record.js';
import { isKongAbsent } from '../../control-plane/kube/discovery/discover-group.js';
import { createKubeClient } from './read-ingresses.js';

const OWN_KINDS: readonly Kind[] = [
  'GatewayClass',
  'Gateway',
  'ListenerSet',
  'HTTPRoute',
  'GRPCRoute',
  'TLSRoute',
  'TCPRoute',
  'UDPRoute',
  'ReferenceGrant',
  'BackendTLSPolicy',
  'TricksterTrafficPolicy',
  'TricksterCachePolicy',
];

const ofTraefik = (...plurals: readonly string[]): readonly string[] =>
  plurals.flatMap((plural) => [`${plural}.traefik.io`, `${plural}.traefik.containo.us`]);

const MIDDLEWARES = ofTraefik('middlewares');
const INGRESS_ROUTES = ofTraefik('ingressroutes', 'ingressroutetcps', 'ingressrouteudps');

/** These resources are listed only if Traefik may be installed. */
const INGRESS_ROUTE_DEPENDENCIES = ofTraefik(
  'middlewaretcps',
  'serverstransports',
  'tlsoptions',
  'tlsstores',
  'traefikservices',
);
/** These are required if IngressRoutes exist, because an Ingress may restrict paths on the same hosts. */
const INGRESSES = ['ingresses.networking.k8s.io', 'ingressclasses.networking.k8s.io'];

/** Traefik's own settings, and the issuers whose challenges it may serve. */
const BESIDE_TRAEFIK = [
  'deployments.apps',
  'daemonsets.apps',
  'issuers.cert-manager.io',
  'clusterissuers.cert-manager.io',
];
/** The report says if these may not be listed. */
const OPTIONAL = [...INGRESS_ROUTES, ...INGRESS_ROUTE_DEPENDENCIES, ...BESIDE_TRAEFIK];

/** As `plural.group`. */
const RESOURCES = [
  ...OWN_KINDS.map((kind) => `${DEFINITIONS[kind].plural}.${DEFINITIONS[kind].group}`),
  ...FOREIGN_POLICY_RESOURCES,
  'backends.gateway.envoyproxy.io',
  'httproutefilters.gateway.envoyproxy.io',
  'envoyproxies.gateway.envoyproxy.io',
  ...MIDDLEWARES,
  ...INGRESS_ROUTES,
];

/** A conversion of Traefik's routers does not need the policies of other implementations. */
const TRAEFIK_RESOURCES = RESOURCES.filter((name) => /traefik|gateway\.networking|trickstercache/.test(name));

export interface GatewayObjects {
  readonly items: readonly JsonObject[];
  readonly lacksKong: boolean;
  /** IngressRoutes and the kinds that only Traefik's objects need, as far as they may not be listed. */
  readonly forbidden: readonly string[];
}

/**
 * The objects of a cluster that `migrate --gateways` reads. Rejects if a kind that may hold access policies of Gateways is
 * installed and may not be listed. With the scope `traefik`, which is for a conversion of Ingresses, every kind is optional.
 */
export async function listGatewayObjects(
  location: KubeConfigLocation,
  scope?: 'traefik',
): Promise<GatewayObjects> {
  const client = createKubeClient(location);
  try {
    const lacksKong = scope !== undefined || (await isKongAbsent(client));
    const forbidden: string[] = [];
    const lists = await Promise.all([
      listCore(client, 'Namespace', scope !== undefined),
      // The ports of Services show which backends need TLS. Services restrict access only if Kong is installed.
      listCore(client, 'Service', lacksKong),
      listResources(
        client,
        scope ? TRAEFIK_RESOURCES : RESOURCES,
        forbidden,
        scope ? TRAEFIK_RESOURCES : OPTIONAL,
      ),
    ]);
    const listed = lists.flat();
    const hasIngressRoutes = listed.some((one) => textAt(one, 'kind')?.startsWith('IngressRoute') === true);
    const unlisted: string[] = [];
    const ingresses = await listResources(client, INGRESSES, unlisted, hasIngressRoutes ? [] : INGRESSES);
    const hasTraefik =
      scope !== undefined || hasIngressRoutes || [...listed, ...ingresses].some(suggestsTraefik);
    if (hasTraefik) forbidden.push(...unlisted);
    const objects = hasTraefik
      ? [
          ...listed,
          ...ingresses,
          ...(await listResources(client, INGRESS_ROUTE_DEPENDENCIES, forbidden)),
          ...(await listBesideTraefik(client, forbidden)),
        ]
      : listed;
    const configMaps = await Promise.all(
      [...new Set(objects.flatMap(configMapPathsOf))].map((path) => ifFound(client.get(path))),
    );
    return {
      items: [...objects, ...configMaps.filter(isRecord)],
      lacksKong,
      forbidden: forbidden.sort(),
    };
  } finally {
    await client.close();
  }
}

/** Whether an object has Traefik's name in its controller, class, labels or API group. */
function suggestsTraefik(object: JsonObject): boolean {
  return [
    textAt(object, 'spec', 'controllerName'),
    textAt(object, 'spec', 'controller'),
    textAt(object, 'metadata', 'annotations', 'kubernetes.io/ingress.class'),
    textAt(object, 'metadata', 'labels', 'app.kubernetes.io/name'),
    textAt(object, 'apiVersion'),
  ].some((text) => text?.includes('traefik'));
}

/** The issuers, and the workloads that may be Traefik with the ConfigMaps that they mount, as far as those may be read. */
async function listBesideTraefik(client: KubeClient, forbidden: string[]): Promise<readonly JsonObject[]> {
  const objects = (await listResources(client, BESIDE_TRAEFIK, forbidden)).filter((one) => {
    const containers = listAt(one, 'spec', 'template', 'spec', 'containers');
    return containers.length === 0 || /traefik|--providers\.kubernetes/i.test(JSON.stringify(containers));
  });
  const paths = objects.flatMap((one) =>
    listAt(one, 'spec', 'template', 'spec', 'volumes')
      .flatMap((volume) => textAt(volume, 'configMap', 'name') ?? [])
      .map((name) => configMapPath(one, name)),
  );
  const configMaps = await Promise.all(
    [...new Set(paths)].map((path) =>
      ifFound(client.get(path)).catch((error: unknown) => {
        if (!isStatus(error, 403)) throw error;
      }),
    ),
  );
  return [...objects, ...configMaps.filter(isRecord)];
}

async function listCore(
  client: KubeClient,
  kind: string,
  isOptional: boolean,
): Promise<readonly JsonObject[]> {
  try {
    return await list(client, 'v1', kind, `${kind.toLowerCase()}s`);
  } catch (error) {
    if (isStatus(error, 403) && isOptional) return [];
    throw error;
  }
}

async function listResources(
  client: KubeClient,
  all: readonly string[],
  forbidden: string[],
  optional: readonly string[] = OPTIONAL,
): Promise<readonly JsonObject[]> {
  const groups = Map.groupBy(all, (resource) => resource.slice(resource.indexOf('.') + 1));
  const lists = await Promise.all(
    [...groups].map(([group, resources]) => listGroup(client, group, resources, { forbidden, optional })),
  );
  return lists.flat();
}

/** Lists each kind in the most preferred version that has it. */
async function listGroup(
  client: KubeClient,
  group: string,
  wanted: readonly string[],
  { forbidden, optional }: { readonly forbidden: string[]; readonly optional: readonly string[] },
): Promise<readonly JsonObject[]> {
  const missing = new Set(wanted);
  const objects: (readonly JsonObject[])[] = [];
  for (const entry of listAt(await ifFound(client.get(`/apis/${group}`)), 'versions')) {
    const version = textAt(entry, 'groupVersion') ?? '';
    for (const resource of listAt(await client.get(`/apis/${version}`), 'resources')) {
      const plural = textAt(resource, 'name') ?? '';
      const name = `${plural}.${group}`;
      if (!missing.delete(name)) continue;
      const items = await list(client, version, textAt(resource, 'kind') ?? '', plural).catch(
        (error: unknown) => {
          if (!isStatus(error, 403) || !optional.includes(name)) throw error;
          forbidden.push(name);
          return [];
        },
      );
      objects.push(items);
    }
  }
  return objects.flat();
}

async function list(
  client: KubeClient,
  apiVersion: string,
  kind: string,
  plural: string,
): Promise<readonly JsonObject[]> {
  const path = `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/${plural}`;
  const listed = await firstValueFrom(new KubeListWatch(client, { path }).list(), {
    defaultValue: undefined,
  });
  if (!listed) throw new Error(`the list of ${plural} ended without a response`);
  return listed.items.filter(isRecord).map((item) => ({ apiVersion, kind, ...item }));
}

/** The ConfigMaps with the response bodies and key sets that an object of Envoy Gateway names in a `valueRef`. */
function configMapPathsOf(object: JsonObject): readonly string[] {
  const namesIn = (value: unknown): readonly string[] => {
    if (typeof value !== 'object' || value === null) return [];
    const name =
      textAt(value, 'valueRef', 'kind') === 'ConfigMap' ? textAt(value, 'valueRef', 'name') : undefined;
    return name === undefined ? Object.values(value).flatMap(namesIn) : [name];
  };
  return namesIn(object['spec']).map((name) => configMapPath(object, name));
}

function configMapPath(beside: JsonObject, name: string): string {
  const namespace = textAt(beside, 'metadata', 'namespace') ?? '';
  return `/api/v1/namespaces/${namespace}/configmaps/${encodeURIComponent(name)}`;
}

async function ifFound(response: Promise<unknown>): Promise<unknown> {
  try {
    return await response;
  } catch (error) {
    if (isStatus(error, 404)) return undefined;
    throw error;
  }
}
