import type { KeyProblem } from './key-problem.js';
import type { DecodedSections } from './schema.js';

/** What is wrong between keys that are each right. */
export function optionConflicts({ kubernetes }: DecodedSections): readonly KeyProblem[] {
  const { connection } = kubernetes;
  const excluding: readonly (readonly [both: boolean, key: string, keys: string])[] = [
    [
      Boolean(kubernetes.watchNamespaces && kubernetes.namespaceSelector),
      'kubernetes',
      'watch_namespaces and namespace_selector',
    ],
    [
      Boolean(kubernetes.isReadOnly && kubernetes.publishedService),
      'kubernetes',
      'read_only and published_service',
    ],
    [
      Boolean(connection.inCluster && connection.kubeconfig),
      'kubernetes.connection',
      'in_cluster and kubeconfig',
    ],
  ];
  const stickySecret = {
    key: 'kubernetes.defaults.sticky_secret',
    problem: 'only a class can reference a Secret; use sticky_secret_file here',
  };
  return [
    ...(Object.hasOwn(kubernetes.classParameters, 'sticky_secret') ? [stickySecret] : []),
    ...excluding.flatMap(([both, key, keys]) =>
      both ? [{ key, problem: `${keys} are mutually exclusive` }] : [],
    ),
    ...leaseProblems(kubernetes.leaderElection),
  ];
}

function leaseProblems({
  leaseDurationMs,
  renewDeadlineMs,
  retryPeriodMs,
}: DecodedSections['kubernetes']['leaderElection']): KeyProblem[] {
  const problems = [
    leaseDurationMs < 1_000 && ['lease_duration', 'must be at least 1s'],
    renewDeadlineMs >= leaseDurationMs && ['renew_deadline', 'must be shorter than lease_duration'],
    retryPeriodMs * 1.2 >= renewDeadlineMs && [
      'retry_period',
      'multiplied by 1.2 must be shorter than renew_deadline',
    ],
  ];
  return problems.flatMap((each) => {
    if (each === false) return [];
    const [key = '', problem = ''] = each;
    return [{ key: `kubernetes.leader_election.${key}`, problem }];
  });
}
