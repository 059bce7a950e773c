import { messageOf } from '../shared/util/errors.js';
import { isRecord } from '../shared/util/is-record.js';
import { loadOptions } from './load-options.js';
import type { OptionValues } from './option-values.js';
import type { Options } from './options.js';
import { decodeOptions, type ParsedOptions } from './parse-options.js';
import { OptionsSchema } from './schema.js';
import { reloadValues } from './reload-values.js';

/** What holds, and what of the file does not. */
export interface OptionsState {
  readonly options: Options;
  /** Keys whose value was picked up just now. */
  readonly changed: readonly string[];
  /** Keys whose value in the file waits for a restart. */
  readonly waiting: readonly string[];
  /** Why the file as it is now cannot be used; its previous contents stay in effect. */
  readonly fault?: string;
}

/** The configuration file of a running process. */
export class OptionsFile {
  readonly file: string | undefined;
  readonly #overrides: OptionValues;
  #running: ParsedOptions;

  /** Throws ERR_CONFIG_INVALID. What `overrides` holds wins over the file, also when it is read again. */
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
      return this.#reloadValue(loadOptions(this.file, this.#overrides).values, new Set());
    } catch (error) {
      return { options: this.options, changed: [], waiting: [], fault: messageOf(error) };
    }
  }

  #reloadValue(wanted: OptionValues, held: ReadonlySet<string>): OptionsState {
    const { value, changed, waiting } = reloadValues(
      OptionsSchema,
      { running: this.#running.values, wanted },
      held,
    );
    const values = isRecord(value) ? value : this.#running.values;
    const decoded = decodeOptions(values);
    if ('options' in decoded) {
      // The same object while nothing has changed.
      if (values !== this.#running.values) this.#running = { values, options: decoded.options };
      return { options: this.options, changed, waiting };
    }
    // A key that names what waits for a restart, such as a new cache, waits with it.
    const problems = decoded.problems.map(({ key }) => key);
    if (problems.every((key) => held.has(key)))
      return { options: this.options, changed: [], waiting: problems };
    return this.#reloadValue(wanted, new Set([...held, ...problems]));
  }
}
