/**
 * Passes a response to the workers that have waited for it, through a short-lived entry in the store. Otherwise they would run
 * a slow query a second time for what is never cached, such as the newest points or a result with a warning.
 */
import { hash } from 'node:crypto';

import { resultTerms, storedResult } from '../../cache/sharing/query-gate.js';
import type { CacheKey } from '../../cache/stores/cache-key.js';
import { describeStored, storedFields } from '../describe-stored.js';
import type { SeriesIdentity } from '../query/client-query.js';
import { blockKey, copyOf } from '../store/block-store.js';
import type { ExpiringObjects } from '../store/expiring-objects.js';
import type { BackendResponse } from './backend-response.js';

const LIFETIME_MS = 2000;

export interface HandoverServices {
  readonly expiring: ExpiringObjects;
  readonly now: () => number;
}

interface HandoverQuery {
  readonly identity: SeriesIdentity;
  readonly seriesQuery: { readonly text: string };
  readonly requestedAtMs: number;
}

/** Create it before the fetch, so that it notices a purge and ignores the responses of earlier fetches. */
export class Handover {
  readonly #services: HandoverServices;
  readonly #query: HandoverQuery;
  readonly #name: string;
  readonly #since: number;
  readonly #createdAtMs: number;

  /** @param name distinguishes the fetches of one identity. */
  constructor(services: HandoverServices, query: HandoverQuery, name: string) {
    this.#services = services;
    this.#query = query;
    this.#name = name;
    this.#since = query.identity.store.moment;
    this.#createdAtMs = services.now();
  }

  /** If the response does not fit into the store, the waiting workers fetch it themselves. */
  give(response: BackendResponse): void {
    const { identity, seriesQuery, requestedAtMs } = this.#query;
    const { store } = identity;
    const { status, body } = response;
    if (status !== 200) return;
    const writer = store.begin(this.#key, { length: body.length, since: this.#since, isMemoryOnly: true });
    if (!writer?.write(body)) return;
    const fields: string[] = [];
    response.fields.forEach((name, value) => {
      fields.push(name, value);
    });
    const stored = writer.commit(
      describeStored(identity, {
        length: body.length,
        arrivedAtMs: requestedAtMs,
        dateMs: this.#services.now(),
        terms: resultTerms(response, LIFETIME_MS),
        query: seriesQuery.text,
        fields,
      }),
    );
    if (stored) this.#services.expiring.add(store, stored, LIFETIME_MS);
  }

  take(): { readonly response: BackendResponse; readonly requestedAtMs: number } | undefined {
    const { store } = this.#query.identity;
    const [stored] = store.lookup(this.#key);
    if (!stored || stored.response.dateMs < this.#createdAtMs) return undefined;
    const { terms, arrivedAtMs } = stored.response;
    const body = copyOf(store, stored);
    const result = storedResult(terms, storedFields(stored.response));
    return body && { response: { ...result, status: 200, body }, requestedAtMs: arrivedAtMs };
  }

  get #key(): CacheKey {
    return blockKey(this.#query.identity.key, `handover:${hash('sha256', this.#name, 'base64url')}`);
  }
}
