/**
 * With `maxStaleness`, the response to a range query is repeated for identical requests, although its newest points may have
 * changed. It is kept in the store, so that all workers find it and purges reach it.
 */
import { hash } from 'node:crypto';

import { resultTerms } from '../../cache/sharing/query-gate.js';
import type { SharedResult } from '../../cache/sharing/verdicts.js';
import type { CacheKey } from '../../cache/stores/cache-key.js';
import { describeStored, storedFields } from '../describe-stored.js';
import type { WholeQuery } from '../provider.js';
import type { Coding } from '../query/accepted-codings.js';
import type { ClientQuery, SeriesIdentity } from '../query/client-query.js';
import { accessLifetimeMs } from '../query/confirmed-access.js';
import type { SentBody } from '../respond/send-response.js';
import { blockKey, copyOf } from './block-store.js';
import type { ExpiringObjects } from './expiring-objects.js';

/** The earliest of the fetches that a response has waited for. The age of the response counts from its start. */
export interface OldestFetch {
  readonly startMs: number;
  readonly result: SharedResult;
}

interface StaleResponse {
  readonly body: SentBody;
  /** The headers that the backend sent with the series. */
  readonly fields: readonly string[];
}

interface StaleRequest {
  readonly identity: SeriesIdentity;
  readonly query: WholeQuery;
  readonly accepted: Coding | undefined;
}

/** The place of one request's response in the store. Create it before any fetch, so that it notices a purge during one. */
export class StaleEntry {
  readonly #request: StaleRequest;
  readonly #expiring: ExpiringObjects;
  readonly #key: CacheKey;
  readonly #since: number;
  readonly #lifetimeMs: number;

  constructor(client: ClientQuery, request: StaleRequest, expiring: ExpiringObjects) {
    const { identity, query, accepted = '' } = request;
    const { maxStalenessMs = 0, maxTtlMs = Infinity } = client.plan.policy;
    this.#request = request;
    this.#expiring = expiring;
    this.#key = blockKey(identity.key, `response:${accepted}:${hash('sha256', query.key, 'base64url')}`);
    this.#since = identity.store.moment;
    this.#lifetimeMs = Math.min(maxStalenessMs, maxTtlMs, identity.ttlMs, accessLifetimeMs(client));
  }

  find(nowMs: number): StaleResponse | undefined {
    const {
      identity: { store },
      accepted,
    } = this.#request;
    const [stored] = store.lookup(this.#key);
    if (!stored || Math.abs(nowMs - stored.response.arrivedAtMs) >= this.#lifetimeMs) return undefined;
    const bytes = copyOf(store, stored);
    const [, coding, ...fields] = storedFields(stored.response);
    return bytes && { body: { bytes, coding: coding === accepted ? accepted : undefined }, fields };
  }

  keep({ body, fields }: StaleResponse, { startMs, result }: OldestFetch): void {
    const { identity, query } = this.#request;
    const { length } = body.bytes;
    const writer = identity.store.begin(this.#key, { length, since: this.#since, isMemoryOnly: true });
    if (!writer?.write(body.bytes)) return;
    const stored = writer.commit(
      describeStored(identity, {
        length,
        arrivedAtMs: startMs,
        dateMs: startMs,
        terms: resultTerms(result, this.#lifetimeMs),
        query: query.text,
        fields: ['content-encoding', body.coding ?? 'identity', ...fields],
      }),
    );
    if (stored) this.#expiring.add(identity.store, stored, this.#lifetimeMs);
  }
}
