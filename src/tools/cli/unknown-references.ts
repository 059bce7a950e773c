/**
 * An object fails closed if the files lack what it refers to, such as the Secret of a login. The cluster may have that
 * Secret. A restriction that the change removes there would then look like a repair.
 */
import { isDeepStrictEqual } from 'node:util';

import type { ClusterSnapshot, ObjectMaps } from '../../control-plane/apis/cluster-snapshot.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { hostnameChain } from '../../control-plane/graph/references/hostname.js';
import { type ObjectProblem, plannedProblems } from '../../control-plane/planning/planned-problems.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { objectId, routeId } from '../../operations/diagnostics/object-ids.js';
import { describeObjectKey, parseObjectKey } from '../../shared/formats/object-keys.js';
import type { Inconclusive } from '../diff/finding.js';
import { memoized } from '../diff/settings.js';
import { contentOf } from './unserved-changes.js';

export function unknownReferences(
  sides: readonly [before: ClusterSnapshot, after: ClusterSnapshot],
  translations: readonly [before: Translation, after: Translation],
): readonly Inconclusive[] {
  const [old = [], remaining = []] = translations.map(({ statuses, events }) =>
    plannedProblems(statuses, events).filter(isClosedByAbsence),
  );
  const remainingKeys = new Set(remaining.map(keyOf));
  const isChanged = memoized((id: string): boolean => {
    const { kind, namespace, name } = parseObjectKey(id);
    const known = KINDS.find((one) => one.kind === kind);
    const key = namespace === '' ? name : `${namespace}/${name}`;
    const [before, after] = sides.map((maps: ObjectMaps) => contentOf(known && maps[known.kind].get(key)));
    return !isDeepStrictEqual(before, after);
  });
  const neighbors = old.length === 0 ? undefined : routesBesideChanges(translations, isChanged);
  const isAffected = (id: string): boolean => isChanged(id) || neighbors?.has(id) === true;
  return old
    .filter((problem) => !remainingKeys.has(keyOf(problem)) || isAffected(objectId(problem.object)))
    .map(({ object: { kind, namespace, name }, reference }) => {
      const missing = reference ? `${reference.kind} ${reference.key}` : 'its CA';
      return {
        subject: describeObjectKey(objectId({ kind, namespace, name })),
        reason: `it cannot use ${missing} in the old files, so its traffic was not compared; add what is missing with --common`,
      };
    });
}

/** The routes and Ingresses from which a changed one can take requests, because their hostnames cover its own. */
function routesBesideChanges(
  translations: readonly Translation[],
  isChanged: (id: string) => boolean,
): ReadonlySet<string> {
  const hosts = translations
    .flatMap(({ configuration }) => [...configuration.virtualHosts])
    .map(({ hostname, routes }) => ({ hostname, ids: routes.map(routeId) }));
  const covering = new Set(
    hosts.filter(({ ids }) => ids.some(isChanged)).flatMap(({ hostname }) => hostnameChain(hostname)),
  );
  return new Set(hosts.filter(({ hostname }) => covering.has(hostname)).flatMap(({ ids }) => ids));
}

/** Backends do not count, because their Services are usually in the same files as their routes. */
function isClosedByAbsence({ id, effect, field, reference }: ObjectProblem): boolean {
  if (id === 'NoValidCACertificate') return true;
  const isBackend =
    reference?.kind === 'Service' && /^spec\..*backend/i.test(field) && !field.includes('externalAuth');
  return effect === 'closed' && reference !== undefined && !isBackend;
}

function keyOf({ object: { kind, namespace, name }, listener, id, reference }: ObjectProblem): string {
  return [kind, namespace, name, listener, id, reference?.key].join(' ');
}
