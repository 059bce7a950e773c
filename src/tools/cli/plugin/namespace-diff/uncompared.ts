/**
 * What `diff -n` could not compare. A result is complete only for hostnames that the namespace already serves alone, and only
 * if no object of another namespace affects them.
 */
import { isDeepStrictEqual } from 'node:util';

import type { ClusterSnapshot, ObjectMaps } from '../../../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../../../control-plane/apis/gap-scope.js';
import { usesDefaultGateways } from '../../../../control-plane/apis/gateway/default-gateways.js';
import { isBad } from '../../../../control-plane/planning/condition-state.js';
import { partsOf, plannedProblems } from '../../../../control-plane/planning/planned-problems.js';
import type { Translation } from '../../../../control-plane/translation/translation.js';
import { routeId } from '../../../../operations/diagnostics/object-ids.js';
import type { GatewayFacts } from '../../../../operations/namespace-view/gateway-facts.js';
import { type ServedHost, servedHosts } from '../../../../operations/namespace-view/served-hosts.js';
import type { Reference } from '../../../../shared/causes/problem-message.js';
import { describeObjectKey, withoutSection } from '../../../../shared/formats/object-keys.js';
import type { Inconclusive } from '../../../diff/finding.js';
import { routesOf } from '../../missing-resources.js';
import { factsRequestOf, foreignReferences } from './references.js';

type Sides<T> = readonly [before: T, after: T];

interface Comparison {
  readonly namespace: string;
  readonly facts: GatewayFacts;
  /** The namespace's objects in the files. */
  readonly applied: ClusterSnapshot;
  /** The namespace's objects, without stand-ins. */
  readonly sides: Sides<ClusterSnapshot>;
}

const POLICY_KINDS = [
  'TricksterTrafficPolicy',
  'TricksterCachePolicy',
  'BackendTLSPolicy',
  'XBackendTrafficPolicy',
  'XTelemetryPolicy',
] as const;

export function uncompared(
  comparison: Comparison,
  translations: Sides<Translation>,
): readonly Inconclusive[] {
  const { namespace, facts } = comparison;
  const [before, after] = translations;
  const hosts = [
    servedHosts(namespace, before.configuration),
    servedHosts(namespace, after.configuration),
  ] as const;
  const notes = [
    ...facts.withheld,
    ...unknownParents(comparison),
    ...unservedObjects(comparison, hosts.flat(), translations),
    ...unknownHosts(comparison, hosts),
    ...movedRoutes(hosts),
    ...changedListeners(comparison),
    ...referencesOut(comparison, translations),
    ...referencesIn(comparison),
  ];
  return [...new Map(notes.map((note) => [`${note.subject} ${note.reason}`, note])).values()];
}

function notesOn(subjects: readonly string[], reason: string): readonly Inconclusive[] {
  return subjects.map((subject) => ({ subject, reason }));
}

function subjectOf({
  kind,
  metadata,
}: {
  readonly kind: string;
  readonly metadata: { readonly namespace: string; readonly name: string };
}): string {
  return `${kind} ${metadata.namespace}/${metadata.name}`;
}

function unknownParents({ namespace, facts, sides }: Comparison): readonly Inconclusive[] {
  const known = new Set(facts.parents.map((one) => `${one.kind}/${one.namespace}/${one.name}`));
  const unknown = factsRequestOf(sides, namespace).parents.filter((key) => !known.has(key));
  return [
    ...notesOn(
      unknown.map(describeObjectKey),
      `it does not exist, belongs to another controller, or does not admit namespace ${namespace}, so it counts as missing`,
    ),
    ...notesOn(
      sides
        .flatMap(routesOf)
        .filter(({ spec }) => usesDefaultGateways(spec))
        .map(subjectOf),
      'the default Gateways of other namespaces are not known',
    ),
  ];
}

function unservedObjects(
  { applied }: Comparison,
  hosts: readonly ServedHost[],
  translations: Sides<Translation>,
): readonly Inconclusive[] {
  const accepted = translations
    .flatMap(({ statuses }) => [...statuses])
    .filter(
      ({ status }) =>
        status.shape === 'policy' &&
        partsOf(status).some(({ conditions }) =>
          conditions.some((one) => one.type === 'Accepted' && !isBad(one)),
        ),
    );
  const served = new Set([
    ...hosts.flatMap(({ routes }) => routes.map(routeId)),
    ...accepted.map(({ object: { kind, namespace, name } }) => `${kind}/${namespace}/${name}`),
  ]);
  const objects: ObjectMaps = applied;
  const unserved = [...ROUTE_KINDS, 'Ingress' as const, ...POLICY_KINDS]
    .flatMap((kind) => [...objects[kind].keys()].map((key) => `${kind}/${key}`))
    .filter((id) => !served.has(id));
  return notesOn(
    unserved.map(describeObjectKey),
    'it is served neither before nor after the change, so it was not compared',
  );
}

function unknownHosts(
  { namespace, facts }: Comparison,
  hosts: Sides<readonly ServedHost[]>,
): readonly Inconclusive[] {
  const exclusive = new Set(facts.exclusiveHosts);
  const before = new Set(hosts[0].map(({ label }) => label));
  const after = new Set(hosts[1].map(({ label }) => label));
  const others = hosts.flat().filter(({ label }) => !exclusive.has(label));
  const isUnnamed = facts.hasOtherHosts && !others.some(({ label }) => before.has(label));
  return [
    ...notesOn(
      others.map(({ label }) => label),
      `namespace ${namespace} does not serve this host yet, or not alone; the routes, listeners and grants of other namespaces are not known, and may take its requests`,
    ),
    ...notesOn(
      [...before.difference(after)],
      `namespace ${namespace} stops serving this host, and the routes of other namespaces may get its requests`,
    ),
    ...notesOn(
      isUnnamed ? [`namespace ${namespace}`] : [],
      'its routes are also served at listeners or hosts that it may not know, which were not compared',
    ),
    ...notesOn(
      facts.exclusiveHosts.filter((label) => !before.has(label)),
      'the gateway serves this host, but the objects that you can read do not, so it was not compared',
    ),
  ];
}

/** One Gateway can have an internal address, and another a public one. */
function movedRoutes([before, after]: Sides<readonly ServedHost[]>): readonly Inconclusive[] {
  const parentsOf = (hosts: readonly ServedHost[]): readonly (readonly [route: string, parent: string])[] =>
    hosts.flatMap(({ routes, listener }) =>
      routes.map((key) => [routeId(key), withoutSection(listener)] as const),
    );
  const old = Map.groupBy(parentsOf(before), ([route]) => route);
  const moved = parentsOf(after).filter(([route, parent]) =>
    old.get(route)?.every(([, was]) => was !== parent),
  );
  return notesOn(
    moved.map(([route]) => describeObjectKey(route)),
    'it gets another parent, whose address is not known and may be wider',
  );
}

function changedListeners({ applied, sides: [live] }: Comparison): readonly Inconclusive[] {
  const changed = (['Gateway', 'ListenerSet'] as const).flatMap((kind) =>
    [...applied[kind]]
      .filter(([key, { spec }]) => !isDeepStrictEqual(spec, live[kind].get(key)?.spec))
      .map(([key]) => `${kind} ${key}`),
  );
  return notesOn(
    changed,
    'its address, and the listeners of other namespaces that it may conflict with, are not known',
  );
}

function referencesOut(
  { namespace, facts, sides }: Comparison,
  translations: Sides<Translation>,
): readonly Inconclusive[] {
  const whyMissing = ({ kind, key }: Reference): string | undefined => {
    if (!key.startsWith(`${namespace}/`)) return 'is not known';
    return kind === 'Secret' && !facts.readsSecrets ? 'the gateway does not read' : undefined;
  };
  const unresolved = translations
    .flatMap(({ statuses, events }) => plannedProblems(statuses, events))
    .flatMap(({ object, reference }) => {
      const why = reference && whyMissing(reference);
      if (!reference || why === undefined) return [];
      const reason = `it refers to ${reference.kind} ${reference.key}, which ${why}, so that counts as missing`;
      return { subject: subjectOf({ kind: object.kind, metadata: object }), reason };
    });
  const assumed = sides
    .flatMap((side) => foreignReferences(side, namespace))
    .map(({ subject, namespace: other }) => ({
      subject,
      reason: `it refers to namespace ${other}, whose objects and policies are not known; the comparison assumes that a ReferenceGrant permits that`,
    }));
  return [...assumed, ...unresolved];
}

function referencesIn({ sides }: Comparison): readonly Inconclusive[] {
  const isOpen = (from: string | undefined): boolean => from === 'All' || from === 'Selector';
  const open = sides.flatMap(({ Gateway, ListenerSet, ReferenceGrant }) => [
    ...ReferenceGrant.values(),
    ...[...Gateway.values()].filter(({ spec }) => isOpen(spec.allowedListeners?.namespaces.from)),
    ...[...Gateway.values(), ...ListenerSet.values()].filter(({ spec }) =>
      spec.listeners.some(({ allowedRoutes }) => isOpen(allowedRoutes.namespaces.from)),
    ),
  ]);
  return notesOn(open.map(subjectOf), 'it admits other namespaces, whose traffic was not compared');
}
