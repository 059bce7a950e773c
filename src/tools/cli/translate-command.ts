import { printYaml } from '../../shared/formats/print-yaml.js';
import { translateSnapshot } from '../../app/translation/translate-files.js';
import { ingressClassProblems } from '../../app/translation/class-problems.js';
import { ingressSettings } from '../../app/translation/translation-settings.js';
import { formatProblem } from '../../control-plane/files/file-problem.js';
import { readFiles } from '../../control-plane/files/read-files.js';
import { isFallbackCertificate } from '../../control-plane/secrets/fallback-certificate.js';
import { loadOptions } from '../../options/parse-options.js';
import { usageError } from '../../shared/util/errors.js';
import { EXIT } from './exit-codes.js';
import { addMissingResources } from './missing-resources.js';
import { reportProgress } from './progress/progress.js';
import { printedConfiguration } from '../../shared/ir/printed-configuration.js';

export interface TranslateOptions {
  readonly output?: string;
  readonly config?: string;
  readonly addMissingResources?: boolean;
  /** What the path `-` stands for. */
  readonly standardInput?: Buffer;
}

export interface Translated {
  readonly text: string;
  /** Lines for standard error. */
  readonly problems: readonly string[];
  readonly exitCode: number;
}

/**
 * `trickster-gateway translate`: the configuration and statuses that some files would produce, regardless of
 * their order. `problems` are the problems of the files. Whatever could be read is still translated.
 */
export function translateCommand(paths: readonly string[], options: TranslateOptions): Translated {
  const state = readFiles(paths, options.standardInput);
  const { cluster, problems } = state;
  const { options: loaded } = loadOptions(options.config);
  const input =
    options.addMissingResources === true
      ? addMissingResources(cluster, loaded)
      : { cluster, options: loaded };
  reportProgress('translating');
  const { configuration, statuses, events } = translateSnapshot(input.options, input.cluster);
  // An Ingress of a class that is not served has no status, so nothing else would mention it.
  const unserved = ingressClassProblems({ ...state, cluster: input.cluster }, ingressSettings(input.options));
  reportProgress('printing');
  return {
    text: print(
      {
        configuration: printedConfiguration(configuration),
        statuses: JSON.parse(
          JSON.stringify(statuses, (key, value: unknown) => (key === 'problems' ? undefined : value)),
        ) as unknown,
        events: events.map(({ listener: _listener, problems: all, ...printed }) => ({
          ...printed,
          problem: all?.find(({ id }) => id !== printed.reason)?.id,
        })),
      },
      options.output ?? 'yaml',
    ),
    problems: [...problems, ...unserved].map(formatProblem),
    exitCode: problems.some(({ severity }) => severity === 'error') ? EXIT.input : EXIT.fine,
  };
}

function print(value: object, output: string): string {
  // Through JSON first: that is where private keys become "redacted".
  const plain: unknown = JSON.parse(
    JSON.stringify(value, (_key, part: unknown) =>
      isFallbackCertificate(part) ? 'generated at start' : part,
    ),
  );
  if (output === 'json') return `${JSON.stringify(plain, undefined, 2)}\n`;
  if (output === 'yaml') return printYaml(plain);
  throw usageError(`output ${output} is not one of yaml, json`);
}
