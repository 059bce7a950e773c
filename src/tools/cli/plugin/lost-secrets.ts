import type { ClusterSnapshot } from '../../../control-plane/apis/cluster-snapshot.js';
import { plannedProblems } from '../../../control-plane/planning/planned-problems.js';
import { stickySecrets } from '../../../control-plane/secrets/class-session-keys.js';
import { objectKey } from '../../../control-plane/status/status-key.js';
import type { Translation } from '../../../control-plane/translation/translation.js';

/**
 * What a narrower `secret_namespaces` or `secret_namespace_selector` takes away. Comparing rules and conditions would miss an Ingress that falls back to
 * the default certificate, the default certificate itself, and the key of sticky sessions.
 */
export function lostSecrets(
  { statuses, events }: Translation,
  cluster: ClusterSnapshot,
  controllerName: string,
  becomesUnread: (key: string) => boolean,
): readonly { readonly subject: string; readonly message: string }[] {
  const isLost = (key: string): boolean => cluster.Secret.has(key) && becomesUnread(key);
  return [
    ...plannedProblems(statuses, events)
      .filter(({ reference }) => reference?.kind === 'Secret' && isLost(reference.key))
      .map(({ object, location, cause }) => ({
        subject: `${object.kind} ${objectKey(object)}`,
        message: location + cause,
      })),
    ...stickySecrets(cluster, controllerName)
      .filter(isLost)
      .map((key) => ({
        subject: `Secret ${key}`,
        message:
          'this sticky_secret is outside kubernetes.secret_namespaces and secret_namespace_selector, so sessions would lose their pods',
      })),
  ];
}
