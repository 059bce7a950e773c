import { isDeepStrictEqual } from 'node:util';

import {
  type ClusterSnapshot,
  clusterOf,
  type ObjectMaps,
} from '../../control-plane/apis/cluster-snapshot.js';
import { type Kind, KINDS } from '../../control-plane/apis/kinds.js';
import {
  createTranslator,
  type TranslationSettings,
  type Translator,
} from '../../control-plane/translation/translate.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { readUsableControls } from '../../options/access-controls/configured-controls.js';
import type { Options } from '../../options/schema.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { createLibraries } from './libraries.js';
import { publishedService } from './published-service.js';
import { translationSettings } from './translation-settings.js';

const INSTALLED_KINDS: ReadonlySet<Kind> = new Set(KINDS.map(({ kind }) => kind));

/** Settings that replace those of the options. */
export type Assumptions = Partial<
  Pick<
    TranslationSettings,
    'assumesOwnServices' | 'assumesEndpoints' | 'names' | 'healthChecks' | 'allowedLocalNetworks'
  >
>;

export type SnapshotTranslator = (options: Options, cluster: ClusterSnapshot) => Translation;

/** One pass over a snapshot, without an engine: for `translate`, `validate` and `diff`. */
export function translateSnapshot(
  options: Options,
  cluster: ClusterSnapshot,
  assumptions: Assumptions = {},
): Translation {
  return createSnapshotTranslator(assumptions)(options, cluster);
}

/** For several passes. While the options are equal, a pass costs only the objects that the one before did not have. */
export function createSnapshotTranslator(assumptions: Assumptions = {}): SnapshotTranslator {
  let last: { readonly options: Options; readonly translate: Translator } | undefined;
  let cluster: ClusterSnapshot | undefined;
  return (options, given) => {
    cluster = cluster ? withSharedObjects(cluster, given) : given;
    if (!last || !isDeepStrictEqual(last.options, options)) {
      const settings = { ...translationSettings(options), compilesAllFilters: true, ...assumptions };
      last = { options, translate: createTranslator(settings, createLibraries(Date.now)) };
    }
    return last.translate({
      cluster,
      ...publishedService(cluster, options.kubernetes.publishedService),
      accessControls: readUsableControls(options),
      installedKinds: INSTALLED_KINDS,
    });
  };
}

/** A translator recognizes an unchanged object, and an unchanged kind, by identity. */
function withSharedObjects(before: ClusterSnapshot, after: ClusterSnapshot): ClusterSnapshot {
  const [old, changed]: readonly [ObjectMaps, ObjectMaps] = [before, after];
  const shared = clusterOf((kind) => {
    const objects = new Map(
      [...changed[kind]].map(([key, object]) => [key, shareStructure(old[kind].get(key), object)]),
    );
    const isSame =
      objects.size === old[kind].size && [...objects].every(([key, object]) => old[kind].get(key) === object);
    return isSame ? old[kind] : objects;
  });
  return { ...after, ...shared };
}
