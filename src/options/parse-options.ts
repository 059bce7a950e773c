import { Value } from '@sinclair/typebox/value';
import { readFileSync } from 'node:fs';

import { decodeText } from '../control-plane/files/decode-text.js';
import { takenNames } from '../engine/observability/access-log/access-log-format.js';
import {
  DEFAULT_CLASS_PARAMETERS,
  type ParameterProblem,
  parseClassParameters,
} from '../control-plane/graph/nodes/class-parameters.js';
import { LOGS_PATH, TRACES_PATH } from '../shared/telemetry/tracing/signals.js';
import { messageOf, OperatorError } from '../shared/util/errors.js';
import { configuredNames } from './configured-names.js';
import { type OptionValues, readOptionValues } from './option-values.js';
import { type DecodedSections, type Options, OptionsSchema } from './schema.js';

/** The decoded options, and the raw values that they come from. */
export interface ParsedOptions {
  readonly values: OptionValues;
  readonly options: Options;
}

/**
 * Parses a configuration file. Throws ERR_CONFIG_INVALID, which lists every problem with its key. `origin` names the
 * file in that error. `overrides` take precedence over the file.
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

/** Decodes values that are valid individually, or returns the conflicts between them. */
export function decodeOptions(
  values: OptionValues,
): { readonly options: Options } | { readonly problems: readonly ParameterProblem[] } {
  const sections = Value.Decode(OptionsSchema, values);
  const { classParameters } = sections.kubernetes;
  const names = configuredNames(sections);
  const defaults = parseClassParameters(classParameters, DEFAULT_CLASS_PARAMETERS, names);
  const conflicts = [...optionConflicts(sections)];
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

function* logExportConflicts({
  accessLog: { tracer },
  tracing,
}: DecodedSections): Generator<ParameterProblem> {
  if (tracer === undefined) return;
  const key = 'access_log.tracing_name';
  const options = tracing[tracer];
  if (options?.provider !== 'otlp')
    yield { key, problem: 'must name an entry of tracing with provider: otlp' };
  else if (!new URL(options.endpoint).pathname.endsWith(TRACES_PATH))
    yield {
      key,
      problem: `needs a tracer whose endpoint has no path, or one that ends in ${TRACES_PATH} or ${LOGS_PATH}`,
    };
}

/** Finds conflicts between keys that are valid individually. */
function* optionConflicts(sections: DecodedSections): Generator<ParameterProblem> {
  const { kubernetes, accessLog } = sections;
  yield* logExportConflicts(sections);
  for (const name of takenNames(accessLog.fields ?? {}))
    yield {
      key: `access_log.fields.${name}`,
      problem: 'is a member of every JSON line; choose another name',
    };
  const { connection, leaderElection: lease } = kubernetes;
  const at = (key: string, problem: string): ParameterProblem => ({ key: `kubernetes${key}`, problem });
  if (Object.hasOwn(kubernetes.classParameters, 'sticky_secret'))
    yield at('.defaults.sticky_secret', 'only a class can reference a Secret; use sticky_secret_file here');
  if (kubernetes.watchNamespaces && kubernetes.namespaceSelector)
    yield at('', 'watch_namespaces and namespace_selector are mutually exclusive');
  if (connection.inCluster && connection.kubeconfig)
    yield at('.connection', 'in_cluster and kubeconfig are mutually exclusive');
  if (lease.leaseDurationMs < 1_000) yield at('.leader_election.lease_duration', 'must be at least 1s');
  if (lease.renewDeadlineMs >= lease.leaseDurationMs)
    yield at('.leader_election.renew_deadline', 'must be shorter than lease_duration');
  if (lease.retryPeriodMs * 1.2 >= lease.renewDeadlineMs)
    yield at('.leader_election.retry_period', 'multiplied by 1.2 must be shorter than renew_deadline');
}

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
