import type { ResponseTerms, StoringTerms } from './verdicts.js';

/**
 * Marks decoded terms as approved by the gate, which created them before the record was written. Only the
 * decoders of stored records may call this.
 */
export function restoredTerms(terms: ResponseTerms): StoringTerms {
  return terms as StoringTerms;
}
