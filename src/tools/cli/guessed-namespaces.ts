/** An object that states no namespace is read into `default`, although kustomize or `kubectl -n` may put it elsewhere. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { type ForeignPolicy, readForeignPolicy } from '../../control-plane/apis/foreign-policy.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { DEFAULT_NAMESPACE } from '../../control-plane/files/read-object.js';
import { objectRestricts } from '../../control-plane/files/restrictions.js';
import { lineOf } from '../../control-plane/files/tracked-object.js';
import { foreignAttachments } from '../../control-plane/graph/policies/foreign/foreign-targets.js';
import { describeObjectKey, parseObjectKey } from '../../shared/formats/object-keys.js';

interface LocatedPolicy {
  readonly policy: ForeignPolicy;
  readonly file: string;
  readonly line: number;
  readonly lacksNamespace: boolean;
}

/**
 * Finds the restricting policies that may miss a target because the policy or the target states no namespace.
 *
 * @param cluster the objects of all `inputs`, and any others that they are combined with.
 */
export function guessedTargets(
  inputs: readonly FilesState[],
  cluster: ClusterSnapshot,
): readonly FileProblem[] {
  const guessed = new Set(
    inputs.flatMap(({ objects }) =>
      [...objects].flatMap(([key, { found }]) => (found.read.lacksNamespace ? key : [])),
    ),
  );
  const exists = (key: string): boolean => {
    const { kind, namespace, name } = parseObjectKey(key);
    return KINDS.some((one) => one.kind === kind && cluster[one.kind].has(`${namespace}/${name}`));
  };
  const targetsIn = (namespace: string, policy: ForeignPolicy): readonly string[] => {
    const moved = { ...policy, metadata: { ...policy.metadata, namespace } };
    return [...foreignAttachments({ ...cluster, foreignPolicies: [moved] }).keys()].filter(exists);
  };
  const missedBy = ({ policy, lacksNamespace }: LocatedPolicy): readonly string[] => {
    const { namespace } = policy.metadata;
    const found = targetsIn(namespace, policy);
    const candidates = lacksNamespace
      ? [...cluster.Namespace.keys()].flatMap((other) => targetsIn(other, policy))
      : targetsIn(DEFAULT_NAMESPACE, policy).filter(
          (key) => guessed.has(key) && !exists(key.replace(`/${DEFAULT_NAMESPACE}/`, `/${namespace}/`)),
        );
    return candidates.filter((key) => !found.includes(key));
  };
  return inputs.flatMap(restrictingPolicies).flatMap((located) => {
    if (!located.lacksNamespace && guessed.size === 0) return [];
    const [target] = missedBy(located);
    return target === undefined ? [] : problemOf(located, target);
  });
}

function problemOf({ policy, file, line, lacksNamespace }: LocatedPolicy, target: string): FileProblem {
  const { kind, name } = parseObjectKey(target);
  const cause = lacksNamespace
    ? `has no metadata.namespace, so it does not apply to ${describeObjectKey(target)}`
    : `does not apply to ${kind} ${name}, which has no metadata.namespace`;
  const message = `${cause}: set the namespace, or render the files with kubectl kustomize`;
  return { severity: 'warning', file, line, object: problemNameOf(policy), path: '', message };
}

function restrictingPolicies({ files, objects }: FilesState): readonly LocatedPolicy[] {
  const ours = [...objects.values()].flatMap(({ object, found }) => {
    const policy = object.kind.endsWith('Policy') && objectRestricts(object) && readForeignPolicy(object);
    const lacksNamespace = found.read.lacksNamespace === true;
    return policy ? { policy, file: found.file, line: lineOf(found), lacksNamespace } : [];
  });
  const others = [...files].flatMap(([file, { foreign }]) =>
    foreign.flatMap(({ policy, line, namespace }) =>
      // An extension can deny requests.
      policy && (policy.restriction !== undefined || policy.kind === 'EnvoyExtensionPolicy')
        ? { policy, file, line, lacksNamespace: namespace === undefined }
        : [],
    ),
  );
  return [...ours, ...others];
}
