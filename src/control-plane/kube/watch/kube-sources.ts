import {
  BehaviorSubject,
  combineLatest,
  concatWith,
  distinctUntilChanged,
  finalize,
  ignoreElements,
  map,
  merge,
  NEVER,
  of,
  shareReplay,
  startWith,
  tap,
  type Observable,
  type SchedulerLike,
} from 'rxjs';

import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import type { Secret } from '../../apis/core/secret.js';
import { isGatewayApi, KINDS, type Kind, type KindDescription, DEFINITIONS } from '../../apis/kinds.js';
import type { AnyObject, ObjectsByKind } from '../../apis/objects.js';
import { ACCESS_ROLES, type SourceGap } from '../../apis/source-gaps.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import type { BackoffLimits } from '../../../shared/util/async/backoff.js';
import type { Discovery } from '../discovery/discovery.js';
import { configMapPageSize, ConfigMapSource, ConfigMapStub } from './config-map-source.js';
import { confirmDeletions, VANISHED } from './confirm-deletions.js';
import { withUnknownValues, withoutCrdDefaults } from './crd-defaults.js';
import { narrowToNamespaces } from './filter-objects.js';
import { watchDiscovery } from '../discovery/watch-discovery.js';
import { isStatus } from '../client/kube-api-error.js';
import type { KubeClient, Selection } from '../client/kube-client.js';
import type { KubeMetrics } from '../client/kube-metrics.js';
import { GapTracker, type TrackedSource } from './gap-tracker.js';
import { KubeListWatch, type ListTarget } from './list-watch.js';
import type { Decoded, ObjectFault } from './object-store.js';
import { confirmPruning } from './pruned-fields.js';
import { Reflector, type ReflectorOptions } from './reflector.js';
import { collectionPath, type ServedKind } from '../client/resource-path.js';
import { watchKeys } from '../keys/watch-keys.js';
import {
  mergeSnapshots,
  type ResourceSnapshot,
  type ResourceSource,
  sameSnapshot,
} from './resource-source.js';
import { sameValue } from './same-value.js';
import { SecretSource } from './secret-source.js';
import type { StatusCache } from './status-cache.js';

/** The namespaces that are watched. */
export type NamespaceScope =
  | { readonly mode: 'all' }
  /** `watch_namespaces`: one watch per namespace and kind, no cluster-wide read of namespaced kinds. */
  | { readonly mode: 'names'; readonly names: readonly string[] }
  /** `namespace_selector` in the text form of label selectors, `tier=app,env in (a, b)`; the API server evaluates it. */
  | { readonly mode: 'selector'; readonly selector: string };

type Namespaces = ResourceSnapshot<ObjectsByKind['Namespace']>;

/** Validates an object of a kind and keeps only the fields in use. */
type DecodeKind = <K extends Kind>(kind: K, raw: unknown) => Decoded<ObjectsByKind[K]>;

export interface KubeSourcesOptions {
  readonly client: KubeClient;
  readonly discovery: Pick<Discovery, 'served$' | 'probeSoon'>;
  readonly decode: DecodeKind;
  readonly scope: NamespaceScope;
  /** Narrows the scope for Secrets to the namespaces that it selects. */
  readonly secretScope?: ((namespaces: Namespaces) => ReadonlySet<string>) | undefined;
  readonly statuses: StatusCache;
  readonly metrics: KubeMetrics;
  readonly logger: Logger;
  /**
   * Services (`namespace/name`) that are read regardless of the namespace scope, such as the published
   * Service.
   */
  readonly publishedServices?: readonly string[];
  /** ConfigMaps that are read in the same way. One that is forbidden counts as absent. */
  readonly ownConfigMaps?: readonly string[];
  readonly resyncMs?: number;
  readonly backoff?: BackoffLimits;
  readonly scheduler?: SchedulerLike;
  readonly random?: () => number;
}

export interface KindFault extends ObjectFault {
  readonly kind: Kind;
}

/** Kinds with a status that this controller writes. */
const WITH_STATUS: ReadonlySet<Kind> = new Set<Kind>([
  'GatewayClass',
  'Gateway',
  'ListenerSet',
  'HTTPRoute',
  'GRPCRoute',
  'TLSRoute',
  'TCPRoute',
  'UDPRoute',
  'BackendTLSPolicy',
  'XBackendTrafficPolicy',
  'XBackend',
  'XTelemetryPolicy',
  'TricksterCachePolicy',
  'Ingress',
  'TricksterTrafficPolicy',
  'TricksterFilter',
  'CachePurge',
]);

/** A namespace is left out after this long. A brief overload should not start a pod that lacks its routes. */
const LEFT_OUT_MS = 15_000;

const NOT_SERVED$ = of({
  synced: false,
  isCurrent: false,
  lastError: 'the API server does not serve this kind',
}).pipe(concatWith(NEVER));

const NOTHING: ReadonlyMap<string, never> = new Map<string, never>();

/** Makes the source of every kind from one API server: discovery, namespaces, Secrets by name, gaps and faults. */
export class KubeSources {
  /** Other sources of the same API server report to it as well. */
  readonly tracker: GapTracker;
  /** State: the sources that are not current, except those of namespaces that are gone. */
  readonly gaps$: Observable<readonly SourceGap[]>;
  readonly faults$: Observable<readonly KindFault[]>;
  readonly #options: KubeSourcesOptions;
  readonly #faults$ = new BehaviorSubject<ReadonlyMap<object, readonly KindFault[]>>(new Map());
  readonly #namespaces$: Observable<Namespaces>;
  readonly #names$: Observable<ReadonlySet<string>>;
  readonly #gone$: Observable<ReadonlySet<string>>;
  /** State. Undefined if Secrets have the scope of the other kinds. */
  readonly #secretNamespaces$: Observable<ReadonlySet<string>> | undefined;
  #secretNamespaces: ReadonlySet<string> | undefined;
  readonly #secrets = new SecretSource();
  readonly configMaps: ConfigMapSource;

  constructor(options: KubeSourcesOptions) {
    this.#options = options;
    this.tracker = new GapTracker(options.scheduler);
    this.configMaps = new ConfigMapSource({
      ...options,
      tracker: this.tracker,
      isPerNamespace: options.scope.mode === 'names',
    });
    this.faults$ = this.#faults$.pipe(map((faults) => [...faults.values()].flat()));
    this.#namespaces$ = this.#follow('Namespace').pipe(shareReplay({ bufferSize: 1, refCount: true }));
    this.#names$ = this.#namespaces$.pipe(
      map((namespaces) => namespaces.keys()),
      asSharedSet,
    );
    this.#gone$ = combineLatest([this.#namespaces$, this.tracker.gaps$]).pipe(
      map(([namespaces, gaps]) => findGone(namespaces, gaps)),
      startWith([]),
      asSharedSet,
    );
    this.#secretNamespaces$ =
      options.secretScope &&
      this.#namespaces$.pipe(
        map(options.secretScope),
        tap((namespaces) => {
          this.#secretNamespaces = namespaces;
        }),
        map((namespaces) => [...namespaces].filter((namespace) => this.#isWatched(namespace))),
        asSharedSet,
      );
    this.gaps$ =
      options.scope.mode === 'names' || options.secretScope
        ? combineLatest([this.tracker.gaps$, this.#gone$]).pipe(
            map(([gaps, gone]) => gaps.filter(({ namespace = '' }) => !gone.has(namespace))),
          )
        : this.tracker.gaps$;
  }

  /** The source of one kind; call it once per kind. */
  source(kind: Kind): ResourceSource {
    return { kind, snapshots$: this.#snapshotsOf(kind).pipe(shareReplay({ bufferSize: 1, refCount: true })) };
  }

  /** See {@link SecretSource.request}. */
  requestNamedSecrets(keys: ReadonlySet<string>): Promise<ResourceSnapshot<Secret>> {
    return this.#secrets.request(keys);
  }

  /** The namespaces that `secretScope` selects now. Undefined without that option. */
  secretNamespaces(): ReadonlySet<string> | undefined {
    return this.#secretNamespaces;
  }

  #snapshotsOf(kind: Kind): Observable<ResourceSnapshot> {
    if (kind === 'ConfigMap') return this.configMaps.complete(this.#follow(kind));
    return kind === 'Namespace' ? this.#namespaces$ : this.#follow(kind);
  }

  #listingOf(kind: Kind, target: ListTarget): Pick<ReflectorOptions<AnyObject>, 'listWatch' | 'trim'> {
    const { client, random } = this.#options;
    if (kind !== 'ConfigMap') return { listWatch: new KubeListWatch(client, target, random) };
    return {
      listWatch: new KubeListWatch(client, target, random, configMapPageSize),
      trim: this.configMaps.trim,
    };
  }

  #decode<K extends Kind>(kind: K, raw: unknown): Decoded<ObjectsByKind[K]> {
    const trimmed = kind === 'ConfigMap' ? this.configMaps.trim(raw) : raw;
    // The kind is ConfigMap.
    if (trimmed instanceof ConfigMapStub) return { object: trimmed as AnyObject as ObjectsByKind[K] };
    const decoded = this.#options.decode(kind, raw);
    return 'object' in decoded && isGatewayApi(kind)
      ? { object: withUnknownValues(decoded.object, raw) }
      : decoded;
  }

  #follow<K extends Kind>(kind: K): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const description = describeKind(kind);
    const objects$ = watchDiscovery(
      description,
      this.#options.discovery.served$,
      (served) => {
        const inScope$ = this.#narrowed(served, this.#openAll(kind, served));
        const { publishedServices = [], ownConfigMaps = [], scope } = this.#options;
        const others =
          (kind === 'ConfigMap' && ownConfigMaps) || (kind === 'Service' && publishedServices) || [];
        if (scope.mode === 'all' || others.length === 0) return inScope$;
        return mergeSnapshots([inScope$, ...others.map((key) => this.#openOne(kind, served, key))]);
      },
      {
        waiting$: this.tracker.track({ kind, blocks: 'always' }, NOT_SERVED$),
        scheduler: this.#options.scheduler,
      },
    );
    const { group, plural } = description;
    if (ACCESS_ROLES[kind] !== 'restricts' || group === '') return objects$;
    const onVanished = (keys: readonly string[]): void => {
      const faults = keys.map((key) => ({ kind, key, problem: VANISHED, keptLastGood: true }));
      this.#faults$.next(new Map([...this.#faults$.value, [description, faults]]));
    };
    return objects$.pipe(confirmDeletions({ ...this.#options, group, plural, readsCrd: true, onVanished }));
  }

  #openAll<K extends Kind>(kind: K, served: ServedKind): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const { client, logger, scheduler } = this.#options;
    if (kind === 'Secret') {
      const secrets$: Observable<ResourceSnapshot> = this.#secrets.open({
        all: (selection) => this.#openSecrets(served, selection),
        one: (key) => this.#openOne('Secret', served, key),
        isWatched$:
          this.#secretNamespaces$?.pipe(map((names) => (namespace: string) => names.has(namespace))) ??
          of((namespace: string) => this.#isWatched(namespace)),
      });
      // The kind is Secret.
      return secrets$ as Observable<ResourceSnapshot<ObjectsByKind[K]>>;
    }
    const all$ = this.#openSelected(kind, served, {});
    if (kind === 'TricksterTrafficPolicy')
      return all$.pipe(confirmPruning({ served, client, logger, scheduler }));
    return isGatewayApi(kind) ? all$.pipe(withoutCrdDefaults({ served, client, logger })) : all$;
  }

  #openSelected<K extends Kind>(
    kind: K,
    served: ServedKind,
    selection: Selection,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const { scope } = this.#options;
    const path = collectionPath(served);
    if (kind === 'Namespace' && scope.mode === 'selector')
      return this.#reflect(kind, { path, labelSelector: scope.selector }, {});
    if (scope.mode !== 'names' || (!served.namespaced && kind !== 'Namespace'))
      return this.#reflect(kind, { path, ...selection }, {});
    if (scope.names.length === 0) return NEVER.pipe(startWith(NOTHING));
    return mergeSnapshots(
      scope.names.map((namespace) =>
        // Allowed by a role that names the namespaces.
        kind === 'Namespace'
          ? this.#reflect(kind, { path, fieldSelector: `metadata.name=${namespace}` }, { namespace })
          : this.#openIn(kind, served, namespace, selection),
      ),
    );
  }

  #openSecrets(served: ServedKind, selection: Selection): Observable<ResourceSnapshot<Secret>> {
    if (!this.#secretNamespaces$) return this.#openSelected('Secret', served, selection);
    return watchKeys(
      this.#secretNamespaces$,
      (namespace) => this.#openIn('Secret', served, namespace, selection),
      { startsComplete: true },
    ).pipe(distinctUntilChanged(sameSnapshot));
  }

  #openIn<K extends Kind>(
    kind: K,
    served: ServedKind,
    namespace: string,
    selection: Selection,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const target = { path: collectionPath(served, namespace), ...selection };
    return combineLatest([this.#reflect(kind, target, { namespace }), this.#gone$]).pipe(
      map(([objects, gone]) => (gone.has(namespace) ? NOTHING : objects)),
      distinctUntilChanged(),
    );
  }

  /** A label selector is applied to the objects afterward, so it excludes no namespace here. */
  #isWatched(namespace: string): boolean {
    const { scope } = this.#options;
    return scope.mode !== 'names' || scope.names.includes(namespace);
  }

  #narrowed<K extends Kind>(
    served: ServedKind,
    all$: Observable<ResourceSnapshot<ObjectsByKind[K]>>,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    if (this.#options.scope.mode !== 'selector' || !served.namespaced) return all$;
    return all$.pipe(narrowToNamespaces(this.#names$));
  }

  #openOne<K extends Kind>(
    kind: K,
    served: ServedKind,
    key: string,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const { namespace, name } = parseNamespacedName(key);
    const target = { path: collectionPath(served, namespace), fieldSelector: `metadata.name=${name}` };
    return this.#reflect(kind, target, { namespace, name });
  }

  #reflect<K extends Kind>(
    kind: K,
    target: ListTarget,
    part: Pick<TrackedSource, 'namespace' | 'name'>,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const { client, discovery, statuses, metrics, logger, ...rest } = this.#options;
    const { resyncMs, backoff, scheduler, random } = rest;
    const reflector = new Reflector<ObjectsByKind[K]>({
      kind,
      ...this.#listingOf(kind, target),
      decode: (raw) => this.#decode(kind, raw),
      metrics,
      logger,
      recovered$: client.recovered$,
      granted$: this.tracker.granted$,
      proceedsAfter: (error, failingMs) => proceedsWithout({ kind, ...part }, error, failingMs),
      onMissing: () => {
        discovery.probeSoon();
      },
      mayBeForbidden: describeKind(kind).mayBeForbidden ?? false,
      // No optional kind of ours restricts access unless another object refers to it, which then fails closed.
      isDispensable: true,
      ...(WITH_STATUS.has(kind) ? { observer: statuses.observer(kind) } : {}),
      ...(resyncMs === undefined ? {} : { resyncMs }),
      ...(backoff === undefined ? {} : { backoff }),
      ...(scheduler === undefined ? {} : { scheduler }),
      ...(random === undefined ? {} : { random }),
    });
    const holdsPodPorts =
      kind === 'Service' &&
      rest.publishedServices?.some(
        (key) => part.namespace === undefined || key.startsWith(`${part.namespace}/`),
      );
    return this.#observed(reflector, {
      kind,
      ...part,
      ...(holdsPodPorts && part.name === undefined && { holdsPodPorts }),
      blocks: part.name === undefined ? blocksOf(kind) : 'never',
    });
  }

  /** The health and faults of a reflector are tracked while it is subscribed. */
  #observed<K extends Kind>(
    reflector: Reflector<ObjectsByKind[K]>,
    source: TrackedSource,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const { kind, snapshots$, health$, faults$ } = reflector;
    return merge(
      this.tracker.track(source, health$),
      faults$.pipe(
        tap((faults) => {
          const ofKind = [...faults.values()].map((fault) => ({ kind, ...fault }));
          if (ofKind.length === 0 && !this.#faults$.value.has(reflector)) return;
          this.#faults$.next(new Map([...this.#faults$.value, [reflector, ofKind]]));
        }),
        ignoreElements(),
      ),
      snapshots$,
    ).pipe(
      finalize(() => {
        if (this.#faults$.value.has(reflector)) this.#faults$.next(without(this.#faults$.value, reflector));
      }),
    );
  }
}

/** Whether the other sources go ahead although the first list of this one has failed. */
function proceedsWithout(
  { kind, namespace, name }: Omit<TrackedSource, 'blocks'>,
  error: unknown,
  failingMs: number,
): boolean {
  if (namespace === undefined) return false;
  if (name === undefined) return isStatus(error, 403) || failingMs >= LEFT_OUT_MS;
  // No address is known without the published Service, and no owner without the record of hostnames.
  return kind !== 'Service' && isStatus(error, 403);
}

function blocksOf(kind: Kind): TrackedSource['blocks'] {
  if (ACCESS_ROLES[kind] !== 'neutral') return 'always';
  return DEFINITIONS[kind].required ? 'until-read' : 'never';
}

/** Roles are deleted with their namespace. If it is gone or terminating, what cannot be read there is known to be empty. */
function findGone(namespaces: ResourceSnapshot, gaps: readonly SourceGap[]): readonly string[] {
  const unknown = new Set(
    gaps.flatMap((gap) => (gap.kind === 'Namespace' && gap.state === 'unreadable' ? [gap.namespace] : [])),
  );
  return gaps.flatMap(({ namespace, name, state, problem }) => {
    if (namespace === undefined || name !== undefined || unknown.has(namespace)) return [];
    const known = namespaces.get(namespace);
    const isLeaving = !known || known.metadata.deletionTimestamp !== undefined;
    return isLeaving && state === 'unreadable' && problem !== undefined ? [namespace] : [];
  });
}

function asSharedSet(names$: Observable<Iterable<string>>): Observable<ReadonlySet<string>> {
  return names$.pipe(
    map((names): ReadonlySet<string> => new Set(names)),
    distinctUntilChanged((a, b) => sameValue([...a].sort(), [...b].sort())),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
}

function describeKind(kind: Kind): KindDescription {
  const found = KINDS.find((description) => description.kind === kind);
  if (found === undefined) throw new Error(`${kind} is not in the table of kinds`);
  return found;
}

function without<K, V>(values: ReadonlyMap<K, V>, key: K): ReadonlyMap<K, V> {
  return new Map([...values].filter(([other]) => other !== key));
}
