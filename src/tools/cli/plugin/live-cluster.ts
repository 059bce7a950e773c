import {
  type ClusterSnapshot,
  clusterOf,
  withForeignPolicies,
} from '../../../control-plane/apis/cluster-snapshot.js';
import {
  FOREIGN_POLICY_RESOURCES,
  readForeignPolicy,
  WITHOUT_KONG,
} from '../../../control-plane/apis/foreign-policy.js';
import { isGatewayApi, type Kind, KINDS } from '../../../control-plane/apis/kinds.js';
import { keyOf } from '../../../control-plane/apis/meta.js';
import type { ObjectsByKind } from '../../../control-plane/apis/objects.js';
import { listAt, textAt } from '../../../control-plane/kube/client/json.js';
import { withoutDefaults, withUnknownValues } from '../../../control-plane/kube/watch/crd-defaults.js';
import { decodeObject } from '../../../control-plane/kube/watch/decode-object.js';
import { withOnlyPruned } from '../../../control-plane/kube/watch/pruned-fields.js';
import { loadOptions, parseOptions } from '../../../options/parse-options.js';
import type { Options } from '../../../options/schema.js';
import { messageOf, OperatorError } from '../../../shared/util/errors.js';
import { assumingLimits } from '../../../shared/util/process/process-limits.js';
import type { Kubectl } from './kubectl.js';
import type { PodFlags } from './pod-forwards.js';
import { type PodResources, resourcesOf } from './pod-memory.js';
import { KONG_GROUP, KONG_PLURALS } from '../../../control-plane/apis/kong.js';

export interface LiveCluster {
  readonly cluster: ClusterSnapshot;
  /** The kinds that the user may not list. */
  readonly forbidden: readonly string[];
  /** The objects of a kind as the API server sent them. */
  readonly itemsOf: (kind: Kind) => readonly unknown[];
}

/** EndpointSlices are the largest list, so the commands set `assumesEndpoints` instead. The other kinds affect no request. */
const SKIPPED: ReadonlySet<Kind> = new Set(['EndpointSlice', 'CachePurge', 'TricksterQuery']);
/** Helm's release records are large, and no route refers to them. */
const SECRET_SELECTOR = '--field-selector=type!=helm.sh/release.v1';
const CONFIG_KEY = 'trickster-gateway.yaml';
const PARALLEL_LISTS = 4;

/** Lists the objects of one namespace, or else of the whole cluster, with the user's own permissions. */
export async function readLiveCluster(
  kubectl: Pick<Kubectl, 'json'>,
  namespace?: string,
): Promise<LiveCluster> {
  const items = new Map<string, readonly unknown[] | 'forbidden' | 'missing'>();
  const resources = new Map<string, string>([
    ...KINDS.filter(
      ({ kind, namespaced }) => !SKIPPED.has(kind) && (namespaced || namespace === undefined),
    ).map(({ kind, plural, group }) => [kind, group === '' ? plural : `${plural}.${group}`] as const),
    ...FOREIGN_POLICY_RESOURCES.map((resource) => [resource, resource] as const),
  ]);
  const queue = resources.entries();
  const work = async (): Promise<void> => {
    for (const [name, resource] of queue) items.set(name, await list(kubectl, resource, namespace));
  };
  await Promise.all(Array.from({ length: PARALLEL_LISTS }, work));
  const itemsOf = (name: string): readonly unknown[] => {
    const listed = items.get(name) ?? [];
    return typeof listed === 'string' ? [] : listed;
  };
  const lacksKong = KONG_PLURALS.every((plural) => items.get(`${plural}.${KONG_GROUP}`) === 'missing');
  const decoded = clusterOf((kind) => decodeAll(kind, itemsOf(kind)));
  return {
    cluster: withForeignPolicies(
      { ...decoded, TricksterTrafficPolicy: await confirmPruning(kubectl, decoded.TricksterTrafficPolicy) },
      FOREIGN_POLICY_RESOURCES.flatMap(itemsOf)
        .flatMap((item) => readForeignPolicy(item) ?? [])
        .concat(lacksKong ? [WITHOUT_KONG] : []),
    ),
    itemsOf,
    forbidden: [...resources.keys()].filter((name) => items.get(name) === 'forbidden'),
  };
}

/** Lists only some kinds, none of them in the core group. Rejects if the user may not list one of `kinds`. */
export async function readLiveKinds(
  kubectl: Pick<Kubectl, 'json'>,
  kinds: readonly Kind[],
  foreignResources: readonly string[],
): Promise<{
  readonly cluster: ClusterSnapshot;
  readonly foreign: readonly unknown[];
  readonly forbidden: readonly string[];
}> {
  const items = new Map<Kind, readonly unknown[]>();
  for (const { kind, plural, group } of KINDS.filter((one) => kinds.includes(one.kind))) {
    const listed = await list(kubectl, `${plural}.${group}`);
    if (listed === 'forbidden')
      throw new OperatorError(
        'ERR_ENVIRONMENT',
        `You may not list ${plural} in all namespaces. Pass the manifests as files instead.`,
      );
    if (listed !== 'missing') items.set(kind, listed);
  }
  const lists = await Promise.all(foreignResources.map((resource) => list(kubectl, resource)));
  return {
    cluster: clusterOf((kind) => decodeAll(kind, items.get(kind) ?? [])),
    foreign: lists.flatMap((listed) => (typeof listed === 'string' ? [] : listed)),
    forbidden: foreignResources.filter((_, index) => lists[index] === 'forbidden'),
  };
}

async function list(
  kubectl: Pick<Kubectl, 'json'>,
  resource: string,
  namespace?: string,
): Promise<readonly unknown[] | 'forbidden' | 'missing'> {
  try {
    return listAt(
      await kubectl.json([
        'get',
        resource,
        namespace === undefined ? '--all-namespaces' : `--namespace=${namespace}`,
        '--show-managed-fields',
        ...(resource === 'secrets' ? [SECRET_SELECTOR] : []),
      ]),
      'items',
    );
  } catch (error) {
    if (messageOf(error).includes("doesn't have a resource type")) return 'missing';
    if (messageOf(error).includes('(Forbidden)')) return 'forbidden';
    throw error;
  }
}

/** Like the gateway, this reads the CRD only if a policy lacks a field that was written, and can do without it. */
async function confirmPruning(
  kubectl: Pick<Kubectl, 'json'>,
  policies: ClusterSnapshot['TricksterTrafficPolicy'],
): Promise<ClusterSnapshot['TricksterTrafficPolicy']> {
  if (![...policies.values()].some((policy) => 'prunedFields' in policy)) return policies;
  const crd = await kubectl
    .json(['get', 'crd', 'trickstertrafficpolicies.trickstercache.org', '--show-managed-fields'])
    .catch(() => undefined);
  return new Map([...policies].map(([key, policy]) => [key, withOnlyPruned(policy, crd)]));
}

/** Skips the objects that cannot be decoded, as the gateway does. `validate --cluster` reports those of Trickster's kinds. */
function decodeAll<K extends Kind>(
  kind: K,
  items: readonly unknown[],
): ReadonlyMap<string, ObjectsByKind[K]> {
  return new Map(
    items.flatMap((item) => {
      const decoded = decodeObject(kind, item);
      if ('problem' in decoded) return [];
      const { object } = decoded;
      return [
        [
          keyOf(object),
          isGatewayApi(kind) ? withoutDefaults(withUnknownValues(object, item)) : object,
        ] as const,
      ];
    }),
  );
}

type InstallationFlags = PodFlags & { readonly config?: string };

/** The resources of the gateway's pods, and the configuration file that they mount, unless `--config` names another. */
export async function readInstallation(
  kubectl: Pick<Kubectl, 'json'>,
  cluster: ClusterSnapshot,
  flags: InstallationFlags,
): Promise<{ readonly options: Options; readonly resources: PodResources | undefined }> {
  const { gatewayNamespace, selector, config } = flags;
  const listed = kubectl.json(['get', 'pods', `--namespace=${gatewayNamespace}`, `--selector=${selector}`]);
  // `--config` also serves users who may not list the pods.
  const pods = listAt(await (config === undefined ? listed : listed.catch(() => undefined)), 'items');
  const resources = resourcesOf(pods);
  return { options: assumingLimits(resources, () => optionsOf(pods, cluster, flags)), resources };
}

function optionsOf(
  pods: readonly unknown[],
  { ConfigMap }: ClusterSnapshot,
  { gatewayNamespace, selector, config }: InstallationFlags,
): Options {
  if (config !== undefined) return loadOptions(config).options;
  for (const volume of pods.flatMap((pod) => listAt(pod, 'spec', 'volumes'))) {
    const key = `${gatewayNamespace}/${textAt(volume, 'configMap', 'name') ?? ''}`;
    const text = ConfigMap.get(key)?.data?.[CONFIG_KEY];
    if (text !== undefined) return parseOptions(text, `ConfigMap ${key}`);
  }
  throw new OperatorError(
    'ERR_ENVIRONMENT',
    `No pod in namespace ${gatewayNamespace} with the labels ${selector} mounts a readable ConfigMap with ${CONFIG_KEY}. Use --gateway-namespace or --selector, or pass the file with --config.`,
  );
}
