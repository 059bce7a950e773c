import { readFileSync } from 'node:fs';

import { decodeText } from '../control-plane/files/decode-text.js';
import { messageOf, OperatorError } from '../shared/util/errors.js';
import type { OptionValues } from './option-values.js';
import { type ParsedOptions, parseWithValues } from './parse-options.js';

/** Reads the configuration file, or returns the defaults if there is none. Throws ERR_CONFIG_INVALID. */
export function loadOptions(file: string | undefined, overrides?: OptionValues): ParsedOptions {
  if (file === undefined) return parseWithValues('', 'the default configuration', overrides);
  return parseWithValues(readText(file), file, overrides);
}

function readText(file: string): string {
  try {
    return decodeText(readFileSync(file));
  } catch (cause) {
    throw new OperatorError('ERR_CONFIG_INVALID', `${file} cannot be read: ${messageOf(cause)}`, { cause });
  }
}
