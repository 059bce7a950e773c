import { type Assumptions, createSnapshotTranslator } from '../../app/translation/translate-files.js';
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { formatProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { NO_OBJECT } from '../../control-plane/files/identify.js';
import { readDocument } from '../../control-plane/files/read-document.js';
import { readFiles, STANDARD_INPUT } from '../../control-plane/files/read-files.js';
import { NEWEST } from '../../control-plane/files/tracked-object.js';
import { isCanary } from '../../control-plane/ingress/canaries.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { loadOptions } from '../../options/parse-options.js';
import type { Options } from '../../options/schema.js';
import { OperatorError, usageError } from '../../shared/util/errors.js';
import { overlay, withAges, withDefaultAge } from '../diff/apply-objects.js';
import { diffTranslations, type Version } from '../diff/diff-translations.js';
import { type Diff, type Finding, FINDING_KINDS, type Inconclusive } from '../diff/finding.js';
import { type DiffFormat, printDiff } from '../diff/print-diff.js';
import { memoized } from '../diff/settings.js';
import { encryptedChanges } from './encrypted-changes.js';
import { EXIT } from './exit-codes.js';
import { guessedTargets } from './guessed-namespaces.js';
import { idleListenerNotes, withSampleRoutes } from './idle-listeners.js';
import { addMissingCertificates, addMissingResources } from './missing-resources.js';
import { reportProgress } from './progress/progress.js';
import type { Translated } from './translate-command.js';
import { namespacesWithUnknownGrants, unknownGrantsText } from './unknown-grants.js';
import { unknownReferences } from './unknown-references.js';
import { unservedChanges } from './unserved-changes.js';
import type { Report } from './validate-command.js';

type Sides = readonly [before: ClusterSnapshot, after: ClusterSnapshot];

export interface DiffOptions {
  readonly output?: DiffFormat;
  /** Kinds of findings, `inconclusive` or `any`. */
  readonly failOn?: readonly string[];
  /** Manifests that belong to both sides. */
  readonly common?: readonly string[];
  readonly addMissingResources?: boolean;
  /** Both sides are directories for `run --source`, where an added object is no younger than the others. */
  readonly standalone?: boolean;
  readonly config?: string;
  /** What the caller knows to be missing from the inputs. */
  readonly notes?: (translations: readonly [Translation, Translation]) => readonly Inconclusive[];
  /** The settings are only the defaults, so another controller's IngressClass may be one that the gateway serves. */
  readonly lacksSettings?: boolean;
  /** For `diff -n`, which has its settings from the gateway instead of a configuration file. */
  readonly assumptions?: Assumptions;
  /** What the path `-` stands for. */
  readonly standardInput?: Buffer;
}

/** `trickster-gateway diff OLD NEW`. */
export function diffCommand(oldPath: string, newPath: string, options: DiffOptions): Translated {
  const { common = [], standardInput } = options;
  if ([oldPath, newPath, ...common].filter((path) => path === STANDARD_INPUT).length > 1) {
    throw usageError('Only one input can be standard input (-)');
  }
  // Most documents are the same on both sides, and parsing is most of the work.
  const read = memoized(readDocument);
  const shared = readValid(common, standardInput, read);
  const old = readValid([oldPath], standardInput, read);
  const changed = readValid([newPath], standardInput, read);
  const before = overlay(shared.cluster, old.cluster);
  const after = overlay(shared.cluster, changed.cluster);
  const settings = loadOptions(options.config).options;
  const problems = skippedDocuments([shared, old, changed]);
  const encrypted = encryptedChanges(old, changed);
  // A directory for `run --source` has all that its gateway knows.
  if (options.standalone === true)
    return { ...diffClusters([before, after], settings, { ...options, notes: () => encrypted }), problems };
  const notes = [
    ...encrypted,
    ...guessedTargetNotes([shared, old], before),
    ...guessedTargetNotes([shared, changed], after),
  ];
  const report = diffClusters(assumingCertificates([before, after], settings, options), settings, {
    ...options,
    lacksSettings: options.config === undefined,
    notes: (translations) => [
      ...notes,
      ...unknownReferences([before, after], translations),
      ...ofIdleListeners(withSampleRoutes([before, after], translations[0]), settings, options),
    ],
  });
  return { ...report, problems };
}

function ofIdleListeners(
  samples: Sides | undefined,
  settings: Options,
  options: DiffOptions,
): readonly Inconclusive[] {
  if (!samples) return [];
  const sides = assumingCertificates(samples, settings, options);
  return idleListenerNotes(compareClusters(sides, settings, { ...options, assumesEndpoints: true }).diff);
}

/** The notes for standard error. */
export function skippedDocuments(inputs: readonly FilesState[]): readonly string[] {
  return inputs.flatMap(({ problems }) =>
    problems.filter(({ severity }) => severity === 'note').map(formatProblem),
  );
}

export function guessedTargetNotes(
  inputs: readonly FilesState[],
  cluster: ClusterSnapshot,
): readonly Inconclusive[] {
  return guessedTargets(inputs, cluster).map(({ object, message }) => ({
    subject: `${object?.kind ?? ''} ${object?.namespace ?? ''}/${object?.name ?? ''}`,
    reason: `it ${message}`,
  }));
}

/**
 * A listener's certificate that neither input has is assumed to be in the cluster. One that the change introduces is
 * assumed only if no request would be lost without it, because its name may be misspelled.
 */
function assumingCertificates([before, after]: Sides, settings: Options, options: DiffOptions): Sides {
  const missingIn = (side: ClusterSnapshot): ClusterSnapshot['Secret'] =>
    new Map(
      [...addMissingCertificates(side).Secret].filter(
        ([key]) => !before.Secret.has(key) && !after.Secret.has(key),
      ),
    );
  const assuming = (secrets: ClusterSnapshot['Secret']): Sides => [
    { ...before, Secret: new Map([...before.Secret, ...secrets]) },
    { ...after, Secret: new Map([...after.Secret, ...secrets]) },
  ];
  const used = missingIn(before);
  const all = new Map([...missingIn(after), ...used]);
  if (all.size === used.size) return assuming(used);
  const { diff } = compareClusters(assuming(used), settings, { ...options, assumesEndpoints: true });
  return assuming(diff.findings.some(({ kind }) => kind === 'unreachable') ? used : all);
}

function compareClusters(
  [before, after]: Sides,
  settings: Options,
  options: DiffOptions & { readonly assumesEndpoints: boolean },
): { readonly old: Version; readonly changed: Version; readonly diff: Diff } {
  // The configuration file may allow filters. Assuming that it does not would hide every change to their rules.
  const isConfigured = [options.config, options.assumptions].some((source) => source !== undefined);
  const classDefaults = { ...settings.classDefaults, ...(!isConfigured && { filters: true }) };
  const translateSnapshot = createSnapshotTranslator({
    ...options.assumptions,
    assumesOwnServices: true,
    assumesEndpoints: options.assumesEndpoints,
  });
  const translate = (cluster: ClusterSnapshot): Version => {
    reportProgress('translating');
    const given = { cluster, options: { ...settings, classDefaults } };
    const input =
      options.addMissingResources === true ? addMissingResources(cluster, given.options, before) : given;
    return { ...translateSnapshot(input.options, input.cluster), cluster: input.cluster };
  };
  const [old, changed] =
    options.standalone === true
      ? [translate(withDefaultAge(before, NEWEST)), translate(withDefaultAge(after, NEWEST))]
      : [translate(before), translate(withAges(after, before, new Date().toISOString()))];
  reportProgress('comparing');
  const diff = diffTranslations({ ...old, cluster: before }, { ...changed, cluster: after });
  return { old, changed, diff };
}

export function diffClusters(sides: Sides, settings: Options, options: DiffOptions): Report {
  const [before, after] = sides;
  const { old, changed, diff } = compareClusters(sides, settings, { ...options, assumesEndpoints: true });
  const findings = [...diff.findings, ...lostWithIdleCanaries(sides, settings, options, diff)].sort(
    (a, b) => FINDING_KINDS.indexOf(a.kind) - FINDING_KINDS.indexOf(b.kind),
  );
  const isNothingServed = old.configuration.listeners.length + changed.configuration.listeners.length === 0;
  const unknown = [
    ...namespacesWithUnknownGrants(old, before),
    ...namespacesWithUnknownGrants(changed, after),
  ];
  // A directory for `run --source` has all that its gateway knows.
  const ofGrants = options.standalone === true ? [] : [...new Set(unknown)].map(unknownGrantsNote);
  const unserved =
    options.standalone === true ? [] : unservedChanges([old, changed], options.lacksSettings !== true);
  const notes = [
    ...(options.notes?.([old, changed]) ?? []),
    ...ofGrants,
    ...(isNothingServed ? [NOTHING_SERVED] : unserved),
  ];
  const distinct = new Map(notes.map((note) => [`${note.subject} ${note.reason}`, note]));
  const reported = { findings, inconclusive: [...distinct.values(), ...diff.inconclusive] };
  return {
    text: printDiff(reported, options.output ?? 'text'),
    exitCode: fails(reported, options.failOn ?? []) ? EXIT.input : EXIT.fine,
  };
}

/** The main backend gets the share of a canary without endpoints, so it must work even behind a weight of 100. */
function lostWithIdleCanaries(
  [before, after]: Sides,
  settings: Options,
  options: DiffOptions,
  withReadyCanaries: Diff,
): readonly Finding[] {
  if (!after.Ingress.values().some(isCanary)) return [];
  const idle = (side: ClusterSnapshot): ClusterSnapshot => ({ ...side, EndpointSlice: new Map() });
  const { diff } = compareClusters([idle(before), idle(after)], settings, {
    ...options,
    assumesEndpoints: false,
  });
  const lostIn = ({ findings }: Diff): readonly Finding[] =>
    findings.filter(({ kind }) => kind === 'unreachable');
  const keyOf = ({ subject, paths }: Finding): string => [subject, ...paths].join(' ');
  const known = new Set(lostIn(withReadyCanaries).map(keyOf));
  return lostIn(diff)
    .filter((finding) => !known.has(keyOf(finding)))
    .map((finding) => ({ ...finding, message: `${finding.message}, while its canary has no endpoints` }));
}

function unknownGrantsNote(namespace: string): Inconclusive {
  const reason = `${unknownGrantsText(namespace)}, and its routes count as not served; add the Namespace to the inputs`;
  return { subject: `namespace ${namespace}`, reason };
}

const NOTHING_SERVED = {
  subject: 'all traffic',
  reason: 'neither input has a listener that is served; add the Gateway and its class to the inputs',
};

export function readObjects(
  paths: readonly string[],
  standardInput: Buffer | undefined,
  read = readDocument,
): ClusterSnapshot {
  return readValid(paths, standardInput, read).cluster;
}

/** The files of a live diff. A failed `kustomize build` prints nothing, which must not pass as no change. */
export function readApplied(
  paths: readonly string[],
  standardInput: Buffer | undefined,
  read = readDocument,
): FilesState {
  const state = readValid(paths, standardInput, read);
  const { files, problems } = state;
  const hasObject = files
    .values()
    .some(({ objects, foreign }) => objects.length > 0 || foreign.some(({ kind }) => isApplied(kind)));
  if (hasObject) return state;
  const lines = [...problems.map(formatProblem), `No Kubernetes object found in ${paths.join(', ')}`];
  throw new OperatorError('ERR_CONFIG_INVALID', lines.join('\n'));
}

/** A Kustomization only names objects. */
function isApplied(foreignKind: string): boolean {
  return foreignKind !== NO_OBJECT && !foreignKind.startsWith('Kustomization');
}

/** A manifest that cannot be read would show as lost traffic, or hide a change. So it ends the comparison. */
function readValid(...input: Parameters<typeof readFiles>): FilesState {
  const state = readFiles(...input);
  const errors = state.problems.filter(({ severity }) => severity === 'error');
  if (errors.length > 0) throw new OperatorError('ERR_CONFIG_INVALID', errors.map(formatProblem).join('\n'));
  return state;
}

/** An inconclusive comparison counts as every kind of finding that it may hide. */
function fails({ findings, inconclusive }: Diff, failOn: readonly string[]): boolean {
  const found = [
    ...findings.map(({ kind }) => kind),
    ...inconclusive.flatMap(({ concerns = FINDING_KINDS }) => ['inconclusive', ...concerns]),
  ];
  return found.some((kind) => failOn.includes(kind) || failOn.includes('any'));
}
