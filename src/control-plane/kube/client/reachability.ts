import { Subject, type Observable } from 'rxjs';

/** Tracks whether the API server is reachable, across all requests of one client. */
export class Reachability {
  /** Emits on the first response after requests that got none. Hot. */
  readonly recovered$: Observable<void>;
  readonly #recovered$ = new Subject<void>();
  #lost = false;

  constructor() {
    this.recovered$ = this.#recovered$.asObservable();
  }

  /** Status 0 means no response. A 5xx may come from a proxy in front of an unreachable API server. */
  saw(status: number): void {
    const recovered = this.#lost && !isUnreached(status);
    this.#lost = isUnreached(status);
    if (recovered) this.#recovered$.next();
  }
}

/** Whether a status code leaves open that the API server was not reached. */
export function isUnreached(status: number): boolean {
  return status === 0 || status >= 500;
}
