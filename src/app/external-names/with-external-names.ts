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
import type { EndpointSlice } from '../../control-plane/apis/core/endpoint-slice.js';
import type { Service } from '../../control-plane/apis/core/service.js';
import type { Kind } from '../../control-plane/apis/kinds.js';
import type { KubernetesObject } from '../../control-plane/apis/meta.js';
import { sameItems } from '../../control-plane/graph/memory/memo.js';
import type { ResourceSource } from '../../control-plane/kube/watch/resource-source.js';
import type { Input } from '../../options/run-options.js';
import type { KubernetesOptions } from '../../options/sections/kubernetes.js';
import { JoinedMaps } from '../../shared/util/collections/joined-maps.js';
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
  const resolved$ = cluster$.pipe(
    map(([services]) => services),
    distinctUntilChanged(),
    map((services) => [...services.values()].filter(needsLookup)),
    distinctUntilChanged((before, after) => sameItems(before, after)),
    switchMap((external) =>
      refresh$.pipe(
        startWith(undefined),
        withLatestFrom(cluster$),
        exhaustMap(([, [services, slices]]) => resolver.resolve(external, services, slices)),
      ),
    ),
    distinctUntilChanged((before, after) => isDeepStrictEqual(before, after)),
  );
  const joined = new JoinedMaps<EndpointSlice>();
  const slices$ = combineLatest([listed$, resolved$]).pipe(
    map(([listed, resolved]) => joined.of(listed, resolved)),
  );
  return {
    ...sources,
    sourceOf: (kind) => {
      if (kind === 'Service') return { kind, snapshots$: services$ };
      return kind === 'EndpointSlice' ? { kind, snapshots$: slices$ } : sources.sourceOf(kind);
    },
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
