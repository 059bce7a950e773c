import { cutText } from '../../shared/util/text/cut-text.js';
import type { StoredResponse } from '../cache/stored-response.js';
import { QUERY_FIELD } from '../cache/stores/series-key.js';
import type { SeriesIdentity } from './query/client-query.js';

/**
 * The version of what the time series cache stores. It is part of every key, so versions never read each other's records. It covers the
 * layout of blocks and each provider's names, points and frames: see docs/internals/stored-data.md.
 */
export const SERIES_VERSION = 1;

const MAX_QUERY_BYTES = 500;

interface StoredSeriesRecord extends Pick<StoredResponse, 'length' | 'fields' | 'terms'> {
  /** When its oldest data was requested: purges compare with this. */
  readonly arrivedAtMs: number;
  /** When the record was written. This distinguishes two versions of it. */
  readonly dateMs: number;
  /** The query text, shown to operators. */
  readonly query: string;
}

/** Describes a record of the time series cache to a store. */
export function describeStored(
  { uri, namespace, tags = [] }: SeriesIdentity,
  { length, arrivedAtMs, dateMs, fields, terms, query }: StoredSeriesRecord,
): StoredResponse {
  return {
    uri,
    status: 200,
    fields: [QUERY_FIELD, cutText(query, MAX_QUERY_BYTES), ...fields],
    length,
    terms,
    ageAtArrivalMs: 0,
    arrivedAtMs,
    dateMs,
    etag: undefined,
    lastModified: undefined,
    tags,
    namespace,
    selectors: [],
  };
}

/** The header fields of a stored record. */
export function storedFields({ fields }: StoredResponse): string[] {
  return fields.slice(2);
}
