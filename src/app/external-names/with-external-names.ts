import { isDeepStrictEqual } from 'node:util';
import {
  combineLatest,
  distinctUntilChanged,
  exhaustMap,
  map,
  shareReplay,
  startWith,
  interval,
  switchMap,
  withLatestFrom,
  type Observable,
} from 'rxjs';
import { type EndpointSlice, SERVICE_NAME_LABEL } from '../../control-plane/apis/core/endpoint-slice.js';
import type { Service } from '../../control-plane/apis/core/service.js';
import type { Kind } from '../../control-plane/apis/kinds.js';
import { impliedName } from '../../control-plane/apis/ingress/implied-names.js';
import { keyOf, type KubernetesObject } from '../../control-plane/apis/meta.js';
import { sameItems } from '../../control-plane/graph/memory/memo.js';
import type { ResourceSource } from '../../control-plane/kube/watch/resource-source.js';
import type { Input } from '../../options/run-options.js';
import type { KubernetesOptions } from '../../options/sections/kubernetes.js';
import { JoinedMaps } from '../../shared/util/collections/joined-maps.js';
import { updateMap } from '../../shared/util/collections/versioned-map.js';
import type { ObjectSources } from '../environment/environment.js';
import { type ExternalNameOptions, ExternalSlices } from './external-slices.js';
import { dnsResolver, REFRESH_MS, resolveBySystem } from '../../shared/formats/network/name-resolver.js';
import type { Logger } from '../../shared/telemetry/logger.js';

type Snapshot<T> = ReadonlyMap<string, T>;

/** Leaves the sources as they are unless the operator allows ExternalName Services. */
export function resolvingExternalNames(
  sources: ObjectSources,
  options: KubernetesOptions,
  input: Input['type'],
  logger: Logger,
): ObjectSources {
  if (!options.allowsExternalNames) return sources;
  return withExternalNames(sources, {
    logger,
    ...(input === 'cluster'
      ? { resolve: dnsResolver(), allowedLocalNetworks: options.allowedLocalNetworks }
      : { resolve: resolveBySystem, allowedLocalNetworks: undefined }),
  });
}

/** Adds the addresses of ExternalName Services to the EndpointSlices. The first snapshot waits for the first lookups. */
export function withExternalNames(
  sources: ObjectSources,
  options: ExternalNameOptions,
  refresh$: Observable<unknown> = interval(REFRESH_MS),
): ObjectSources {
  const services$ = shared<Service>(sources, 'Service');
  const listed$ = shared<EndpointSlice>(sources, 'EndpointSlice');
  const resolver = new ExternalSlices(options);
  const cluster$ = combineLatest([services$, listed$]).pipe(shareReplay({ bufferSize: 1, refCount: true }));
  const external$ = cluster$.pipe(
    map(([services]) => services),
    distinctUntilChanged(),
    map((services) => [...services.values()].filter(needsLookup)),
    distinctUntilChanged((before, after) => sameItems(before, after)),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
  const resolved$ = external$.pipe(
    switchMap((external) =>
      refresh$.pipe(
        startWith(undefined),
        withLatestFrom(cluster$),
        exhaustMap(([, [services, slices]], index) =>
          resolver.resolve(external, services, slices, index > 0),
        ),
      ),
    ),
    distinctUntilChanged((before, after) => isDeepStrictEqual(before, after)),
  );
  const joined = new JoinedMaps<EndpointSlice>();
  const holder = new ConversionHolder();
  // `external$` is subscribed first, so it is current whenever the Services change.
  const served$ = combineLatest([external$, cluster$, resolved$]).pipe(
    map(([external, [services, listed], resolved]) => {
      const unresolved = external.filter(
        ({ metadata }) => !resolved.has(`${metadata.namespace}/${impliedName(metadata.name)}`),
      );
      return holder.hold(unresolved, { Service: services, EndpointSlice: joined.of(listed, resolved) });
    }),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
  return {
    ...sources,
    sourceOf: (kind) => {
      if (kind !== 'Service' && kind !== 'EndpointSlice') return sources.sourceOf(kind);
      const own: keyof Backends = kind;
      return {
        kind,
        snapshots$: served$.pipe(
          map((served) => served[own]),
          distinctUntilChanged(),
        ),
      };
    },
  };
}

interface Backends {
  readonly Service: Snapshot<Service>;
  readonly EndpointSlice: Snapshot<EndpointSlice>;
}

/** A Service that becomes an ExternalName Service stays as it was, with its endpoints, until the first lookup has ended. */
class ConversionHolder {
  #before: Backends | undefined;

  hold(unresolved: readonly Service[], now: Backends): Backends {
    const served = this.#before ? withEarlier(unresolved.map(keyOf), this.#before, now) : now;
    // One edit changes both kinds, one after the other in either order.
    setImmediate(() => (this.#before = served));
    return served;
  }
}

function withEarlier(keys: readonly string[], before: Backends, now: Backends): Backends {
  const services = new Map(
    keys.flatMap((key) => {
      const earlier = before.Service.get(key);
      return earlier && !needsLookup(earlier) ? [[key, earlier] as const] : [];
    }),
  );
  if (services.size === 0) return now;
  const slices = [...before.EndpointSlice].filter(([, { metadata }]) =>
    services.has(`${metadata.namespace}/${metadata.labels?.[SERVICE_NAME_LABEL] ?? ''}`),
  );
  return {
    Service: updateMap(now.Service, [...services]),
    EndpointSlice: updateMap(now.EndpointSlice, slices),
  };
}

function shared<T extends KubernetesObject>(sources: ObjectSources, kind: Kind): Observable<Snapshot<T>> {
  // A source gives objects of its own kind.
  const { snapshots$ } = sources.sourceOf(kind) as ResourceSource<T>;
  return snapshots$.pipe(shareReplay({ bufferSize: 1, refCount: true }));
}

/** The graph resolves names of cluster Services by itself. */
function needsLookup({ spec }: Service): boolean {
  return spec.type === 'ExternalName' && !/\.svc(\.cluster(\.local)?)?\.?$/i.test(spec.externalName ?? '');
}
