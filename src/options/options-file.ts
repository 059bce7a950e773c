import { debounceTime, map, merge, NEVER, type Observable } from 'rxjs';

import { fileChanges } from '../shared/util/async/file-changes.js';
import { messageOf } from '../shared/util/errors.js';
import { isRecord } from '../shared/util/is-record.js';
import type { OptionValues } from './option-values.js';
import { decodeOptions, loadOptions, type ParsedOptions } from './parse-options.js';
import { type Options, OptionsSchema } from './schema.js';
import { reloadValues } from './reload-values.js';

/** The active options, and the changes in the file that are not applied yet. */
export interface OptionsState {
  readonly options: Options;
  /** The keys that this reload has applied. */
  readonly changed: readonly string[];
  /** The changed keys that take effect only after a restart. */
  readonly waiting: readonly string[];
  /** Why the current file is invalid. The previous options stay in effect. */
  readonly fault?: string;
}

/** The configuration file of a running process. */
export class OptionsFile {
  readonly file: string | undefined;
  readonly #overrides: OptionValues;
  #running: ParsedOptions;

  /** Throws ERR_CONFIG_INVALID. `overrides` take precedence over the file, also after a reload. */
  constructor(file: string | undefined, overrides: OptionValues) {
    this.file = file;
    this.#overrides = overrides;
    this.#running = loadOptions(file, overrides);
  }

  get options(): Options {
    return this.#running.options;
  }

  /** Reads the file again and applies the options that can change at run time. Never throws. */
  reload(): OptionsState {
    try {
      return this.#applyValues(loadOptions(this.file, this.#overrides).values, new Set());
    } catch (error) {
      return { options: this.options, changed: [], waiting: [], fault: messageOf(error) };
    }
  }

  #applyValues(wanted: OptionValues, deferred: ReadonlySet<string>): OptionsState {
    const { value, changed, waiting } = reloadValues(
      OptionsSchema,
      { running: this.#running.values, wanted },
      deferred,
    );
    const values = isRecord(value) ? value : this.#running.values;
    const decoded = decodeOptions(values);
    if ('options' in decoded) {
      // Keep the identity of the options if nothing has changed.
      if (values !== this.#running.values) this.#running = { values, options: decoded.options };
      return { options: this.options, changed, waiting };
    }
    // A key that refers to a restart-only change, such as a new cache, is deferred too.
    const problems = decoded.problems.map(({ key }) => key);
    if (problems.every((key) => deferred.has(key)))
      return { options: this.options, changed: [], waiting: problems };
    return this.#applyValues(wanted, new Set([...deferred, ...problems]));
  }
}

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
