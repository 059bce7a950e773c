import { Value } from '@sinclair/typebox/value';

import { DEFAULT_CLASS_PARAMETERS, parseClassParameters } from '../control-plane/graph/nodes/class-parameters.js';
import { OperatorError } from '../shared/util/errors.js';
import { configuredNames } from './configured-names.js';
import { optionConflicts } from './option-conflicts.js';
import { type OptionValues, readOptionValues } from './option-values.js';
import type { Options } from './options.js';
import { OptionsSchema } from './schema.js';
import type { KeyProblem } from './key-problem.js';

/** Options with the values that they come from. */
export interface ParsedOptions {
  readonly values: OptionValues;
  readonly options: Options;
}

/**
 * The options of a configuration file. Throws ERR_CONFIG_INVALID that lists every problem with its key; `origin` says
 * where the text came from. What `overrides` holds wins over the file.
 */
export function parseOptions(text: string, origin: string, overrides?: OptionValues): Options {
  return parseWithValues(text, origin, overrides).options;
}

export function parseWithValues(text: string, origin: string, overrides?: OptionValues): ParsedOptions {
  const read = readOptionValues(text, overrides);
  if ('problems' in read) throw invalid(origin, read.problems);
  const decoded = decodeOptions(read.values);
  if ('options' in decoded) return { values: read.values, options: decoded.options };
  throw invalid(
    origin,
    decoded.problems.map(({ key, problem }) => `${key}: ${problem}`),
  );
}

/** What values mean that each are right, or what is wrong between them. */
export function decodeOptions(
  values: OptionValues,
): { readonly options: Options } | { readonly problems: readonly KeyProblem[] } {
  const sections = Value.Decode(OptionsSchema, values);
  const { classParameters } = sections.kubernetes;
  const names = configuredNames(sections);
  const defaults = parseClassParameters(classParameters, DEFAULT_CLASS_PARAMETERS, names);
  const conflicts = optionConflicts(sections);
  if (defaults.ok && conflicts.length === 0) {
    return { options: { ...sections, classDefaults: defaults.parameters } };
  }
  const parameters = defaults.ok ? [] : defaults.problems;
  return {
    problems: [
      ...conflicts,
      ...parameters.map(({ key, problem }) => ({ key: `kubernetes.defaults.${key}`, problem })),
    ],
  };
}

function invalid(origin: string, problems: readonly string[]): OperatorError {
  const list = problems.map((problem) => `\n  ${problem}`).join('');
  return new OperatorError('ERR_CONFIG_INVALID', `${origin} is invalid:${list}`);
}
