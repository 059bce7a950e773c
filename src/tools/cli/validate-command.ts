import { loadOptions } from '../../options/parse-options.js';
import type { Options } from '../../options/schema.js';
import { describeObjectKey } from '../../shared/formats/object-keys.js';
import { createSnapshotTranslator } from '../../app/translation/translate-files.js';
import { ingressSettings, servingControllers } from '../../app/translation/translation-settings.js';
import { describeAnnotation, describeForeignPolicy } from '../../control-plane/apis/foreign-policy.js';
import { GATEWAY_GROUP } from '../../control-plane/apis/groups.js';
import { externalAuthWarnings } from '../../control-plane/files/external-auth-warnings.js';
import { type FileProblem, formatProblem, sortProblems } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { missingParents } from '../../control-plane/files/missing-parents.js';
import { readFiles } from '../../control-plane/files/read-files.js';
import { locate, NEWEST } from '../../control-plane/files/tracked-object.js';
import {
  foreignAttachments,
  ignoresPolicy,
} from '../../control-plane/graph/policies/foreign/foreign-targets.js';
import { NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import { controlWarnings } from '../../options/access-controls/configured-controls.js';
import { namesApplication, toRequirements } from '../../shared/formats/credentials/claim-checks.js';
import { appendTo } from '../../shared/util/collections/collections.js';
import { count } from '../../shared/util/text/format-text.js';
import { withDefaultAge } from '../diff/apply-objects.js';
import { acmeHints } from './acme-hints.js';
import { EXIT } from './exit-codes.js';
import { firewallProblems } from '../../app/translation/firewall-rules.js';
import { gatewayClassProblems, ingressClassProblems } from '../../app/translation/class-problems.js';
import { likelyMistakes } from './likely-mistakes.js';
import { assumeServed } from './missing-resources.js';
import { reportProgress } from './progress/progress.js';
import { coveredGuards } from './covered-guards.js';
import { statusProblems } from './status-problems.js';
import { stepOrderWarnings } from './step-order-warnings.js';
import { unsafeCaching } from './unsafe-caching.js';
import { withIgnoredAccessAnnotations } from '../../control-plane/planning/ignored-access-annotations.js';
import { absentTargets, plannedProblems } from '../../control-plane/planning/planned-problems.js';
import type { StatusPlan } from '../../control-plane/planning/status-plan.js';
import { remedyText } from '../../shared/causes/object-problems.js';
import { RouteGuards } from '../../control-plane/graph/policies/foreign/route-guards.js';
import { guessedTargets } from './guessed-namespaces.js';
import { http3QueueWarnings } from './http3-queues.js';
import { leftAlone } from './left-alone.js';

export interface ValidateOptions {
  readonly config?: string;
  /** Warnings count as well. */
  readonly strict?: boolean;
  /** What the path `-` stands for. */
  readonly standardInput?: Buffer;
}

export interface Report {
  readonly text: string;
  readonly exitCode: number;
}

/**
 * `trickster-gateway validate`: reports every problem in some files, both what an API server would reject and
 * what the status of an object would report. References to objects that a cluster may have, such as Secrets,
 * are listed separately.
 */
export function validateCommand(paths: readonly string[], options: ValidateOptions = {}): Report {
  const state = readFiles(paths, options.standardInput);
  const problems = findProblems(state, loadOptions(options.config).options, options.config);
  const numberOf = (wanted: string): number => problems.filter(({ severity }) => severity === wanted).length;
  const errors = numberOf('error');
  const warnings = numberOf('warning');
  const lines = problems.map(print).join('');
  const isFine = errors === 0 && (options.strict !== true || warnings === 0);
  return {
    text: `${lines}${leftAlone(state)}${verdict(state, errors, warnings)}\n`,
    exitCode: isFine ? EXIT.fine : EXIT.input,
  };
}

/** Only a class or the configuration file tells whether filters are allowed. Without both, they are assumed to be. */
export function assumingFilters(
  options: Options,
  { cluster }: FilesState,
  config: string | undefined,
): Options {
  if (config !== undefined || cluster.GatewayClass.size > 0) return options;
  return { ...options, classDefaults: { ...options.classDefaults, filters: true } };
}

/** @param config the file that `loaded` comes from. */
export function findProblems(
  state: FilesState,
  loaded: Options,
  config: string | undefined,
  translate = createSnapshotTranslator(),
): readonly FileProblem[] {
  // Routes and Ingresses are checked as far as that goes without their Gateway or class.
  const { cluster } = assumeServed(state.cluster, loaded);
  const { controllerName } = loaded.kubernetes;
  const hasNginxClass = [...cluster.IngressClass.values()].some(
    ({ spec }) => spec.controller === NGINX_CONTROLLER,
  );
  reportProgress('translating');
  const { statuses, events, configuration } = translate(
    servingControllers(assumingFilters(loaded, state, config), hasNginxClass ? [NGINX_CONTROLLER] : []),
    withDefaultAge(cluster, NEWEST),
  );
  reportProgress('checking');
  return sortProblems([
    ...state.problems,
    ...authenticatorWarnings(loaded, config),
    ...externalAuthWarnings(state),
    ...inertPolicies(state),
    ...inertAnnotations(state),
    ...guardsOfOtherClasses(state, statuses),
    ...optionWarnings(loaded, config),
    ...firewallProblems(state, configuration, loaded.engine.waf, config),
    ...likelyMistakes(state),
    ...guessedTargets([state], state.cluster),
    ...acmeHints(state),
    ...unsafeCaching(state, configuration),
    ...stepOrderWarnings(state, configuration),
    ...coveredGuards(state, configuration),
    ...http3QueueWarnings(state, configuration),
    ...missingParents(state),
    ...gatewayClassProblems(state, controllerName),
    ...ingressClassProblems(state, ingressSettings(loaded)),
    ...statusProblems(
      withIgnoredAccessAnnotations(
        plannedProblems(statuses, [...events, ...absentTargets(cluster)]),
        statuses,
        cluster,
      ),
      state,
    ),
  ]);
}

function print(problem: FileProblem): string {
  const { fix, effect } = problem;
  return `${formatProblem(problem)}\n${fix === undefined ? '' : `  Fix: ${remedyText({ fix, effect })}\n`}`;
}

function verdict({ objects, problems }: FilesState, errors: number, warnings: number): string {
  const withPlaceholders = problems.filter(({ template }) => template === 'value');
  const unchecked = new Set(withPlaceholders.map(({ object }) => JSON.stringify(object))).size;
  const found = [
    ...(objects.size > 0 ? [count(objects.size, 'object')] : []),
    ...(unchecked > 0 ? [`${count(unchecked, 'object')} not checked because of placeholders`] : []),
  ];
  const parts = [
    found.join(', ') || 'no objects that trickster-gateway supports',
    errors === 0 ? 'no problem' : count(errors, 'problem'),
  ];
  return [...parts, ...(warnings === 0 ? [] : [count(warnings, 'warning')])].join(', ');
}

/** Policies of other implementations that are not enforced. Those that restrict access show in the statuses of routes. */
function inertPolicies({ files, objects, cluster }: FilesState): readonly FileProblem[] {
  const targets = new Map<string, string[]>();
  for (const [key, attachments] of foreignAttachments(cluster))
    for (const { policy } of attachments)
      if (
        objects.has(key) &&
        policy.restriction === undefined &&
        !ignoresPolicy(objects.get(key)?.object, policy)
      )
        appendTo(targets, describeForeignPolicy(policy), key);
  return [...files].flatMap(([file, { foreign }]) =>
    foreign.flatMap(({ line, policy, ...object }) => {
      const keys = (policy && targets.get(describeForeignPolicy(policy))) ?? [];
      return [...new Set(keys)].sort().map((target) => {
        const message = `is not supported by trickster-gateway: ${describeObjectKey(target)} is served without it`;
        return { severity: 'warning' as const, file, line, object, path: '', message };
      });
    }),
  );
}

function inertAnnotations({ objects, cluster }: FilesState): readonly FileProblem[] {
  return new RouteGuards(cluster).all().flatMap(([route, policy]) => {
    const tracked = objects.get(route);
    if (!tracked || policy.restriction) return [];
    const message = `the ${describeAnnotation(policy)} is not supported by trickster-gateway: the route is served without it`;
    return [{ ...locate(tracked, 'metadata'), severity: 'warning' as const, message }];
  });
}

/**
 * Access policies of other implementations on the objects of another controller's class, which get no status that
 * would report them. That controller enforces them, so they are only notes.
 */
function guardsOfOtherClasses(
  { objects, cluster }: FilesState,
  statuses: StatusPlan,
): readonly FileProblem[] {
  const served = new Set(statuses.map(({ object }) => `${object.kind}/${object.namespace}/${object.name}`));
  const attached = [...foreignAttachments(cluster)].flatMap(([key, attachments]) =>
    attachments.map(({ policy }) => [key, policy] as const),
  );
  const notes = [...attached, ...new RouteGuards(cluster).all()].flatMap(([key, policy]) => {
    const tracked = objects.get(key);
    if (!tracked?.object.apiVersion.startsWith(GATEWAY_GROUP) || served.has(key)) return [];
    if (!policy.restriction || ignoresPolicy(tracked.object, policy)) return [];
    const guard =
      policy.annotation === undefined ? describeForeignPolicy(policy) : `the ${describeAnnotation(policy)}`;
    const message = `${guard} restricts access, and is not supported by trickster-gateway: replace it before you change the class, or requests get 500`;
    return [[`${key} ${guard}`, { ...locate(tracked, 'metadata'), severity: 'note', message }] as const];
  });
  return [...new Map(notes).values()];
}

function optionWarnings(options: Options, file = ''): readonly FileProblem[] {
  return controlWarnings(options).map((message) => ({
    severity: 'warning',
    file,
    path: '',
    message,
  }));
}

/** Authenticators of the configuration file that refuse tokens with an audience, as most have. */
function authenticatorWarnings({ authenticators }: Options, file = ''): readonly FileProblem[] {
  return Object.entries(authenticators).flatMap(([name, { provider, jwt }]) => {
    if (provider !== 'jwt' || !jwt) return [];
    if (namesApplication(toRequirements(jwt.required_claims)) || (jwt.audiences ?? []).length > 0) return [];
    const message =
      'checks neither audiences nor a value of aud, azp or client_id in required_claims, so it refuses every token that has an aud claim';
    return [{ severity: 'warning', file, path: `authenticators.${name}.jwt`, message } as const];
  });
}
