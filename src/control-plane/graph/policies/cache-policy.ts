import { atField, type Message } from '../../../shared/causes/problem-message.js';
import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import type { Condition } from '../../apis/meta.js';
import { type BackendSettings, settingsOfCachePolicy } from './backends/backend-settings.js';
import type { CacheSettings } from './cache-settings.js';
import type { ReadSettings } from './parse-cache-settings.js';
import type { ConfiguredNames } from '../nodes/class-parameters.js';
import { cachePolicyConditions } from '../conditions/cache-policy.js';
import { objectRefOf, type ObjectRef } from '../../apis/object-ref.js';
import { createdAtOf } from '../conflicts/precedence.js';
import type { Aged } from '../conflicts/aged.js';
import type { PolicyTarget } from './policy-target.js';
import type { WithUnmatchedSelectors } from './selected-targets.js';
import { ignoredFieldsOf, type WithIgnoredFields } from '../nodes/unsupported-fields.js';
import type { Checked } from '../checks/checked.js';
import { checkTricksterCachePolicy, type TricksterCacheCheck } from '../checks/trickster-cache-policy.js';

/** A TricksterCachePolicy on its own. */
export interface CachePolicyNode extends Aged, WithIgnoredFields, ReadSettings {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly targets: readonly PolicyTarget[];
  /** Its settings for the endpoints of backends. */
  readonly backends: BackendSettings;
  /** Why the policy has no effect, regardless of its targets. */
  readonly refused?: Condition;
  readonly resolvedRefs: Condition;
  /** Describes each part that is valid but has no effect, beginning with its field. */
  readonly ineffective: readonly Message[];
}

export function resolveCachePolicy(
  policy: Checked<TricksterCachePolicy, TricksterCacheCheck> & WithUnmatchedSelectors,
  names: ConfiguredNames,
): CachePolicyNode {
  const { metadata, spec } = policy;
  const { targets, read, fault } = policy.check ?? checkTricksterCachePolicy(policy);
  const unknown = findUnknownName(read.settings, names);
  const refused = refuse(targets, fault ?? unknown);
  const id = `${metadata.namespace}/${metadata.name}`;
  const { purgeRequests } = read.settings;
  return {
    id,
    createdAt: createdAtOf(policy),
    ref: objectRefOf('TricksterCachePolicy', policy),
    generation: metadata.generation ?? 0,
    targets,
    ...read,
    ...(purgeRequests && { settings: { ...read.settings, purgeRequests: { ...purgeRequests, scope: id } } }),
    backends: settingsOfCachePolicy(spec),
    ...(refused && { refused }),
    resolvedRefs:
      unknown === undefined
        ? cachePolicyConditions.resolvedRefs()
        : cachePolicyConditions.cacheNotFound(unknown),
    ineffective: policy.unmatchedSelectors ?? [],
    ...ignoredFieldsOf(policy),
  };
}

/** The oldest policy of a target applies. The list is sorted newest first. */
export function winnerOf(nodes: readonly CachePolicyNode[] | undefined): CachePolicyNode | undefined {
  return nodes?.at(-1);
}

function refuse(targets: readonly PolicyTarget[], problem: Message | undefined): Condition | undefined {
  const fault = problem ?? targets.find((target) => target.fault !== undefined)?.fault;
  return fault === undefined ? undefined : cachePolicyConditions.invalid(fault);
}

/** `undefined` when every name is in the configuration file. */
function findUnknownName(
  { cacheName, negativeCacheName }: CacheSettings,
  { caches, negativeCaches }: ConfiguredNames,
): Message | undefined {
  if (cacheName !== undefined && !caches.has(cacheName))
    return atField('spec.cacheName', `"${cacheName}" is not defined in caches of the configuration file`);
  if (negativeCacheName !== undefined && !negativeCaches.has(negativeCacheName))
    return atField(
      'spec.negativeCacheName',
      `"${negativeCacheName}" is not defined in negative_caches of the configuration file`,
    );
  return undefined;
}
