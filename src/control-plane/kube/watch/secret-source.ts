import {
  BehaviorSubject,
  combineLatest,
  distinctUntilChanged,
  filter,
  finalize,
  firstValueFrom,
  map,
  of,
  scan,
  shareReplay,
  switchMap,
  tap,
  timeout,
  type Observable,
} from 'rxjs';

import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import type { Secret } from '../../apis/core/secret.js';
import { JoinedMaps } from '../../../shared/util/collections/joined-maps.js';
import type { Selection } from '../client/kube-client.js';
import { watchKeys } from '../keys/watch-keys.js';
import { type ResourceSnapshot, sameSnapshot } from './resource-source.js';

type Secrets = ResourceSnapshot<Secret>;

export interface SecretWatches {
  /** The selected Secrets of all watched namespaces. */
  all(selection: Selection): Observable<Secrets>;
  /** One Secret, `namespace/name`. */
  one(key: string): Observable<Secrets>;
  /** State: whether the Secrets of a namespace may be read. */
  readonly isWatched$: Observable<(namespace: string) => boolean>;
}

const TLS: Selection = { fieldSelector: 'type=kubernetes.io/tls' };
/** Helm stores whole releases in Secrets, which nothing refers to. */
const OTHERS: Selection = { fieldSelector: 'type!=kubernetes.io/tls,type!=helm.sh/release.v1' };
/** No Secret can have another name, and names from user input must not reach a field selector unchecked. */
const SECRET_KEY = /^[a-z0-9-]+\/[a-z0-9.-]+$/;
/** Each named Secret needs a watch. Beyond this number, one watch for all of them costs the API server less. */
const MAX_SINGLE_WATCHES = 256;
const WAIT_MS = 5_000;

/** All TLS Secrets, and the Secrets of other types that something refers to. */
export class SecretSource {
  readonly #wanted$ = new BehaviorSubject<ReadonlySet<string>>(new Set());
  /** The watches whose first list has not arrived. */
  readonly #unread$ = new BehaviorSubject<ReadonlySet<object>>(new Set());
  #secrets: Secrets = new Map();

  /**
   * Sets the referenced Secrets (`namespace/name`). Resolves with all known Secrets once each of these has been read, so
   * that a Secret that is not among them does not exist. A slow API server delays that only once for each Secret.
   */
  async request(keys: ReadonlySet<string>): Promise<Secrets> {
    if (keys !== this.#wanted$.value) this.#wanted$.next(keys);
    if (this.#unread$.value.size > 0) {
      const read$ = this.#unread$.pipe(filter(({ size }) => size === 0));
      await firstValueFrom(read$.pipe(timeout({ first: WAIT_MS, with: () => of(undefined) })), {
        defaultValue: undefined,
      });
      this.#unread$.next(new Set());
    }
    return this.#secrets;
  }

  open(watches: SecretWatches): Observable<Secrets> {
    const tls$ = watches.all(TLS).pipe(shareReplay({ bufferSize: 1, refCount: true }));
    const keys$ = combineLatest([this.#wanted$, tls$, watches.isWatched$]).pipe(
      map(([wanted, tls, isWatched]) => {
        const isReadable = (key: string): boolean =>
          SECRET_KEY.test(key) && isWatched(parseNamespacedName(key).namespace);
        return new Set([...wanted].filter((key) => !tls.has(key) && isReadable(key)));
      }),
      distinctUntilChanged((a, b) => a.size === b.size && [...a].every((key) => b.has(key))),
      shareReplay({ bufferSize: 1, refCount: true }),
    );
    const named$ = keys$.pipe(
      // There is no way back: the Secrets would be absent until each has been read again.
      scan((areMany, { size }) => areMany || size > MAX_SINGLE_WATCHES, false),
      distinctUntilChanged(),
      switchMap((areMany) =>
        areMany
          ? combineLatest([keys$, this.#untilRead(watches.all(OTHERS))]).pipe(map(pick))
          : watchKeys(keys$, (key) => this.#untilRead(watches.one(key))),
      ),
      distinctUntilChanged(sameSnapshot),
    );
    const joined = new JoinedMaps<Secret>();
    return combineLatest([tls$, named$]).pipe(
      map(([tls, named]) => joined.of(tls, named)),
      distinctUntilChanged(),
      tap((secrets) => {
        this.#secrets = secrets;
      }),
    );
  }

  #untilRead(secrets$: Observable<Secrets>): Observable<Secrets> {
    const settle = (): void => {
      const unread = this.#unread$.value;
      if (unread.has(secrets$)) this.#unread$.next(new Set([...unread].filter((one) => one !== secrets$)));
    };
    this.#unread$.next(new Set([...this.#unread$.value, secrets$]));
    return secrets$.pipe(tap(settle), finalize(settle));
  }
}

function pick([keys, all]: readonly [ReadonlySet<string>, Secrets]): Secrets {
  const picked = new Map<string, Secret>();
  for (const key of keys) {
    const secret = all.get(key);
    if (secret) picked.set(key, secret);
  }
  return picked;
}
