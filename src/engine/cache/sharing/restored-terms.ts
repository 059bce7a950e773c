import type { ResponseTerms, StoringTerms } from './verdicts.js';

/** Only the decoders of stored records may call this: the gate made these terms before the record was written. */
export function restoredTerms(terms: ResponseTerms): StoringTerms {
  return terms as StoringTerms;
}
