/** Records additions to the public interface in its snapshot. Refuses any other change. */
import { readFileSync, writeFileSync } from 'node:fs';

import { currentFacts, SNAPSHOT_FILE } from './interface/current-facts.js';
import { findBreaks, parseFacts, printFacts } from './interface/facts.js';

const current = currentFacts();
const breaks = findBreaks(parseFacts(readFileSync(SNAPSHOT_FILE, 'utf8')), current);
if (breaks.length === 0) writeFileSync(SNAPSHOT_FILE, printFacts(current));
else {
  console.error(`The public interface allows only additions:\n${breaks.join('\n')}`);
  process.exitCode = 1;
}
