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

const NO_CONTROLS: ReturnType<typeof readControls> = { controls: new Map(), problems: [] };

/**
 * Emits the controls of the configuration file, and again whenever that file or a file that it refers to changes. A
 * control that cannot be reloaded is logged, and its previous version stays in effect.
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
    scan((before, sections) => readControls(sections, before.controls), NO_CONTROLS),
    tap(({ problems }) => {
      for (const problem of problems)
        logger.error({ problem }, 'access control not reloaded, keeping the previous version');
    }),
    map(({ controls }) => controls),
  );
}
