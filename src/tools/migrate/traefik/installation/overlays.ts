/** Recognizes the documents that can change Traefik's workload before it reaches the cluster. */

import { inspect } from 'node:util';

import { isRecord, recordsOf } from '../../../../shared/util/is-record.js';
import type { Fields } from '../../conversion.js';

const RELEASE_KINDS = /^(?:HelmChart(?:Config)?|HelmRelease|Application(?:Set)?)$/;

/** Whether a document is a release of Traefik's chart, a file with its values, or a kustomization with a patch that may apply to it. */
export function mayChangeTraefik(document: Fields): boolean {
  const { kind = 'Kustomization', spec } = document;
  if (typeof kind === 'string' && RELEASE_KINDS.test(kind)) return namesTraefik(document);
  if (kind !== 'Kustomization' && kind !== 'Component') return false;
  // Flux has the fields of a kustomization in its spec.
  return isChartValues(document) || hasPatches(isRecord(spec) ? spec : document);
}

function isChartValues({ additionalArguments, ports, providers }: Fields): boolean {
  return (
    additionalArguments !== undefined ||
    (isRecord(ports) && ('web' in ports || 'websecure' in ports)) ||
    (isRecord(providers) && 'kubernetesCRD' in providers)
  );
}

function hasPatches(kustomization: Fields): boolean {
  const { patches, patchesJson6902, patchesStrategicMerge, helmCharts, replacements } = kustomization;
  return (
    namesTraefik([helmCharts, replacements]) ||
    (Array.isArray(patchesStrategicMerge) && patchesStrategicMerge.length > 0) ||
    [...recordsOf(patches), ...recordsOf(patchesJson6902)].some(mayPatchTraefik)
  );
}

/** Without a target, a patch names its object itself, possibly in another file. */
function mayPatchTraefik(patch: Fields): boolean {
  const { target } = patch;
  if (!isRecord(target)) return 'path' in patch || namesTraefik(patch);
  const { kind = 'Deployment', name } = target;
  const isOther = typeof name === 'string' && /^[\w-]+$/.test(name) && !namesTraefik(patch);
  return !isOther && ['Deployment', 'DaemonSet', 'Service', 'ConfigMap'].some((one) => one === kind);
}

/** YAML's aliases can form a cycle, which JSON cannot print. */
function namesTraefik(value: unknown): boolean {
  return /traefik/i.test(inspect(value, { depth: 12, maxStringLength: null }));
}
