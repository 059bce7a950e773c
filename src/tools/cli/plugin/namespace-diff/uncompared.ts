/** What `diff -n` could not compare. docs/guides/diff.md states when a result is complete. */
import { isDeepStrictEqual } from 'node:util';

import type { ClusterSnapshot, ObjectMaps } from '../../../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../../../control-plane/apis/gap-scope.js';
import { usesDefaultGateways } from '../../../../control-plane/apis/gateway/default-gateways.js';
import {
  controllerOfService,
  isNginxConfigMap,
} from '../../../../control-plane/apis/ingress/former-controller.js';
import { SOLVER_NAMESPACES } from '../../../../control-plane/apis/ingress/implied-names.js';
import type { Kind } from '../../../../control-plane/apis/kinds.js';
import { plannedProblems } from '../../../../control-plane/planning/planned-problems.js';
import type { Translation } from '../../../../control-plane/translation/translation.js';
import { routeId } from '../../../../operations/diagnostics/object-ids.js';
import type { GatewayFacts } from '../../../../operations/namespace-view/gateway-facts.js';
import {
  countRoutes,
  type ServedRoute,
  servedRoutes,
} from '../../../../operations/namespace-view/served-hosts.js';
import type { Reference } from '../../../../shared/causes/problem-message.js';
import { describeObjectKey, isInNamespace } from '../../../../shared/formats/object-keys.js';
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

export function uncompared(
  comparison: Comparison,
  translations: Sides<Translation>,
): readonly Inconclusive[] {
  const { namespace, facts } = comparison;
  const [before, after] = translations;
  const routes = [
    servedRoutes(namespace, before.configuration),
    servedRoutes(namespace, after.configuration),
  ] as const;
  const notes = [
    ...facts.withheld,
    ...unknownParents(comparison),
    ...unknownHosts(comparison, routes),
    ...movedRoutes(routes),
    ...unusedCertificates(namespace, translations),
    ...changedListeners(comparison),
    ...changedSolverTrust(comparison),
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

function unknownHosts(
  { namespace, facts }: Comparison,
  [before, after]: Sides<readonly ServedRoute[]>,
): readonly Inconclusive[] {
  const counts = countRoutes(before);
  const notIn = (side: readonly ServedRoute[]): ((one: ServedRoute) => boolean) => {
    const known = new Set(side.map(({ host, gateway }) => `${host} ${gateway}`));
    return ({ host, gateway }) => !known.has(`${host} ${gateway}`);
  };
  const unknown = [
    ...Object.keys({ ...counts, ...facts.exclusiveHosts }).filter(
      (host) => counts[host] !== facts.exclusiveHosts[host],
    ),
    ...after.filter(notIn(before)).map(({ host }) => host),
  ];
  return [
    ...notesOn(
      facts.hasOtherHosts && unknown.length === 0 ? [`a host of namespace ${namespace}`] : unknown,
      `namespace ${namespace} does not serve this host yet, or not alone; the routes, listeners and grants of other namespaces are not known, and may take its requests`,
    ),
    ...notesOn(
      before.filter(notIn(after)).map(({ host }) => host),
      `namespace ${namespace} stops serving this host, and the routes of other namespaces may get its requests`,
    ),
  ];
}

/** One Gateway can have an internal address, and another a public one. */
function movedRoutes([before, after]: Sides<readonly ServedRoute[]>): readonly Inconclusive[] {
  const old = Map.groupBy(before, ({ route }) => routeId(route));
  const moved = after.filter(({ route, gateway }) =>
    old.get(routeId(route))?.every((was) => was.gateway !== gateway),
  );
  return notesOn(
    moved.map(({ route }) => describeObjectKey(routeId(route))),
    'it attaches to another Gateway, which more clients may be able to reach; the addresses of Gateways are not known',
  );
}

/** The gateway confirms only hosts with routes. A listener without routes may have lost its hostname to another namespace. */
function unusedCertificates(namespace: string, translations: Sides<Translation>): readonly Inconclusive[] {
  const [before = [], after = []] = translations.map(({ configuration: { listeners, certificates } }) =>
    listeners.flatMap(({ port, publicPort = port, servers }) =>
      servers
        .filter(({ application }) =>
          application.type === 'http'
            ? application.virtualHosts.length === 0
            : application.route === undefined,
        )
        .filter((server) => server.listeners.some((key) => isInNamespace(key, namespace)))
        .flatMap(({ hostname, tls }) =>
          certificates
            .filter(({ key }) => tls?.certificates.includes(key))
            .map(({ chain }) => ({ host: `${hostname || '*'}:${publicPort}`, chain })),
        ),
    ),
  );
  return notesOn(
    after.filter((one) => !before.some((was) => isDeepStrictEqual(was, one))).map(({ host }) => host),
    `its certificate changes, but it has no route in namespace ${namespace}, and may belong to another namespace`,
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

function changedSolverTrust({ applied, sides: [live] }: Comparison): readonly Inconclusive[] {
  const [before, after]: readonly [ObjectMaps, ObjectMaps] = [live, applied];
  const trustIn = (objects: ObjectMaps, kind: Kind, key: string): string | undefined =>
    objects[kind].get(key)?.metadata.annotations?.[SOLVER_NAMESPACES];
  const changed = [...ROUTE_KINDS, 'Ingress' as const].flatMap((kind) =>
    [...after[kind].keys()]
      .filter((key) => trustIn(before, kind, key) !== trustIn(after, kind, key))
      .map((key) => `${kind} ${key}`),
  );
  return notesOn(
    changed,
    `it changes ${SOLVER_NAMESPACES}, which decides what other namespaces serve on port 80`,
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

function referencesIn({ applied, sides }: Comparison): readonly Inconclusive[] {
  const isOpen = (from: string | undefined): boolean => from === 'All' || from === 'Selector';
  const open = sides.flatMap(({ Gateway, ListenerSet, ReferenceGrant }) => [
    ...ReferenceGrant.values(),
    ...[...Gateway.values()].filter(({ spec }) => isOpen(spec.allowedListeners?.namespaces.from)),
    ...[...Gateway.values(), ...ListenerSet.values()].filter(({ spec }) =>
      spec.listeners.some(({ allowedRoutes }) => isOpen(allowedRoutes.namespaces.from)),
    ),
  ]);
  const ofControllers = [
    ...[...applied.ConfigMap.values()].filter(({ metadata }) => isNginxConfigMap(metadata)),
    ...[...applied.Service.values()].filter((service) => controllerOfService(service) !== undefined),
  ];
  return [
    ...notesOn(open.map(subjectOf), 'it admits other namespaces, whose traffic was not compared'),
    ...notesOn(
      ofControllers.map(subjectOf),
      "it may belong to another Ingress controller, whose restrictions can close that controller's class in all namespaces",
    ),
  ];
}
