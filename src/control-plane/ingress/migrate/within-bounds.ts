import type { HttpRoute, ListenerSet } from '../../apis/gateway/index.js';
import { intersectHostnames } from '../../graph/references/hostname.js';
import { chunksOf } from '../../../shared/util/collections/collections.js';
import { plainListener } from './plain-names.js';

/** The limits of the API for one object. */
const MAX_HOSTNAMES = 16;
const MAX_RULES = 16;
const MAX_LISTENERS = 64;

/** Merges the routes of one Ingress that differ only in their hosts, and splits those that exceed a limit. */
export function joinHosts(routes: readonly HttpRoute[]): readonly HttpRoute[] {
  return [...Map.groupBy(routes, sameness).values()].flatMap((alike) => {
    const [first] = alike;
    if (!first) return [];
    const hostnames = alike.flatMap(({ spec }) => spec.hostnames ?? []);
    const shares = hostnames.length === 0 ? [undefined] : chunksOf(hostnames, MAX_HOSTNAMES);
    return shares.flatMap((share) =>
      chunksOf(first.spec.rules, MAX_RULES).map((rules) => ({
        ...first,
        spec: { ...first.spec, ...(share && { hostnames: share }), rules },
      })),
    );
  });
}

function sameness({ metadata, spec }: HttpRoute): string {
  const { hostnames = [], ...rest } = spec;
  const [, ingress = ''] = metadata.name.split(':');
  // A route for every host cannot be merged with one that lists hosts.
  return JSON.stringify([metadata.namespace, ingress, hostnames.length === 0, rest]);
}

/** Splits a ListenerSet that has too many listeners. */
export function partListeners(set: ListenerSet): readonly ListenerSet[] {
  return chunksOf(set.spec.listeners, MAX_LISTENERS).map((listeners, index) => ({
    ...set,
    metadata: {
      ...set.metadata,
      name: index === 0 ? set.metadata.name : `${set.metadata.name}:${index + 1}`,
    },
    spec: {
      ...set.spec,
      listeners: listeners.map((listener) => ({ ...listener, name: plainListener(listener.name) })),
    },
  }));
}

/**
 * Attaches a route to the parts of its ListenerSet that have a listener for it. `partsOf` is keyed by
 * `namespace/name`.
 */
export function atParts(route: HttpRoute, partsOf: ReadonlyMap<string, readonly ListenerSet[]>): HttpRoute {
  const { parentRefs = [], hostnames = [''] } = route.spec;
  const isFor = ({ sectionName }: ParentRef, { spec }: ListenerSet): boolean =>
    spec.listeners.some(({ name, hostname = '' }) =>
      sectionName === undefined
        ? hostnames.some((host) => intersectHostnames(host, hostname) !== undefined)
        : name === plainListener(sectionName),
    );
  const boundedRefs = parentRefs.flatMap((ref) => {
    const parts = ref.kind === 'ListenerSet' && partsOf.get(`${route.metadata.namespace}/${ref.name}`);
    if (!parts || parts.length === 1) return [ref];
    return parts.filter((part) => isFor(ref, part)).map(({ metadata: { name } }) => ({ ...ref, name }));
  });
  return { ...route, spec: { ...route.spec, parentRefs: boundedRefs } };
}

type ParentRef = NonNullable<HttpRoute['spec']['parentRefs']>[number];
