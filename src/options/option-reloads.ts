import { debounceTime, map, merge, NEVER, type Observable } from 'rxjs';

import { fileChanges } from '../shared/util/async/file-changes.js';
import type { OptionsFile, OptionsState } from './options-file.js';

const POLL_MS = 2_000;
/** The debounce time. A file that is rewritten in place is empty for a moment. */
const QUIET_MS = 100;

/** Emits the options after each change of the configuration file, and whenever `again$` emits. */
export function optionReloads(
  options: OptionsFile,
  again$: Observable<unknown>,
  pollMs = POLL_MS,
): Observable<OptionsState> {
  // Without a file, the options come from flags and defaults, which cannot change.
  if (options.file === undefined) return NEVER;
  return merge(fileChanges(options.file, pollMs), again$).pipe(
    debounceTime(QUIET_MS),
    map(() => options.reload()),
  );
}
