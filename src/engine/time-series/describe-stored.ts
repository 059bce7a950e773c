import type { StoringTerms } from '../cache/semantics/storability.js';
import type { StoredResponse } from '../cache/stored-response.js';
import type { SeriesIdentity } from './query/client-query.js';

/** Who reads it knows how long it holds. */
const TERMS: StoringTerms = {
  lifetimeMs: 0,
  alwaysValidate: false,
  mustRevalidate: false,
  staleWhileRevalidateMs: 0,
  staleIfErrorMs: 0,
  negative: false,
  withheld: [],
};

/** What a store is told of something that is no response of a backend. */
export function describeStored(
  { uri, namespace }: SeriesIdentity,
  { length, arrivedAtMs, fields }: Pick<StoredResponse, 'length' | 'arrivedAtMs' | 'fields'>,
): StoredResponse {
  return {
    uri,
    status: 200,
    fields,
    length,
    terms: TERMS,
    ageAtArrivalMs: 0,
    arrivedAtMs,
    dateMs: arrivedAtMs,
    etag: undefined,
    lastModified: undefined,
    tags: [],
    namespace,
    selectors: [],
  };
}
