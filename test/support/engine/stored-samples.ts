import { restoredTerms } from '../../../src/engine/cache/sharing/restored-terms.js';
import type { StoredResponse } from '../../../src/engine/cache/stored-response.js';

/** With every field that there is. */
export const SAMPLE_RESPONSE: StoredResponse = {
  uri: 'https://a.test/path?query',
  status: 200,
  fields: ['content-type', 'text/plain', 'x', 'ü'],
  length: 4,
  terms: restoredTerms({
    lifetimeMs: 60_000,
    alwaysValidate: false,
    mustRevalidate: true,
    staleWhileRevalidateMs: undefined,
    staleIfErrorMs: 5_000,
    negative: false,
    withheld: ['set-cookie'],
    isAnonymous: false,
    isCookieless: false,
  }),
  ageAtArrivalMs: 1_000,
  arrivedAtMs: 1_700_000_000_000,
  dateMs: 1_699_999_999_000,
  etag: '"1"',
  lastModified: undefined,
  tags: ['red'],
  namespace: 'shop',
  selectors: [
    { name: 'accept', value: undefined },
    { name: 'accept-language', value: 'de', line: 'DE' },
  ],
};

/** Records as they were written by each version, under the key `key`. They are in files and in Redis, so these lines stay as they are. */
export const WRITTEN_RECORDS: Readonly<Record<number, string>> = {
  1: [
    'AQAAAIFyjUj2AQAAeyJ1cmkiOiJodHRwczovL2EudGVzdC9wYXRoP3F1ZXJ5Iiwic3RhdHVzIjoyMDAsImZpZWxkcyI6WyJjb250',
    'ZW50LXR5cGUiLCJ0ZXh0L3BsYWluIiwieCIsIsO8Il0sImxlbmd0aCI6NCwidGFncyI6WyJyZWQiXSwibmFtZXNwYWNlIjoic2hv',
    'cCIsInNlbGVjdG9ycyI6W3sibmFtZSI6ImFjY2VwdCJ9LHsibmFtZSI6ImFjY2VwdC1sYW5ndWFnZSIsInZhbHVlIjoiZGUiLCJs',
    'aW5lIjoiREUifV0sImFnZUF0QXJyaXZhbE1zIjoxMDAwLCJhcnJpdmVkQXRNcyI6MTcwMDAwMDAwMDAwMCwiZGF0ZU1zIjoxNjk5',
    'OTk5OTk5MDAwLCJldGFnIjoiXCIxXCIiLCJsYXN0TW9kaWZpZWQiOm51bGwsInRlcm1zIjp7ImxpZmV0aW1lTXMiOjYwMDAwLCJh',
    'bHdheXNWYWxpZGF0ZSI6ZmFsc2UsIm11c3RSZXZhbGlkYXRlIjp0cnVlLCJzdGFsZVdoaWxlUmV2YWxpZGF0ZU1zIjpudWxsLCJz',
    'dGFsZUlmRXJyb3JNcyI6NTAwMCwibmVnYXRpdmUiOmZhbHNlLCJ3aXRoaGVsZCI6WyJzZXQtY29va2llIl19fWJvZHk=',
  ].join(''),
};
