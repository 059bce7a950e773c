import { isDeepStrictEqual } from 'node:util';

import { distinctUntilChanged, map, merge, type Observable, of, scan, switchMap, tap } from 'rxjs';

import type { Logger } from '../../shared/telemetry/logger.js';
import { fileChanges } from '../../shared/util/async/file-changes.js';
import {
  type ConfiguredControls,
  controlFiles,
  controlSections,
  type ControlSections,
  readControls,
} from './configured-controls.js';

const POLL_MS = 1_000;

const NOTHING: ReturnType<typeof readControls> = { controls: new Map(), problems: [] };

/**
 * The controls of the configuration file, again whenever it or one of the files that it names has changed. What cannot be
 * used is logged, and its previous contents stay in effect.
 */
export function watchControls(
  sections$: Observable<ControlSections>,
  logger: Pick<Logger, 'error'>,
  pollMs = POLL_MS,
): Observable<ConfiguredControls> {
  return sections$.pipe(
    map(controlSections),
    distinctUntilChanged((before, after) => isDeepStrictEqual(before, after)),
    switchMap((sections) =>
      merge(of(undefined), ...controlFiles(sections).map((file) => fileChanges(file, pollMs))).pipe(
        map(() => sections),
      ),
    ),
    scan((before, sections) => readControls(sections, before.controls), NOTHING),
    tap(({ problems }) => {
      for (const problem of problems)
        logger.error({ problem }, 'access control not reloaded, keeping the previous version');
    }),
    map(({ controls }) => controls),
  );
}
