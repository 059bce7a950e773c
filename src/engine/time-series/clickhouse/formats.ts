import type { ResponseFormat } from './response-format.js';
import { JSON_ARRAYS, JSON_OBJECTS } from './json-format.js';
import { COMMAS, COMMAS_WITH_NAMES, TABS, TABS_WITH_NAMES, TABS_WITH_TYPES } from './lines-format.js';

/** The formats by their names in queries, in lower case. */
export const FORMATS: ReadonlyMap<string, ResponseFormat> = new Map([
  ['json', JSON_OBJECTS],
  ['jsoncompact', JSON_ARRAYS],
  ['tsv', TABS],
  ['tabseparated', TABS],
  ['tsvwithnames', TABS_WITH_NAMES],
  ['tabseparatedwithnames', TABS_WITH_NAMES],
  ['tsvwithnamesandtypes', TABS_WITH_TYPES],
  ['tabseparatedwithnamesandtypes', TABS_WITH_TYPES],
  ['csv', COMMAS],
  ['csvwithnames', COMMAS_WITH_NAMES],
]);
