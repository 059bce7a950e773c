import { BehaviorSubject, EMPTY, map, type Observable, startWith, switchMap, timer } from 'rxjs';

/** A translation without caches is expensive, so a series of expiries starts at most one in this time. */
const MIN_INTERVAL_MS = 60_000;
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Repeats the translation at the next expiry that affects a status, such as that of a CRL. No object changes at that time. */
export class ExpiryTimer {
  readonly #earliest$ = new BehaviorSubject(Infinity);
  #firedAt = 0;

  readonly hasExpired = (atMs: number): boolean => {
    if (atMs <= Date.now()) return true;
    if (atMs < this.#earliest$.value) this.#earliest$.next(atMs);
    return false;
  };

  /** Emits the settings, and a new copy of them after each expiry. A new settings object clears the translation caches. */
  renewing<T extends object>(settings: T): Observable<T> {
    return this.#earliest$.pipe(
      switchMap((atMs) => {
        const delayMs = Math.max(atMs, this.#firedAt + MIN_INTERVAL_MS) - Date.now();
        return atMs === Infinity ? EMPTY : timer(Math.min(delayMs + 10, MAX_TIMER_MS));
      }),
      map(() => {
        this.#firedAt = Date.now();
        this.#earliest$.next(Infinity);
        return { ...settings };
      }),
      startWith(settings),
    );
  }
}
