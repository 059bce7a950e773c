import type { FieldRows } from '../../../support/policy-fields/field-row.js';
import { BALANCING_FIELDS } from './balancing.js';
import { CACHING_FIELDS } from './caching.js';
import { FORWARDING_FIELDS } from './forwarding.js';
import { FRESHNESS_FIELDS } from './freshness.js';
import { TIME_SERIES_FIELDS } from './time-series.js';

/** The rows by field of a TricksterCachePolicy. `test/unit/docs/settings-table.test.ts` checks that none is missing. */
export const ROWS: FieldRows = {
  ...CACHING_FIELDS,
  ...FRESHNESS_FIELDS,
  ...FORWARDING_FIELDS,
  ...BALANCING_FIELDS,
  ...TIME_SERIES_FIELDS,
};
