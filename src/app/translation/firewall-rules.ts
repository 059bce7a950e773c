/** The parts of `validate` and `version` that need ModSecurity. */
import { loadOptions } from '../../options/parse-options.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import { ingressOfRoute } from '../../control-plane/apis/ingress/implied-names.js';
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { lineOf } from '../../control-plane/files/tracked-object.js';
import { firewallsOf, type Waf } from '../../controls/waf/config.js';
import { tryLoading } from '../../controls/waf/inspector/inspector-process.js';
import { type InspectorFiles, withoutPolicy } from '../../controls/waf/inspector/protocol.js';
import { hasOwnRuleSet, sourceToCheck } from '../../controls/waf/rule-check.js';
import { DEFAULT_INSPECTOR_OPTIONS } from '../../controls/waf/inspector/inspectors.js';
import { messageOf } from '../../shared/util/errors.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';

/** Loads the rules as the gateway would. If this machine lacks the library or the rule set, a note says so. */
export function firewallProblems(
  state: Pick<FilesState, 'objects'>,
  { accessControls }: ProxyConfiguration,
  files: InspectorFiles,
  configFile = 'configuration',
): readonly FileProblem[] {
  const firewalls = firewallsOf(accessControls).filter(({ rules }) => rules);
  if (firewalls.length === 0 && files.ruleSet === undefined) return [];
  const needsRuleSet = files.ruleSet !== undefined || firewalls.some(({ coreRuleSet }) => coreRuleSet);
  const [base, ...results] = tryLoading(files, [
    withoutPolicy(needsRuleSet),
    ...firewalls.map(sourceToCheck),
  ]);
  // A directory that exists only in the pod is no mistake.
  const isRuleSetBad = hasOwnRuleSet(files) && base?.problem !== undefined && base.rejection !== undefined;
  const ofRuleSet: FileProblem[] = isRuleSetBad
    ? [{ severity: 'error', file: configFile, path: '', message: `engine.waf.rule_set: ${base.problem}` }]
    : [];
  return ofRuleSet.concat(
    firewalls.flatMap((firewall, index): FileProblem[] => {
      const problem = results[index]?.problem;
      if (problem === undefined) return [];
      const location = locate(firewall, state, configFile);
      return problem === base?.problem
        ? [{ severity: 'note', ...location, message: `has rules that were not checked: ${problem}` }]
        : [{ severity: 'error', ...location, message: `cannot be applied: ${problem}` }];
    }),
  );
}

function locate(
  { key }: Waf,
  { objects }: Pick<FilesState, 'objects'>,
  file: string,
): Omit<FileProblem, 'severity' | 'message'> {
  const { namespace, name } = parseObjectKey(key);
  const ingress = ingressOfRoute(name)?.name;
  const [id, path] =
    ingress === undefined
      ? [`TricksterTrafficPolicy/${namespace}/${name}`, 'spec.waf']
      : [`Ingress/${namespace}/${ingress}`, 'metadata.annotations'];
  const tracked = objects.get(id);
  if (!tracked) return { file, path: key.replace('/', '.') };
  const { found, object } = tracked;
  return { file: found.file, line: lineOf(found, path), object: problemNameOf(object), path };
}

/** An invalid configuration file must not make `version` fail. */
export function firewallFilesOf(configFile: string | undefined): InspectorFiles {
  try {
    return loadOptions(configFile).options.engine.waf;
  } catch (error) {
    process.stderr.write(`The configuration file is ignored: ${messageOf(error)}\n`);
    return DEFAULT_INSPECTOR_OPTIONS;
  }
}

export function firewallVersions(files: InspectorFiles): string {
  const [{ versions, problem } = {}] = tryLoading(files, [withoutPolicy(true)]);
  if (!versions) return 'ModSecurity is not installed';
  return `ModSecurity ${versions.library}, OWASP Core Rule Set ${versions.ruleSet ?? `not loaded: ${problem ?? ''}`}`;
}
