import type { ResponseTerms, StoringTerms } from './verdicts.js';

/** For the decoders of stored records alone: the gate made these terms before the record was written. */
export function restoredTerms(terms: ResponseTerms): StoringTerms {
  return terms as StoringTerms;
}
