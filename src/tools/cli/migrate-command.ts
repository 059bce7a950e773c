import { printYamlDocuments } from '../../shared/formats/print-yaml.js';
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { isNamedLikeNginx } from '../../control-plane/apis/ingress/former-controller.js';
import type { Kind } from '../../control-plane/apis/kinds.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { certificateNamesOf } from '../../control-plane/graph/references/certificate-secret.js';
import { createLibraries } from '../../app/translation/libraries.js';
import { configuredNames } from '../../options/configured-names.js';
import { translateSnapshot } from '../../app/translation/translate-files.js';
import type { ReadIngresses } from '../../app/environment/read-ingresses.js';
import { ingressSettings, servingControllers } from '../../app/translation/translation-settings.js';
import { formatProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { omittedObjects } from '../../control-plane/files/omitted-objects.js';
import type { Finding } from '../../control-plane/ingress/migrate/finding.js';
import {
  type Migration,
  type MigrationSettings,
  migrateIngresses,
  type PlainObject,
} from '../../control-plane/ingress/migrate/migrate-ingresses.js';
import { type IngressSettings, NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import { loadClientOf } from '../../app/environment/client-library.js';
import type { Options } from '../../options/schema.js';
import type { IngressOptions } from '../../options/sections/ingress.js';
import { usageError } from '../../shared/util/errors.js';
import { isRecord, recordsOf } from '../../shared/util/is-record.js';
import { describe, type SourceObject } from '../migrate/conversion.js';
import { convertForeignIngresses } from '../migrate/foreign-ingresses.js';
import { sourceOfClass, withForeignClasses } from '../migrate/ingress-annotations.js';
import { findConvertedFaults } from './converted-faults.js';
import { EXIT } from './exit-codes.js';
import { guessedTargets } from './guessed-namespaces.js';
import { describeLostMonitoring, MONITORING_KINDS } from './lost-monitoring.js';
import {
  type ConvertedGateways,
  convertGateways,
  type GatewayFlags,
  conversionSettings,
  describeFinding,
  failure,
  LOSES_POLICY,
  omittedRoutes,
  readClusterGateways,
  sourcesOf,
} from './migrate-gateways-command.js';
import { readMigrationFiles } from './migrate-input.js';
import { describeFindings, describeReadiness, summarize } from './migrate-report.js';
import {
  chooseConfigMap,
  type ConfigMapChoice,
  configMapMismatch,
  gatewayOptions,
  NO_CONFIG_MAP,
  type SettingsFlags,
} from './migrate-settings.js';
import { readTraefik, type TraefikIngresses } from './migrate-traefik-ingresses.js';
import { readinessTable } from './readiness-table.js';

export interface MigrateOptions extends GatewayFlags, SettingsFlags {
  /** Convert the Gateways and routes of another implementation, and Traefik's Ingresses and IngressRoutes. */
  readonly gateways?: boolean;
  readonly gatewayClass: string;
  /** Only say how ready everything is. */
  readonly check?: boolean;
  /** Only print a table of how each Ingress is served as it is. */
  readonly report?: boolean;
  readonly output: string;
  /** What the path `-` stands for. */
  readonly standardInput?: Buffer;
}

export interface MigrateOutput {
  /** For standard output. */
  readonly text: string;
  /** The accompanying human-readable report. */
  readonly report: string;
  readonly exitCode: number;
}

const GATEWAYS_HINT = 'The objects of Envoy Gateway or Traefik are converted with --gateways';
const ROUTES_HINT =
  'The Gateways and routes are left out: those of another implementation are converted with --gateways';
const NOT_READ =
  "NOT READ  the old controller's own configuration and address, its custom resources outside the input files, HTTPRoutes on the same hosts, and Service annotations whose keys suggest no Ingress controller or restriction: check them for access restrictions\n";

/**
 * `trickster-gateway migrate`: Ingresses as objects of the Gateway API, and what has no equivalent. Without a path those
 * of the cluster.
 */
export async function migrateCommand(
  paths: readonly string[],
  options: MigrateOptions,
): Promise<MigrateOutput> {
  const { options: loaded, note } = await gatewayOptions(
    options,
    paths.length === 0 && options.gateways !== true,
  );
  const files = paths.length === 0 ? undefined : readMigrationFiles(paths, options.standardInput);
  const refusal = files && options.report !== true ? refuseGuessedTargets(files) : undefined;
  if (refusal) return printGateways(refusal, options);
  if (options.gateways ?? (files !== undefined && hasOnlyGateways(files) && options.report !== true))
    return printGateways(
      convertGateways(files ?? (await readClusterGateways(options.kubeconfig)), loaded, options),
      options,
    );
  const output = await fromIngresses(files, loaded, options);
  return { ...output, report: note + output.report };
}

function refuseGuessedTargets(files: FilesState): ConvertedGateways | undefined {
  const problems = guessedTargets([files], files.cluster).map((problem) =>
    formatProblem({ ...problem, severity: 'error' }),
  );
  return problems.length === 0 ? undefined : failure(problems, LOSES_POLICY);
}

function hasOnlyGateways(files: FilesState): boolean {
  if (files.cluster.Ingress.size > 0) return false;
  // An invalid or encrypted object is not in the snapshot.
  const omitted = omittedObjects(files).flatMap(({ object }) => object?.kind.split(' ') ?? []);
  const has = (kind: Kind): boolean => files.cluster[kind].size > 0 || omitted.includes(kind);
  const others: readonly Kind[] = ['Gateway', 'ListenerSet', ...ROUTE_KINDS];
  return sourcesOf(files).length > 0 || (!has('Ingress') && others.some(has));
}

async function fromIngresses(
  files: FilesState | undefined,
  given: Options,
  options: MigrateOptions,
): Promise<MigrateOutput> {
  const reading = files ? fromFiles(files) : await fromCluster(options, given.kubernetes.ingress);
  const { cluster: input, problems, knowsSecrets, exitCode } = reading;
  const { options: loaded, note = '', problem } = configMapFor(given, options, input);
  const cluster = withForeignClasses(input);
  const ingress = settingsFor(loaded, cluster, options.class, input);
  const settings = { ...migrationSettings(loaded, options), ingress, knowsSecrets };
  const all = migrateIngresses(cluster, settings);
  const traefik = await readTraefik(all, { cluster: input, files }, loaded, options);
  const { sources, routers } = traefik;
  if (routers && !routers.migration) return printGateways(routers, options);
  const plain = withoutMoved(all, traefik, cluster, settings);
  const converted = convertForeignIngresses(
    plain,
    input,
    sources,
    conversionSettings(loaded, {
      copyClass: options.gatewayClass,
      gatewayNamespace: options.gatewayNamespace,
    }),
  );
  const read = describeInput(problems, traefik, input, files);
  if (options.report === true) {
    const { events } = translateSnapshot(servingControllers(loaded, [...ingress.controllers]), cluster);
    const monitoring = await describeMonitoring(converted, files, loaded, options);
    return {
      text: readinessTable(converted, events, { settings: ingress, monitoring }, cluster),
      report: read,
      exitCode,
    };
  }
  const hasNginx = needsConfigMap(plain, input, loaded);
  const classNames = plain.served.map(({ className }) => className);
  const unread = problem ?? configMapMismatch(classNames, ingress, options, input);
  if (hasNginx && unread !== undefined)
    return printGateways(
      failure([...problems, `NOT READ  ${unread}`], 'that ConfigMap may restrict access'),
      options,
    );
  const refusal = converted.hasTraefik ? traefik.refuseUnread() : undefined;
  if (refusal) return printGateways(refusal, options);
  const migration = { ...converted, ...withFaults(converted, input, loaded) };
  const { text, report } = printIngresses(migration, traefik, options);
  return { text, report: (hasNginx ? note : '') + read + report, exitCode };
}

/** `--report` checks the configuration as it is. */
function configMapFor(given: Options, options: MigrateOptions, cluster: ClusterSnapshot): ConfigMapChoice {
  if (options.report === true && options.config !== undefined) return { options: given };
  return chooseConfigMap(given, options, cluster);
}

/** The migration without the Ingresses that are converted together with Traefik's routers. */
function withoutMoved(
  all: Migration,
  { moved = [] }: TraefikIngresses,
  cluster: ClusterSnapshot,
  settings: MigrationSettings,
): Migration {
  if (moved.length === 0) return all;
  const remaining = new Map(cluster.Ingress);
  for (const one of moved) remaining.delete(keyOf(one.ingress));
  return migrateIngresses({ ...cluster, Ingress: remaining }, settings);
}

/** An Ingress of the gateway's own class gets the ConfigMap only together with the annotations of ingress-nginx. */
function needsConfigMap({ served }: Migration, cluster: ClusterSnapshot, { kubernetes }: Options): boolean {
  return [...Map.groupBy(served, ({ className }) => className)].some(([name, members]) => {
    if (sourceOfClass(members, cluster, kubernetes.controllerName) === 'own')
      return kubernetes.ingress.nginxAnnotations;
    const controller = cluster.IngressClass.get(name)?.spec.controller ?? '';
    return isNamedLikeNginx(controller) || members.some(({ supportsNginx }) => supportsNginx);
  });
}

function migrationSettings(
  loaded: Options,
  options: MigrateOptions,
): Omit<MigrationSettings, 'ingress' | 'knowsSecrets'> {
  const libraries = createLibraries(Date.now);
  return {
    allowsExternalNames: loaded.kubernetes.allowsExternalNames,
    hasFallbackCertificate: loaded.kubernetes.ingress.hasFallbackCertificate,
    controllerName: loaded.kubernetes.controllerName,
    regexProblem: (pattern) => libraries.regexProblem(pattern),
    certificateNames: (key, secret) => certificateNamesOf(key, secret, libraries),
    geoDatabases: configuredNames(loaded).geoDatabases,
    gatewayClass: options.gatewayClass,
    gatewayNamespace: options.gatewayNamespace,
  };
}

function describeInput(
  problems: readonly string[],
  { sources, routers }: TraefikIngresses,
  cluster: ClusterSnapshot,
  files: FilesState | undefined,
): string {
  // The report on Traefik's routers already has the problems of the files.
  if (routers && files) return '';
  return [
    ...[...problems, ...hintsFor(routers ? [] : sources, cluster)].map((problem) => `${problem}\n`),
    ...(files ? omittedRoutes(files) : []).map(describeFinding),
  ].join('');
}

function printIngresses(
  migration: ReturnType<typeof convertForeignIngresses>,
  { routers, moved = [], describeUnapplied }: TraefikIngresses,
  options: MigrateOptions,
): Omit<MigrateOutput, 'exitCode'> {
  const defaults = `${migration.hasTraefik ? describeUnapplied() : ''}${migration.hasOtherController ? NOT_READ : ''}`;
  const { objects = [], report = '' } = routers ?? {};
  if (options.check === true) {
    const served = [...migration.served, ...moved];
    const notes = defaults + report;
    return { text: `${describeReadiness({ ...migration, served })}${notes && `\n${notes}`}`, report: '' };
  }
  const summary = routers && migration.served.length === 0 ? '' : summarize(migration);
  return {
    text: print([...migration.objects, ...objects], options.output),
    report: `${describeFindings(migration)}${defaults}${summary}${report}`,
  };
}

function hintsFor(sources: readonly SourceObject[], cluster: ClusterSnapshot): readonly string[] {
  const hasOwnKinds = sources.some(
    ({ apiVersion, kind }) => !apiVersion.startsWith('traefik.') || kind.startsWith('IngressRoute'),
  );
  if (hasOwnKinds || (sources.length > 0 && cluster.Gateway.size > 0)) return [GATEWAYS_HINT];
  return cluster.Gateway.size > 0 || ROUTE_KINDS.some((kind) => cluster[kind].size > 0) ? [ROUTES_HINT] : [];
}

async function describeMonitoring(
  { served }: Migration,
  files: FilesState | undefined,
  loaded: Options,
  { kubeconfig }: MigrateOptions,
): Promise<readonly string[]> {
  if (!served.some(({ wasServedByNginx }) => wasServedByNginx)) return [];
  if (files) {
    const objects = [...files.files.values()].flatMap(({ foreign }) => foreign.map(({ raw }) => raw));
    return describeLostMonitoring(loaded, { objects, unlisted: [] });
  }
  const { readOptionalKinds } = await loadClientOf(() => import('../../app/environment/read-ingresses.js'));
  const location = kubeconfig === undefined ? {} : { kubeconfig };
  return describeLostMonitoring(loaded, await readOptionalKinds(location, MONITORING_KINDS));
}

/** Adds what the gateway would refuse in the routes and policies of each Ingress that is not known to be closed. */
function withFaults(migration: Migration, cluster: ClusterSnapshot, options: Options): Migration {
  const printed = new Map(migration.objects.map((object) => [describe(object), object]));
  const faults = Map.groupBy(
    findConvertedFaults(migration.objects, cluster, options).flatMap((fault) =>
      [fault.object, ...targetsOf(printed.get(fault.object))].map((route) => ({ ...fault, route })),
    ),
    ({ route }) => route,
  );
  const served = migration.served.map((one) => {
    if (one.findings.some(({ effect }) => effect === 'closed')) return one;
    const findings = one.routes
      .flatMap((route) => faults.get(describe(route)) ?? [])
      .map(({ object, message }): Finding => ({
        what: `${object}:`,
        message,
        effect: 'closed',
        isOfMigration: true,
      }));
    return { ...one, findings: [...one.findings, ...findings] };
  });
  return { ...migration, served };
}

function targetsOf(policy: PlainObject | undefined): readonly string[] {
  const refs: unknown = isRecord(policy?.spec) && policy.spec['targetRefs'];
  return recordsOf(refs).map(
    ({ kind, name }) => `${String(kind)} ${policy?.metadata.namespace ?? ''}/${String(name)}`,
  );
}

function printGateways(
  { objects, report, exitCode }: ConvertedGateways,
  options: MigrateOptions,
): MigrateOutput {
  return options.check === true || options.report === true
    ? { text: report, report: '', exitCode }
    : { text: print(objects, options.output), report, exitCode };
}

async function fromCluster(
  { kubeconfig, nginxConfigmap }: MigrateOptions,
  { nginxConfigMap, tcpServicesConfigMap, udpServicesConfigMap }: IngressOptions,
): Promise<ReadIngresses & { readonly exitCode: number }> {
  const { readIngresses } = await loadClientOf(() => import('../../app/environment/read-ingresses.js'));
  const read = await readIngresses(
    kubeconfig === undefined ? {} : { kubeconfig },
    [nginxConfigmap ?? nginxConfigMap, tcpServicesConfigMap, udpServicesConfigMap]
      .filter((key) => key !== undefined)
      .filter((key) => key !== NO_CONFIG_MAP),
  );
  return { ...read, exitCode: read.problems.length === 0 ? EXIT.fine : EXIT.input };
}

function fromFiles(state: FilesState): ReadIngresses & { readonly exitCode: number } {
  const { cluster, problems } = state;
  const errors = problems.filter(({ severity }) => severity === 'error');
  return {
    cluster,
    problems: omittedObjects(state).map(formatProblem),
    // Many users keep them elsewhere. If the input has none, a missing one is not reported.
    knowsSecrets: cluster.Secret.size > 0,
    exitCode: errors.length === 0 ? EXIT.fine : EXIT.input,
  };
}

/**
 * Selects the Ingresses of ingress-nginx and of this controller, or those of one class regardless of its
 * controller.
 */
function settingsFor(
  options: Options,
  { IngressClass }: ClusterSnapshot,
  className: string | undefined,
  input: ClusterSnapshot,
): IngressSettings {
  const settings = ingressSettings(options);
  const { defaultCertificate } = options.tls;
  const controller = className === undefined ? undefined : IngressClass.get(className)?.spec.controller;
  return {
    ...settings,
    controllers: new Set([
      ...settings.controllers,
      NGINX_CONTROLLER,
      ...[...IngressClass].flatMap(([name, { spec }]) =>
        input.IngressClass.has(name) ? [] : spec.controller,
      ),
      ...(controller === undefined ? [] : [controller]),
    ]),
    ...(className !== undefined && { className }),
    ...(defaultCertificate &&
      'secret' in defaultCertificate && { defaultCertificate: defaultCertificate.secret }),
  };
}

function print(objects: readonly object[], output: string): string {
  if (output === 'json')
    return `${JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }, undefined, 2)}\n`;
  if (output === 'yaml') return printYamlDocuments(objects);
  throw usageError(`output ${output} is not one of yaml, json`);
}
