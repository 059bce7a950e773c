/** Records additions to the public interface in its snapshot. Refuses any other change. */
import { readFileSync, writeFileSync } from 'node:fs';

import { currentFacts, SNAPSHOT_FILE } from './interface/current-facts.js';
import { findBreaks, parseFacts, printFacts } from './interface/facts.js';

const current = currentFacts();
// Whether a pattern accepts more than before is for a person to judge.
const isWidened = (line: string): boolean =>
  process.env['WIDENED'] === '1' && line.includes(' pattern changed from ');
const breaks = findBreaks(parseFacts(readFileSync(SNAPSHOT_FILE, 'utf8')), current).filter(
  (line) => !isWidened(line),
);
if (breaks.length === 0) writeFileSync(SNAPSHOT_FILE, printFacts(current));
else {
  console.error(`The public interface allows only additions:\n${breaks.join('\n')}`);
  process.exitCode = 1;
}
