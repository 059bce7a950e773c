import { readFileSync, writeFileSync } from 'node:fs';

import { FILTER_DECLARATIONS } from '../src/tools/filters/declarations.js';
import { GENERATED_TABLES, withTables } from './docs/generated-tables.js';

/** Writes the tables of the documentation that come from the code, and the declarations of the filter API. */
for (const [page, tables] of Object.entries(GENERATED_TABLES))
  writeFileSync(page, withTables(readFileSync(page, 'utf8'), tables));
writeFileSync('types/filter.d.ts', FILTER_DECLARATIONS);
