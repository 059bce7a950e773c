import { stringify } from 'yaml';

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { createLibraries } from '../../app/translation/libraries.js';
import { configuredNames } from '../../options/configured-names.js';
import { translateSnapshot } from '../../app/translation/translate-files.js';
import { withMissingClasses } from '../../control-plane/ingress/migrate/classes-in-files.js';
import { loadOptions } from '../../options/load-options.js';
import type { Options } from '../../options/options.js';
import type { ReadIngresses } from '../../app/environment/read-ingresses.js';
import { ingressSettings } from '../../app/translation/translation-settings.js';
import { formatProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { readFiles } from '../../control-plane/files/read-files.js';
import { migrateIngresses } from '../../control-plane/ingress/migrate/migrate-ingresses.js';
import { type IngressSettings, NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import { loadClientOf } from '../../app/environment/client-library.js';
import type { IngressOptions } from '../../options/sections/ingress.js';
import { OperatorError } from '../../shared/util/errors.js';
import { EXIT } from './exit-codes.js';
import { servingControllers } from './ingress-faults.js';
import {
  convertGateways,
  type GatewayFlags,
  hasConvertibleObjects,
  readClusterGateways,
} from './migrate-gateways-command.js';
import { describeFindings, describeReadiness, summarize } from './migrate-report.js';
import { readinessTable } from './readiness-table.js';

export interface MigrateOptions extends GatewayFlags {
  readonly config?: string;
  readonly kubeconfig?: string;
  /** Convert the Gateways and routes of another implementation instead of Ingresses. */
  readonly gateways?: boolean;
  readonly gatewayClass: string;
  readonly gatewayNamespace: string;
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

/**
 * `trickster-gateway migrate`: Ingresses as objects of the Gateway API, and what has no equivalent. Without a path those
 * of the cluster.
 */
export async function migrateCommand(
  paths: readonly string[],
  options: MigrateOptions,
): Promise<MigrateOutput> {
  const { options: loaded } = loadOptions(options.config);
  const files = paths.length === 0 ? undefined : readFiles(paths, options.standardInput);
  const hasGateways = files !== undefined && hasConvertibleObjects(files);
  if (options.gateways ?? (hasGateways && !isSummary(options) && files.cluster.Ingress.size === 0))
    return fromGateways(files ?? (await readClusterGateways(options.kubeconfig)), loaded, options);
  const { cluster, problems, knowsSecrets, exitCode } = files
    ? fromFiles(files)
    : await fromCluster(options, loaded.kubernetes.ingress);
  const libraries = createLibraries(Date.now);
  const ingress = settingsFor(loaded, cluster, options.class);
  const migration = migrateIngresses(cluster, {
    ingress,
    allowsExternalNames: loaded.kubernetes.allowsExternalNames,
    hasFallbackCertificate: loaded.kubernetes.ingress.hasFallbackCertificate,
    controllerName: loaded.kubernetes.controllerName,
    regexProblem: (pattern) => libraries.regexProblem(pattern),
    geoDatabases: configuredNames(loaded).geoDatabases,
    gatewayClass: options.gatewayClass,
    gatewayNamespace: options.gatewayNamespace,
    knowsSecrets,
  });
  const read = [...problems, ...(hasGateways ? [GATEWAYS_HINT] : [])]
    .map((problem) => `${problem}\n`)
    .join('');
  if (options.report === true) {
    const { events } = translateSnapshot(
      servingControllers(loaded, [...ingress.controllers]),
      withMissingClasses(cluster),
    );
    return { text: readinessTable(migration, events, ingress), report: read, exitCode };
  }
  if (options.check === true) return { text: describeReadiness(migration), report: read, exitCode };
  return {
    text: print(migration.objects, options.output),
    report: `${read}${describeFindings(migration)}${summarize(migration)}`,
    exitCode,
  };
}

function isSummary({ check, report }: MigrateOptions): boolean {
  return check === true || report === true;
}

function fromGateways(state: FilesState, loaded: Options, options: MigrateOptions): MigrateOutput {
  const { objects, report, exitCode } = convertGateways(state, loaded, options);
  return isSummary(options)
    ? { text: report, report: '', exitCode }
    : { text: print(objects, options.output), report, exitCode };
}

async function fromCluster(
  { kubeconfig }: MigrateOptions,
  { nginxConfigMap, tcpServicesConfigMap, udpServicesConfigMap }: IngressOptions,
): Promise<ReadIngresses & { readonly exitCode: number }> {
  const { readIngresses } = await loadClientOf(() => import('../../app/environment/read-ingresses.js'));
  const read = await readIngresses(
    kubeconfig === undefined ? {} : { kubeconfig },
    [nginxConfigMap, tcpServicesConfigMap, udpServicesConfigMap].filter((key) => key !== undefined),
  );
  return { ...read, exitCode: read.problems.length === 0 ? EXIT.fine : EXIT.input };
}

function fromFiles({ cluster, problems }: FilesState): ReadIngresses & { readonly exitCode: number } {
  const errors = problems.filter(({ severity }) => severity === 'error');
  return {
    cluster,
    problems: errors.map(formatProblem),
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
): IngressSettings {
  const settings = ingressSettings(options);
  const { defaultCertificate } = options.tls;
  const controller = className === undefined ? undefined : IngressClass.get(className)?.spec.controller;
  return {
    ...settings,
    controllers: new Set([
      ...settings.controllers,
      NGINX_CONTROLLER,
      ...(controller === undefined ? [] : [controller]),
    ]),
    ...(className !== undefined && { className }),
    ...(defaultCertificate &&
      'secret' in defaultCertificate && { defaultCertificate: defaultCertificate.secret }),
  };
}

function print(objects: readonly object[], output: string): string {
  switch (output) {
    case 'json':
      return `${JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }, undefined, 2)}\n`;
    case 'yaml':
      return objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join('---\n');
    default:
      throw new OperatorError('ERR_USAGE', `output ${output} is not one of yaml, json`);
  }
}
