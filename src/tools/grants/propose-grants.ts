/** Proposes the grants with which `hostname_grants: block` serves what is served now, and checks them by a translation. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { CHALLENGE_PREFIX } from '../../control-plane/apis/ingress/implied-names.js';
import {
  type GrantEntry,
  HOSTS_ANNOTATION,
  isPortSubject,
  parseGrants,
} from '../../control-plane/graph/host-grants/grant-annotation.js';
import { GrantTable, holdersOfPath, isBroad } from '../../control-plane/graph/host-grants/grant-table.js';
import { hostnameChain, printHostname } from '../../control-plane/graph/references/hostname.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { Side } from '../diff/side.js';
import { type Need, neededGrants } from './needed-grants.js';
import { type Difference, differencesOf } from './served-requests.js';

/** With `isBlocking`, `hostname_grants` of `kubernetes.defaults` is `block`. */
export type Translate = (cluster: ClusterSnapshot, isBlocking: boolean) => Translation;

export interface ProposedGrant extends GrantEntry {
  readonly namespace: string;
}

export interface Proposal {
  /** The grants that the Namespaces lack. */
  readonly added: readonly ProposedGrant[];
  /** The new annotation of each Namespace that lacks a grant. It begins with the present one. */
  readonly annotations: ReadonlyMap<string, string>;
  /** What changes nevertheless. */
  readonly differences: readonly Difference[];
}

export function proposeGrants(cluster: ClusterSnapshot, translate: Translate): Proposal {
  const sideOf = ({ configuration }: Translation): Side =>
    new Side(configuration, cluster.Service, cluster.ListenerSet);
  const blocking = (annotationOf: (namespace: string) => string): Translation =>
    translate(inBlockMode(cluster, annotationOf), true);
  const now = sideOf(translate(cluster, false));
  const { hostGrants, namespaceGrants } = new GrantTable().of(cluster);
  const needs = neededGrants(
    { now, withoutGrants: sideOf(blocking(() => '')), withoutPorts: blocking(() => '*').statuses },
    [...hostGrants.keys()].filter((subject) => !isPortSubject(subject)),
  );
  const present = (namespace: string): string =>
    cluster.Namespace.get(namespace)?.metadata.annotations?.[HOSTS_ANNOTATION] ?? '';
  const isPresent = ({ namespace, subject, path }: ProposedGrant): boolean =>
    namespaceGrants.get(namespace)?.entries.some((one) => one.subject === subject && one.path === path) ===
    true;
  const propose = (undivided: ReadonlySet<string>): Proposal => {
    const added = grantsFor(needs, undivided, hostGrants).filter((grant) => !isPresent(grant));
    const annotations = new Map(
      [...Map.groupBy(added, ({ namespace }) => namespace)].map(([namespace, grants]) => {
        const entries = [...present(namespace).split(/[\s,]+/), ...grants.map(entryText).sort()];
        return [namespace, entries.filter((text) => text !== '').join(', ')];
      }),
    );
    const after = sideOf(blocking((namespace) => annotations.get(namespace) ?? present(namespace)));
    return { added, annotations, differences: differencesOf([now, after]) };
  };
  const byPath = propose(new Set());
  const failed = movedHosts(byPath);
  if (failed.size === 0) return byPath;
  // Equal grants give away more, so a host gets them only if they keep its requests in place.
  return propose(failed.difference(movedHosts(propose(failed))));
}

/** The hostnames on which a request that is served now would change its route. */
function movedHosts({ differences }: Proposal): ReadonlySet<string> {
  return new Set(differences.flatMap(({ before, site }) => (before === undefined ? [] : site.hostname)));
}

export function entryText({ subject, path }: GrantEntry): string {
  return printHostname(subject) + path;
}

/** A class that sets `none` keeps it. */
function inBlockMode(cluster: ClusterSnapshot, annotationOf: (namespace: string) => string): ClusterSnapshot {
  const namespaces = [...cluster.Namespace].map(([name, namespace]) => {
    const annotations = { ...namespace.metadata.annotations, [HOSTS_ANNOTATION]: annotationOf(name) };
    return [name, { ...namespace, metadata: { ...namespace.metadata, annotations } }] as const;
  });
  const configMaps = [...cluster.ConfigMap].map(([key, configMap]) => {
    const { data } = configMap;
    const isDetecting = data?.['hostname_grants'] === 'detect';
    return [
      key,
      isDetecting ? { ...configMap, data: { ...data, hostname_grants: 'block' } } : configMap,
    ] as const;
  });
  return { ...cluster, Namespace: new Map(namespaces), ConfigMap: new Map(configMaps) };
}

/** @param undivided the hostnames that path grants cannot divide. */
function grantsFor(
  needs: readonly Need[],
  undivided: ReadonlySet<string>,
  existing: ReadonlyMap<string, unknown>,
): readonly ProposedGrant[] {
  const bySubject = Map.groupBy(needs, ({ subject }) => subject);
  const holdersOf = (subject: string): string => namespacesOf(bySubject.get(subject) ?? []).join();
  const isCovered = (subject: string, own: readonly Need[]): boolean => {
    const broader = hostnameChain(subject).find(
      (name) => name !== subject && (bySubject.has(name) || existing.has(name)),
    );
    const isAnonymous = !existing.has(subject) && own.every(({ isInherited }) => isInherited);
    return isAnonymous && broader !== undefined && holdersOf(broader) === holdersOf(subject);
  };
  return [...bySubject].flatMap(([subject, own]) => {
    if (isCovered(subject, own)) return [];
    const namespaces = namespacesOf(own);
    const isDivisible = namespaces.length > 1 && !isBroad(subject) && !undivided.has(subject);
    return isDivisible
      ? divide(subject, own)
      : namespaces.map((namespace) => ({ namespace, subject, path: '' }));
  });
}

function namespacesOf(needs: readonly Need[]): readonly string[] {
  return [...new Set(needs.map(({ namespace }) => namespace))].sort();
}

/** A namespace gets the shortest of its prefixes, and those that lie within the grant of another. */
function divide(subject: string, needs: readonly Need[]): readonly ProposedGrant[] {
  // An ACME solver is temporary, and the owner of the host may trust it without a grant.
  const lasting = needs.filter(({ path }) => path?.value.startsWith(CHALLENGE_PREFIX) !== true);
  const grants: { readonly path: string; readonly namespaces: readonly string[] }[] = [];
  for (const [path, own] of [...Map.groupBy(lasting, prefixOf)].sort(([a], [b]) => a.length - b.length)) {
    const namespaces = namespacesOf(own);
    if (holdersOfPath(grants, path).join() !== namespaces.join()) grants.unshift({ path, namespaces });
  }
  return grants.flatMap(({ path, namespaces }) =>
    namespaces.map((namespace) => ({ namespace, subject, path })),
  );
}

/** The path of the narrowest grant that has all requests of a match. */
function prefixOf({ subject, path }: Need): string {
  if (!path || path.type === 'regex' || path.isText === true || /[\s,]/.test(path.value)) return '';
  return parseGrants(subject + path.value).entries[0]?.path ?? '';
}
