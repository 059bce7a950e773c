import { Subject, type Observable } from 'rxjs';

import type { Kind } from '../../apis/kinds.js';
import { Interner } from '../../../shared/util/collections/interner.js';
import { listAt, numberAt, textAt, valueAt } from '../client/json.js';

/** Receives every raw object that a source reads, before any field is dropped. */
export interface RawObserver {
  seen(key: string, raw: unknown): void;
  gone(key: string): void;
}

/** The last known status of an object in the API server. */
export interface ObservedStatus {
  readonly apiVersion: string;
  readonly uid: string;
  readonly generation: number;
  readonly resourceVersion: string;
  /** Untouched, so that entries of others can be written back byte for byte. */
  readonly status: unknown;
}

export interface StatusKey {
  readonly kind: Kind;
  /** `namespace/name`, or `name`. */
  readonly key: string;
}

/** A string key for an object of any kind. */
export function textOf({ kind, key }: StatusKey): string {
  return `${kind} ${key}`;
}

/**
 * The statuses received through the watches. They let the controller write a status without reading it first,
 * detect changes by other writers, and find entries that it left on objects it no longer manages.
 */
export class StatusCache {
  readonly #controllerName: string;
  readonly #observed = new Map<string, ObservedStatus>();
  /** The statuses of thousands of routes differ in little but their times. */
  readonly #interner = new Interner();
  readonly #claimed = new Map<string, StatusKey>();
  readonly #changes$ = new Subject<StatusKey>();
  /** Objects whose status may differ from what was last written. */
  readonly changes$: Observable<StatusKey> = this.#changes$.asObservable();

  constructor(controllerName: string) {
    this.#controllerName = controllerName;
  }

  observer(kind: Kind): RawObserver {
    return {
      seen: (key, raw) => {
        this.#keep({ kind, key }, this.#toObserved(raw));
        this.#changes$.next({ kind, key });
      },
      gone: (key) => {
        const text = textOf({ kind, key });
        this.#observed.delete(text);
        this.#claimed.delete(text);
      },
    };
  }

  get(key: StatusKey): ObservedStatus | undefined {
    return this.#observed.get(textOf(key));
  }

  /**
   * Records the response to a read or write that has just started, which usually arrives before the watch
   * event. A watch event that arrives meanwhile may be newer and takes precedence, especially a deletion. No
   * change is emitted.
   */
  async learn(key: StatusKey, response: Promise<unknown>): Promise<ObservedStatus> {
    const version = this.get(key)?.resourceVersion;
    const observed = this.#toObserved(await response);
    if (version !== undefined && this.get(key)?.resourceVersion === version) this.#keep(key, observed);
    return observed;
  }

  #keep(key: StatusKey, observed: ObservedStatus): void {
    const text = textOf(key);
    this.#observed.set(text, observed);
    if (this.#claims(observed.status)) this.#claimed.set(text, key);
    else this.#claimed.delete(text);
  }

  /** Objects with entries of this controller in `status.parents` or `status.ancestors`, by their text. */
  claimed(): ReadonlyMap<string, StatusKey> {
    return this.#claimed;
  }

  #claims(status: unknown): boolean {
    return [...listAt(status, 'parents'), ...listAt(status, 'ancestors')].some(
      (entry) => textAt(entry, 'controllerName') === this.#controllerName,
    );
  }

  #toObserved(raw: unknown): ObservedStatus {
    return {
      apiVersion: textAt(raw, 'apiVersion') ?? '',
      uid: textAt(raw, 'metadata', 'uid') ?? '',
      generation: numberAt(raw, 'metadata', 'generation') ?? 0,
      resourceVersion: textAt(raw, 'metadata', 'resourceVersion') ?? '',
      status: this.#interner.of(valueAt(raw, 'status')),
    };
  }
}
