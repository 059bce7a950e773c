import {
  BehaviorSubject,
  combineLatest,
  distinctUntilChanged,
  finalize,
  ignoreElements,
  map,
  merge,
  shareReplay,
  tap,
  type Observable,
  type SchedulerLike,
  filter,
  firstValueFrom,
  of,
  timeout,
} from 'rxjs';

import type { Secret } from '../../apis/core/secret.js';
import { GATEWAY_EXPERIMENTAL_GROUP, GATEWAY_GROUP } from '../../apis/groups.js';
import { KINDS, type Kind, type KindDescription, DEFINITIONS } from '../../apis/kinds.js';
import type { ObjectsByKind } from '../../apis/objects.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import type { BackoffLimits } from '../../../shared/util/async/backoff.js';
import type { Discovery } from '../discovery/discovery.js';
import { withUnknownValues, withoutCrdDefaults } from './crd-defaults.js';
import { narrowToNamespaces } from './filter-objects.js';
import { watchDiscovery } from '../discovery/watch-discovery.js';
import { watchKeys } from '../keys/watch-keys.js';
import type { KubeClient, Selection } from '../client/kube-client.js';
import type { KubeMetrics } from '../client/kube-metrics.js';
import { KubeListWatch } from './list-watch.js';
import { mergeSnapshots, sameSnapshot } from './merge-snapshots.js';
import type { Decoded, ObjectFault } from './object-store.js';
import { Reflector, type SourceHealth } from './reflector.js';
import { collectionPath, type ServedKind } from '../client/resource-path.js';
import type { ResourceSnapshot, ResourceSource } from './resource-source.js';
import { sameValue } from './same-value.js';
import type { StatusCache } from './status-cache.js';

/** The namespaces that are watched. */
export type NamespaceScope =
  | { readonly mode: 'all' }
  /** `watch_namespaces`: one watch per namespace and kind, no cluster-wide read of namespaced kinds. */
  | { readonly mode: 'names'; readonly names: readonly string[] }
  /** `namespace_selector` in the text form of label selectors, `tier=app,env in (a, b)`; the API server evaluates it. */
  | { readonly mode: 'selector'; readonly selector: string };

/** Validates an object of a kind and keeps only the fields in use. */
type DecodeKind = <K extends Kind>(kind: K, raw: unknown) => Decoded<ObjectsByKind[K]>;

export interface KubeSourcesOptions {
  readonly client: KubeClient;
  readonly discovery: Pick<Discovery, 'served$' | 'probeSoon'>;
  readonly decode: DecodeKind;
  readonly scope: NamespaceScope;
  readonly statuses: StatusCache;
  readonly metrics: KubeMetrics;
  readonly logger: Logger;
  /**
   * Services (`namespace/name`) that are read regardless of the namespace scope, such as the published
   * Service.
   */
  readonly publishedServices?: readonly string[];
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

const TLS_SECRETS: Selection = { fieldSelector: 'type=kubernetes.io/tls' };
/** No Secret can have another name, and names from user input must not reach a field selector unchecked. */
const SECRET_KEY = /^[a-z0-9-]+\/[a-z0-9.-]+$/;
/** Each named Secret needs its own connection. */
const MAX_NAMED_SECRETS = 256;
const SECRET_WAIT_MS = 5_000;

/** Makes the source of every kind from one API server: discovery, namespaces, Secrets by name, health and faults. */
export class KubeSources {
  /** By source (a kind may have several); for readiness and its diagnosis. */
  readonly health$: Observable<ReadonlyMap<string, SourceHealth>>;
  readonly faults$: Observable<readonly KindFault[]>;
  readonly #options: KubeSourcesOptions;
  readonly #health$ = new BehaviorSubject<ReadonlyMap<string, SourceHealth>>(new Map());
  readonly #faults$ = new BehaviorSubject<ReadonlyMap<string, readonly KindFault[]>>(new Map());
  readonly #wantedSecrets$ = new BehaviorSubject<ReadonlySet<string>>(new Set());
  readonly #namespaces$: Observable<ReadonlySet<string>>;
  readonly #secrets$ = new BehaviorSubject<ResourceSnapshot<Secret>>(new Map());
  /** The named Secrets whose first list has not arrived. */
  readonly #unreadSecrets$ = new BehaviorSubject<ReadonlySet<string>>(new Set());

  constructor(options: KubeSourcesOptions) {
    this.#options = options;
    this.health$ = this.#health$.asObservable();
    this.faults$ = this.#faults$.pipe(map((faults) => [...faults.values()].flat()));
    this.#namespaces$ = this.#follow('Namespace').pipe(
      map((namespaces): ReadonlySet<string> => new Set(namespaces.keys())),
      distinctUntilChanged((a, b) => sameValue([...a].sort(), [...b].sort())),
      shareReplay({ bufferSize: 1, refCount: true }),
    );
  }

  /** The source of one kind; call it once per kind. */
  source<K extends Kind>(kind: K): ResourceSource<ObjectsByKind[K]> {
    return {
      kind,
      snapshots$: this.#follow(kind).pipe(shareReplay({ bufferSize: 1, refCount: true })),
    };
  }

  /**
   * Sets the referenced Secrets (`namespace/name`). Those not of type kubernetes.io/tls are watched
   * individually. Resolves with all known Secrets once each of these has been read, so that a Secret that is not among them
   * does not exist. A slow API server delays that only once for each Secret.
   */
  async requestNamedSecrets(keys: ReadonlySet<string>): Promise<ResourceSnapshot<Secret>> {
    if (keys !== this.#wantedSecrets$.value) this.#wantedSecrets$.next(keys);
    if (this.#unreadSecrets$.value.size > 0) {
      const read$ = this.#unreadSecrets$.pipe(filter(({ size }) => size === 0));
      await firstValueFrom(read$.pipe(timeout({ first: SECRET_WAIT_MS, with: () => of(undefined) })), {
        defaultValue: undefined,
      });
      this.#unreadSecrets$.next(new Set());
    }
    return this.#secrets$.value;
  }

  #follow<K extends Kind>(kind: K): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const description = describeKind(kind);
    return watchDiscovery(
      description,
      this.#options.discovery.served$,
      (served) => {
        const inScope$ = this.#narrowed(served, this.#openAll(kind, served));
        const published = kind === 'Service' ? (this.#options.publishedServices ?? []) : [];
        if (this.#options.scope.mode === 'all' || published.length === 0) return inScope$;
        return mergeSnapshots([inScope$, ...published.map((key) => this.#openOne(kind, served, key))]);
      },
      this.#options.scheduler,
    );
  }

  #openAll<K extends Kind>(kind: K, served: ServedKind): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const selection = kind === 'Secret' ? TLS_SECRETS : {};
    const all$ = mergeSnapshots(
      this.#targets(kind, served, selection).map((target) => this.#reflect(kind, target)),
    );
    const { client, logger } = this.#options;
    if (isGatewayApi(kind)) return all$.pipe(withoutCrdDefaults({ served, client, logger }));
    return kind === 'Secret' ? this.#withNamedSecrets(kind, served, all$) : all$;
  }

  #targets(kind: Kind, served: ServedKind, selection: Selection): readonly Target[] {
    const { scope } = this.#options;
    const path = collectionPath(served);
    if (kind === 'Namespace') {
      if (scope.mode === 'selector') return [{ path, labelSelector: scope.selector }];
      // Allowed by a role that names the namespaces.
      if (scope.mode === 'names')
        return scope.names.map((name) => ({ path, fieldSelector: `metadata.name=${name}` }));
    }
    if (scope.mode !== 'names' || !served.namespaced) return [{ path, ...selection }];
    return scope.names.map((name) => ({ path: collectionPath(served, name), ...selection }));
  }

  #narrowed<K extends Kind>(
    served: ServedKind,
    all$: Observable<ResourceSnapshot<ObjectsByKind[K]>>,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    if (this.#options.scope.mode !== 'selector' || !served.namespaced) return all$;
    return all$.pipe(narrowToNamespaces(this.#namespaces$));
  }

  #withNamedSecrets<K extends Kind>(
    kind: K,
    served: ServedKind,
    tls$: Observable<ResourceSnapshot<ObjectsByKind[K]>>,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const shared$ = tls$.pipe(shareReplay({ bufferSize: 1, refCount: true }));
    const named$ = watchKeys(
      combineLatest([this.#wantedSecrets$, shared$]).pipe(
        map(([wanted, tls]) => this.#namedOnly(wanted, tls)),
        distinctUntilChanged((a, b) => sameValue([...a], [...b])),
      ),
      (key) => this.#untilRead(key, this.#openOne(kind, served, key)),
    );
    return combineLatest([named$, shared$]).pipe(
      map(([named, tls]) => (named.size === 0 ? tls : new Map([...named, ...tls]))),
      distinctUntilChanged(sameSnapshot),
      tap((secrets) => {
        // This is called only for Secrets.
        this.#secrets$.next(secrets as ResourceSnapshot<Secret>);
      }),
    );
  }

  #untilRead<T>(key: string, snapshots$: Observable<T>): Observable<T> {
    const settle = (): void => {
      const unread = this.#unreadSecrets$.value;
      if (unread.has(key)) this.#unreadSecrets$.next(new Set([...unread].filter((other) => other !== key)));
    };
    this.#unreadSecrets$.next(new Set([...this.#unreadSecrets$.value, key]));
    return snapshots$.pipe(tap(settle), finalize(settle));
  }

  #namedOnly(wanted: ReadonlySet<string>, tls: ReadonlyMap<string, unknown>): ReadonlySet<string> {
    const { scope, logger } = this.#options;
    const inScope = (key: string): boolean =>
      SECRET_KEY.test(key) &&
      (scope.mode !== 'names' || scope.names.includes(key.slice(0, key.indexOf('/'))));
    const named = [...wanted].filter((key) => !tls.has(key) && inScope(key)).sort();
    if (named.length > MAX_NAMED_SECRETS) {
      logger.warn({ wanted: named.length, limit: MAX_NAMED_SECRETS }, 'too many Secrets are referenced');
    }
    return new Set(named.slice(0, MAX_NAMED_SECRETS));
  }

  #openOne<K extends Kind>(
    kind: K,
    served: ServedKind,
    key: string,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const slash = key.indexOf('/');
    const path = collectionPath(served, key.slice(0, slash));
    return this.#reflect(kind, { path, fieldSelector: `metadata.name=${key.slice(slash + 1)}` });
  }

  #reflect<K extends Kind>(kind: K, target: Target): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    const { client, discovery, decode, statuses, metrics, logger, ...rest } = this.#options;
    const { resyncMs, backoff, scheduler, random } = rest;
    const reflector = new Reflector<ObjectsByKind[K]>({
      kind,
      listWatch: new KubeListWatch(client, target, random),
      decode: (raw) => {
        const decoded = decode(kind, raw);
        return 'object' in decoded && isGatewayApi(kind)
          ? { object: withUnknownValues(decoded.object, raw) }
          : decoded;
      },
      metrics,
      logger,
      recovered$: client.recovered$,
      onMissing: () => {
        discovery.probeSoon();
      },
      mayBeForbidden: describeKind(kind).mayBeForbidden ?? false,
      ...(WITH_STATUS.has(kind) ? { observer: statuses.observer(kind) } : {}),
      ...(resyncMs === undefined ? {} : { resyncMs }),
      ...(backoff === undefined ? {} : { backoff }),
      ...(scheduler === undefined ? {} : { scheduler }),
      ...(random === undefined ? {} : { random }),
    });
    return this.#observed(reflector, `${kind} ${target.path} ${target.fieldSelector ?? ''}`.trim());
  }

  /** The health and faults of a reflector are tracked while it is subscribed. */
  #observed<K extends Kind>(
    { kind, snapshots$, health$, faults$ }: Reflector<ObjectsByKind[K]>,
    id: string,
  ): Observable<ResourceSnapshot<ObjectsByKind[K]>> {
    return merge(
      health$.pipe(
        tap((health) => {
          this.#health$.next(new Map([...this.#health$.value, [id, health]]));
        }),
        ignoreElements(),
      ),
      faults$.pipe(
        tap((faults) => {
          const ofKind = [...faults.values()].map((fault) => ({ kind, ...fault }));
          if (ofKind.length === 0 && !this.#faults$.value.has(id)) return;
          this.#faults$.next(new Map([...this.#faults$.value, [id, ofKind]]));
        }),
        ignoreElements(),
      ),
      snapshots$,
    ).pipe(
      finalize(() => {
        this.#health$.next(without(this.#health$.value, id));
        this.#faults$.next(without(this.#faults$.value, id));
      }),
    );
  }
}

interface Target extends Selection {
  readonly path: string;
}

function isGatewayApi(kind: Kind): boolean {
  const { group } = DEFINITIONS[kind];
  return group === GATEWAY_GROUP || group === GATEWAY_EXPERIMENTAL_GROUP;
}

function describeKind(kind: Kind): KindDescription {
  const found = KINDS.find((description) => description.kind === kind);
  if (found === undefined) throw new Error(`${kind} is not in the table of kinds`);
  return found;
}

function without<V>(values: ReadonlyMap<string, V>, key: string): ReadonlyMap<string, V> {
  return new Map([...values].filter(([other]) => other !== key));
}
