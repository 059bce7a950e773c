import type { ClusterSnapshot } from '../../../control-plane/apis/cluster-snapshot.js';
import { overlay } from '../../diff/apply-objects.js';
import { listAt, textAt } from '../../../control-plane/kube/client/json.js';
import { loadOptions } from '../../../options/load-options.js';
import type { Options } from '../../../options/options.js';
import { parseOptions } from '../../../options/parse-options.js';
import { OperatorError } from '../../../shared/util/errors.js';
import { diffClusters, type DiffOptions, type DiffReport, readObjects } from '../diff-command.js';
import type { Kubectl } from './kubectl.js';
import { readLiveCluster } from './live-cluster.js';
import type { PodFlags } from './pod-forwards.js';

const CONFIG_KEY = 'trickster-gateway.yaml';

/** `kubectl trickster diff`: the live cluster, compared with the cluster after `kubectl apply` of some files. */
export async function diffLive(
  kubectl: Pick<Kubectl, 'json'>,
  paths: readonly string[],
  flags: DiffOptions & PodFlags,
): Promise<DiffReport> {
  const applied = readObjects(paths, flags.standardInput);
  const { cluster, forbidden } = await readLiveCluster(kubectl);
  const settings =
    flags.config === undefined
      ? await gatewayOptions(kubectl, cluster, flags)
      : loadOptions(flags.config).options;
  const notes = forbidden.map((kind) => ({
    subject: kind,
    reason: 'you may not list this kind in all namespaces, so the comparison lacks its objects',
  }));
  return diffClusters([cluster, overlay(cluster, applied)], settings, { ...flags, notes });
}

/** The configuration file that the gateway's pods mount. */
async function gatewayOptions(
  kubectl: Pick<Kubectl, 'json'>,
  { ConfigMap }: ClusterSnapshot,
  { gatewayNamespace, selector }: PodFlags,
): Promise<Options> {
  const pods = listAt(
    await kubectl.json(['get', 'pods', `--namespace=${gatewayNamespace}`, `--selector=${selector}`]),
    'items',
  );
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
