/**
 * An object fails closed if the files lack what it refers to, such as the Secret of a login. The cluster may have that
 * Secret. A restriction that the change removes there would then look like a repair.
 */
import { isDeepStrictEqual } from 'node:util';

import type { ClusterSnapshot, ObjectMaps } from '../../control-plane/apis/cluster-snapshot.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { type ObjectProblem, plannedProblems } from '../../control-plane/planning/planned-problems.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { objectId } from '../../operations/diagnostics/object-ids.js';
import { describeObjectKey } from '../../shared/formats/object-keys.js';
import type { Finding, Inconclusive } from '../diff/finding.js';
import { contentOf } from './unserved-changes.js';

export function unknownReferences(
  sides: readonly [before: ClusterSnapshot, after: ClusterSnapshot],
  translations: readonly [before: Translation, after: Translation],
  findings: readonly Finding[],
): readonly Inconclusive[] {
  const [old = [], remaining = []] = translations.map(({ statuses, events }) =>
    plannedProblems(statuses, events).filter(isClosedByAbsence),
  );
  const remainingKeys = new Set(remaining.map(keyOf));
  const isChanged = ({ object: { kind, namespace, name } }: ObjectProblem): boolean => {
    const known = KINDS.find((one) => one.kind === kind);
    const key = namespace === '' ? name : `${namespace}/${name}`;
    const [before, after] = sides.map((maps: ObjectMaps) => contentOf(known && maps[known.kind].get(key)));
    return !isDeepStrictEqual(before, after);
  };
  // Another route may have taken requests from an object that still fails.
  const servesFormerFailures = findings.some(({ kind, before }) => kind === 'served' && before !== undefined);
  return old
    .filter((problem) => servesFormerFailures || !remainingKeys.has(keyOf(problem)) || isChanged(problem))
    .map(({ object: { kind, namespace, name }, reference }) => {
      const missing = reference ? `${reference.kind} ${reference.key}` : 'its CA';
      return {
        subject: describeObjectKey(objectId({ kind, namespace, name })),
        reason: `it cannot use ${missing} in the old files, so its traffic was not compared; add what is missing with --common`,
      };
    });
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
