import { type ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { type Kind, KINDS } from '../../control-plane/apis/kinds.js';
import type { GraphSettings } from '../../control-plane/graph/settings.js';
import { translate } from '../../control-plane/translation/translate.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { readUsableControls } from '../../options/access-controls/configured-controls.js';
import type { Options } from '../../options/schema.js';
import { createLibraries } from './libraries.js';
import { publishedService } from './published-service.js';
import { translationSettings } from './translation-settings.js';

/** One pass over a snapshot, without an engine: for `translate`, `validate` and `diff`. */
export function translateSnapshot(
  options: Options,
  cluster: ClusterSnapshot,
  assumptions: Pick<GraphSettings, 'assumesOwnServices'> = {},
): Translation {
  const accessControls = readUsableControls(options);
  const settings = { ...translationSettings(options), compilesAllFilters: true, ...assumptions };
  return translate(settings, createLibraries(Date.now), {
    cluster,
    ...publishedService(cluster, options.kubernetes.publishedService),
    accessControls,
    installedKinds: new Set<Kind>(KINDS.map(({ kind }) => kind)),
  });
}
