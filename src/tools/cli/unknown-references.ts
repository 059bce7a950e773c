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
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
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

/** The routes and Ingresses whose hostnames cover one on which a route changes, appears or disappears. */
function routesBesideChanges(
  translations: readonly Translation[],
  isChanged: (id: string) => boolean,
): ReadonlySet<string> {
  const sides = translations.map(({ configuration }) => routesByHostname(configuration));
  const keysBySide = sides.map((side) => new Set(side.map(({ hostname, id }) => `${hostname} ${id}`)));
  const changed = sides
    .flat()
    .filter(
      ({ hostname, id }) => isChanged(id) || !keysBySide.every((keys) => keys.has(`${hostname} ${id}`)),
    );
  const covering = new Set(changed.flatMap(({ hostname }) => hostnameChain(hostname)));
  return new Set(sides.flat().flatMap(({ hostname, id }) => (covering.has(hostname) ? id : [])));
}

function routesByHostname({
  virtualHosts,
  listeners,
}: ProxyConfiguration): readonly { readonly hostname: string; readonly id: string }[] {
  const streams = listeners
    .filter(({ protocol }) => protocol === 'tls')
    .flatMap(({ servers }) => servers)
    .map(({ hostname, application }) => ({
      hostname,
      routes: application.type === 'http' || application.route === undefined ? [] : [application.route],
    }));
  return [...virtualHosts, ...streams].flatMap(({ hostname, routes }) =>
    routes.map((key) => ({ hostname, id: routeId(key) })),
  );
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
