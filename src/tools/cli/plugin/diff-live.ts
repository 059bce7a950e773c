import { overlay } from '../../diff/apply-objects.js';
import {
  diffClusters,
  type DiffOptions,
  guessedTargetNotes,
  readApplied,
  skippedDocuments,
} from '../diff-command.js';
import type { Translated } from '../translate-command.js';
import type { Kubectl } from './kubectl.js';
import { readInstallation, readLiveCluster } from './live-cluster.js';
import type { PodFlags } from './pod-forwards.js';

/** `kubectl trickster diff`: the live cluster, compared with the cluster after `kubectl apply` of some files. */
export async function diffLive(
  kubectl: Pick<Kubectl, 'json'>,
  paths: readonly string[],
  flags: DiffOptions & PodFlags,
): Promise<Translated> {
  const applied = readApplied(paths, flags.standardInput);
  const { cluster, forbidden } = await readLiveCluster(kubectl);
  const { options: settings } = await readInstallation(kubectl, cluster, flags);
  const notes = forbidden.map((kind) => ({
    subject: kind,
    reason: 'you may not list this kind in all namespaces, so the comparison lacks its objects',
  }));
  const after = overlay(cluster, applied.cluster);
  const report = diffClusters([cluster, after], settings, {
    ...flags,
    notes: () => [...notes, ...guessedTargetNotes([applied], after)],
  });
  return { ...report, problems: skippedDocuments([applied]) };
}
