/** Prints a Kubernetes list from standard input as YAML that is equal for equal installations. */
import { readFileSync } from 'node:fs';

import { stringify } from 'yaml';

interface Item {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
}

/** Kubernetes' own objects, the records of the pods, and kustomize's ConfigMaps, whose hash is in the pod template. */
const OTHERS =
  /^(?:system:|kube-root-ca|gateway-address-)|^trickster-gateway-(?:hostnames|purges|[^aeiou]{10})$/;
const GENERATED = new Set([
  'creationTimestamp',
  'deployment.kubernetes.io/revision',
  'deprecated.daemonset.template.generation',
  'generation',
  'healthCheckNodePort',
  'kubectl.kubernetes.io/last-applied-configuration',
  'kubectl.kubernetes.io/restartedAt',
  'nodePort',
  'resourceVersion',
  'status',
  'uid',
]);

const { items } = JSON.parse(readFileSync(0, 'utf8'), (key, value: unknown) =>
  GENERATED.has(key) ? undefined : value,
) as { readonly items: readonly Item[] };
const installed = items.filter(({ metadata }) => !OTHERS.test(metadata.name) && !metadata.deletionTimestamp);
process.stdout.write(stringify(installed));
