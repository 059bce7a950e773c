import { existsSync } from 'node:fs';

import { diagnosticsOfFiles } from '../../app/translation/diagnostics-of-files.js';
import { useGeoFiles } from '../../app/geo-databases.js';
import { createSnapshotTranslator } from '../../app/translation/translate-files.js';
import { formatProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { readFiles } from '../../control-plane/files/read-files.js';
import { NEWEST } from '../../control-plane/files/tracked-object.js';
import type { Problem } from '../../operations/management/api/overview.js';
import type { Explanation } from '../../operations/management/api/routes.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import { loadOptions } from '../../options/parse-options.js';
import { usageError } from '../../shared/util/errors.js';
import { withDefaultAge } from '../diff/apply-objects.js';
import { EXIT } from './exit-codes.js';
import { type ExplainOptions, parseRequest, printExplanation } from './explain-command.js';
import { guessedTargets } from './guessed-namespaces.js';
import { addMissingCertificates, addMissingResources } from './missing-resources.js';
import { reportProgress } from './progress/progress.js';
import type { Translated, TranslateOptions } from './translate-command.js';
import { namespacesWithUnknownGrants, unknownGrantsText } from './unknown-grants.js';
import { namespacesWithUnknownLabels, unknownLabelsText } from './unknown-labels.js';
import { assumingFilters, findProblems } from './validate-command.js';

export type ExplainFilesOptions = Omit<TranslateOptions, 'output'> &
  Pick<ExplainOptions, 'header' | 'client' | 'output'>;

const LIMITS =
  'note: only a running gateway knows addresses, endpoints and their health, what is cached, and objects outside these files';
const GUESSED_TARGET = 'A policy or its target has no namespace in these files';
const NOTHING_SERVED =
  'note: these files serve no listener; add the Gateway or the class with another --source, or use --add-missing-resources';

/** What the result depends on, although the files do not say. */
function doubtsOf(state: FilesState, withoutGrants: readonly string[]): readonly string[] {
  return [
    ...withoutGrants.map(unknownGrantsText),
    ...namespacesWithUnknownLabels(state.cluster).map(unknownLabelsText),
    ...(guessedTargets([state], state.cluster).length > 0 ? [GUESSED_TARGET] : []),
  ];
}

function withDoubts(
  explanation: Explanation,
  doubts: readonly string[],
  isKnown: (problem: Problem) => boolean,
): Explanation {
  const sentences = doubts.map((doubt) => ` ${doubt}, and the result may differ.`).join('');
  const { problem, problems, answers } = explanation;
  return {
    ...explanation,
    ...(problem !== undefined && { problem: problem + sentences }),
    ...(problems && { problems: problems.filter(isKnown) }),
    ...(answers && {
      answers: answers.map((answer) => ({
        ...answer,
        summary: answer.summary + sentences,
        ...(answer.problems && { problems: answer.problems.filter(isKnown) }),
      })),
    }),
  };
}

/** `trickster-gateway explain --source`: what a gateway that serves some files would do with a request. */
export async function explainFiles(
  words: readonly string[],
  paths: readonly string[],
  options: ExplainFilesOptions,
): Promise<Translated> {
  // A shell pattern after --source would otherwise turn its second file into the method.
  const stray = words.slice(0, -1).find((word) => existsSync(word));
  if (stray !== undefined) throw usageError(`${stray} needs a --source of its own`);
  const request = parseRequest(words, options);
  const state = readFiles(paths, options.standardInput);
  const { options: loaded } = loadOptions(options.config);
  if (request.client !== undefined) await useGeoFiles(loaded.geoip);
  const input = options.addMissingResources === true ? addMissingResources(state.cluster, loaded) : undefined;
  const cluster = withDefaultAge(addMissingCertificates(input?.cluster ?? state.cluster), NEWEST);
  const settings = assumingFilters(input?.options ?? loaded, state, options.config);
  const translate = createSnapshotTranslator({ assumesOwnServices: true });
  reportProgress('translating');
  const translation = translate(settings, cluster);
  const unknown = namespacesWithUnknownGrants(translation, cluster);
  const served = { ...translation, cluster, ...(unknown.length > 0 && { grantsAt: undefined }) };
  const problems = findProblems(state, loaded, options.config, translate).filter(
    ({ severity }) => severity !== 'note',
  );
  // A cluster may have the missing grants, and an assumed certificate has no real hostnames.
  const assumesCertificates = cluster.Secret.size > state.cluster.Secret.size;
  const isKnown = ({ id, subject }: Problem): boolean =>
    id === 'NotGranted'
      ? !unknown.includes(parseObjectKey(subject).namespace)
      : id !== 'TLSSecret' || !assumesCertificates;
  return {
    text: printExplanation(
      withDoubts(diagnosticsOfFiles(served).explain(request) ?? {}, doubtsOf(state, unknown), isKnown),
      options.output,
      'not in these files',
    ),
    problems: [
      ...problems.map(formatProblem),
      served.configuration.listeners.length > 0 ? LIMITS : NOTHING_SERVED,
    ],
    exitCode: state.problems.some(({ severity }) => severity === 'error') ? EXIT.input : EXIT.fine,
  };
}
