import type { PlannedEvent } from '../planning/events.js';

/**
 * Describes the ConfigMap of ingress-nginx if an Ingress is closed because it does not exist. Replicas that have read it
 * keep its last version, and serve that Ingress.
 */
export function findMissingConfigMap(
  events: readonly PlannedEvent[],
  key: string | undefined,
): readonly string[] {
  if (key === undefined) return [];
  const isMissing = events.some(
    ({ object, problems = [] }) =>
      object.kind === 'Ingress' &&
      problems.some(({ reference }) => reference?.kind === 'ConfigMap' && reference.key === key),
  );
  return isMissing
    ? [`ConfigMap ${key} does not exist: create it again, or correct kubernetes.ingress.nginx_configmap`]
    : [];
}
