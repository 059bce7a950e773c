/** `migrate --gateways`: reads the objects of another Gateway API implementation, and reports their conversion. */

import { isDeepStrictEqual } from 'node:util';

import { loadClientOf } from '../../app/environment/client-library.js';
import { translationSettings } from '../../app/translation/translation-settings.js';
import { LEGACY_CLASS_ANNOTATION } from '../../control-plane/apis/ingress/ingress.js';
import { type FileProblem, formatProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { omittedObjects } from '../../control-plane/files/omitted-objects.js';
import { STANDARD_INPUT } from '../../control-plane/files/read-files.js';
import type { Options } from '../../options/schema.js';
import { isRecord, recordOf } from '../../shared/util/is-record.js';
import { count } from '../../shared/util/text/format-text.js';
import {
  type ConversionFinding,
  type ConversionSettings,
  describe,
  type Fields,
  type SourceObject,
} from '../migrate/conversion.js';
import { findBesideIngresses, type GatewayMigration, migrateGateways } from '../migrate/migrate-gateways.js';
import {
  ASSUMED_OF_ENTRY_POINTS,
  ASSUMED_OF_INGRESS_ROUTES,
  type Implementation,
  LOST_BY_GATEWAYS,
  LOST_DEFAULTS,
  LOST_DEFAULTS_OF_INGRESS_ROUTES,
  LOST_WITHOUT_ROUTERS,
} from '../migrate/source-gateway.js';
import { mayChangeTraefik } from '../migrate/traefik/installation/overlays.js';
import { findConvertedFaults } from './converted-faults.js';
import { EXIT } from './exit-codes.js';
import { isOfSkipped, readMigrationFiles } from './migrate-input.js';
import { countKinds } from './migrate-report.js';
import { DEDICATED_SUFFIX } from './missing-resources.js';
import { isConvertedGroup, WITHOUT_KONG } from '../../control-plane/apis/foreign-policy.js';

export interface GatewayFlags {
  readonly class?: string;
  /** The class of the copied Gateways, if the user has chosen one. */
  readonly copyClass?: string;
  readonly gatewayNamespace: string;
  /** False if the user states that Traefik has no settings beyond the input. */
  readonly traefikSettings?: boolean;
  /** The ports of Traefik's entry points. */
  readonly entryPoint?: ReadonlyMap<string, number>;
}

export interface GatewayInput extends FilesState {
  /** The kinds of the cluster that may not be listed. */
  readonly forbidden?: readonly string[];
}

export interface ConvertedGateways {
  readonly objects: readonly Fields[];
  readonly report: string;
  readonly exitCode: number;
  /** Undefined if the input prevents the conversion. */
  readonly migration?: GatewayMigration;
}

const DEDICATED_CLASS = 'trickster-dedicated';
const OTHER_ROUTE =
  /^(?:\w*Route|Gateway|HTTPProxy|Mapping|TCPIngress|UDPIngress|TransportServer|VirtualServer|VirtualService)(?: of |$)/;
export const LOSES_POLICY = 'a route could lose an access policy';

export async function readClusterGateways(
  kubeconfig: string | undefined,
  scope?: 'traefik',
): Promise<GatewayInput> {
  const { listGatewayObjects } = await loadClientOf(
    () => import('../../app/environment/list-gateway-objects.js'),
  );
  const { items, lacksKong, forbidden } = await listGatewayObjects(
    kubeconfig === undefined ? {} : { kubeconfig },
    scope,
  );
  const state = readMigrationFiles(
    [STANDARD_INPUT],
    Buffer.from(items.map((item) => JSON.stringify(item)).join('\n---\n')),
  );
  if (!lacksKong) return { ...state, forbidden };
  const foreignPolicies = [...(state.cluster.foreignPolicies ?? []), WITHOUT_KONG];
  return { ...state, forbidden, cluster: { ...state.cluster, foreignPolicies } };
}

export function conversionSettings(
  options: Options,
  flags: GatewayFlags,
  input?: GatewayInput,
): ConversionSettings {
  const gatewayClass = flags.copyClass ?? DEDICATED_CLASS;
  const hasOwnAddress = gatewayClass.endsWith(DEDICATED_SUFFIX);
  return {
    controllerName: options.kubernetes.controllerName,
    gatewayClass,
    fromClass: flags.class,
    gatewayNamespace: flags.gatewayNamespace,
    ...permissionsOf(input?.forbidden),
    related: input ? keptObjectsOf(input).filter(({ apiVersion }) => !isConvertedGroup(apiVersion)) : [],
    overlays: [...(input?.files ?? [])].flatMap(([file, { foreign }]) =>
      foreign.some(({ raw }) => raw && mayChangeTraefik(raw)) ? file : [],
    ),
    undated: new Set(
      [...(input?.objects ?? [])].flatMap(([key, { read }]) =>
        'creationTimestamp' in read.metadata ? [] : key,
      ),
    ),
    skipped: input ? notesOf(input).flatMap(({ object }) => object ?? []) : [],
    hasOwnAddress,
    entryPoints: flags.entryPoint ?? new Map(),
    listenerSettings: translationSettings(options).listenerSettings,
    // Namespaces own hostnames only on the shared address.
    sharesHosts: hasOwnAddress || options.classDefaults.crossNamespacePaths,
  };
}

/** `forbidden` is undefined for files. */
function permissionsOf(
  forbidden?: readonly string[],
): Pick<ConversionSettings, 'forbidden' | 'hasAllWorkloads'> {
  return {
    forbidden: forbidden ?? [],
    hasAllWorkloads: forbidden?.every((kind) => !kind.endsWith('.apps')) ?? false,
  };
}

export function describeLostDefaults(
  implementation: Implementation,
  messages = [
    ...(implementation === 'Traefik' ? [...ASSUMED_OF_ENTRY_POINTS, LOST_WITHOUT_ROUTERS] : []),
    ...LOST_DEFAULTS[implementation],
  ],
): string {
  return messages.map((message) => `DEFAULT  ${implementation}: ${message}\n`).join('');
}

export function unreadBesideIngresses(
  input: GatewayInput,
  options: Options,
  flags: GatewayFlags,
): readonly string[] {
  return findBesideIngresses(input.cluster, conversionSettings(options, flags, input)).unread;
}

export function describeBesideIngresses(input: GatewayInput, options: Options, flags: GatewayFlags): string {
  const { findings, unread } = findBesideIngresses(input.cluster, conversionSettings(options, flags, input));
  const forbidden = (input.forbidden ?? []).map((kind) => `${kind}: get the permission to list them`);
  return [
    ...[...unread, ...forbidden].map((line) => `NOT READ  ${line}\n`),
    ...findings.map(describeFinding),
  ].join('');
}

/** The routes and gateways of other APIs, which no mode of `migrate` converts. */
export function omittedRoutes({ files }: FilesState): readonly ConversionFinding[] {
  return [...files.values()]
    .flatMap(({ foreign }) => foreign)
    .filter(({ kind, raw }) => !raw && OTHER_ROUTE.test(kind))
    .map(({ kind, namespace = 'default', name = '' }) => ({
      object: `${kind} ${namespace}/${name}`,
      message: 'is left out, because its kind has no converter: replace it yourself',
      isClosed: true,
    }));
}

/** `ingressKeys` restricts the conversion as in `migrateGateways`. */
export function convertGateways(
  state: GatewayInput,
  options: Options,
  flags: GatewayFlags,
  ingressKeys?: ReadonlySet<string>,
): ConvertedGateways {
  const sources = sourcesOf(state);
  const isUnclear = [...state.files.values()].some(({ unclear }) => unclear);
  const omitted = omittedObjects(state).filter((problem) => !isOfSkipped(problem));
  const blocking = isUnclear
    ? state.problems.filter((problem) => problem.severity !== 'note' && !isOfSkipped(problem))
    : omitted.filter(preventsConversion);
  const problems = [
    ...blocking.map(formatProblem),
    ...[...Map.groupBy(sources, (source) => `${describe(source)} of ${source.apiVersion}`)]
      .filter(([, [first, ...others]]) => others.some(({ spec }) => !isDeepStrictEqual(spec, first?.spec)))
      .map(([name]) => `${name} is defined twice: pass the files of one cluster`),
  ];
  const convert = (): GatewayMigration =>
    migrateGateways(state.cluster, sources, conversionSettings(options, flags, state), ingressKeys);
  // The problems of the input do not stop a conversion of Ingresses that needs none of Traefik's settings.
  const ofIngresses = ingressKeys && convert();
  if (ofIngresses?.routerSources.size === 0)
    return { objects: [], report: '', exitCode: EXIT.fine, migration: ofIngresses };
  if (problems.length > 0) return failure(problems, isUnclear ? LOSES_POLICY : causeOf(blocking));
  const migration = ofIngresses ?? convert();
  if (migration.problems.length > 0) return failure(migration.problems, 'the result would be invalid');
  const refusal = refuseUnread(migration.unread, state, flags);
  if (refusal) return refusal;
  const faults = findConvertedFaults(migration.objects, state.cluster, options).map(
    ({ object, message }) => ({
      object: migration.originals.get(object) ?? object,
      message: `${migration.originals.has(object) ? 'in its copy, ' : ''}${message}`,
      isClosed: true,
    }),
  );
  const findings = [...faults, ...omittedRoutes(state), ...migration.findings];
  const report = [
    // What restricts all routes of an entry point is the most likely to be overlooked, so it comes first.
    ...migration.unread.map((line) => `NOT READ  ${line}\n`),
    describeDefaultsOfTraefik(migration),
    ...[...omitted, ...notesOf(state)].map((problem) => `${formatProblem(problem)}\n`),
    ...describeUnread(state),
    ingressKeys ? '' : describeOtherIngresses(state, migration),
    ...findings.map(describeFinding),
    ...migration.implementations.map((one) =>
      one === 'Traefik' || ingressKeys ? '' : describeLostDefaults(one),
    ),
    summarize({ ...migration, findings }),
  ].join('');
  return { objects: migration.objects, report, exitCode: EXIT.fine, migration: { ...migration, findings } };
}

/** Traefik's entry points and Services can restrict all of its routes, so nothing is converted while they are unknown. */
export function refuseUnread(
  unread: readonly string[],
  { forbidden = [] }: GatewayInput,
  { traefikSettings = true }: GatewayFlags,
): ConvertedGateways | undefined {
  const kinds = forbidden.filter((kind) => kind.includes('traefik'));
  const lines = [...unread, ...kinds.map((kind) => `${kind}: get the permission to list them`)];
  if (lines.length === 0 || !traefikSettings) return undefined;
  return failure(
    lines.map((line) => `NOT READ  ${line}`),
    "Traefik's settings may restrict access. Add them, or omit the files to read the cluster. If they restrict nothing, pass --no-traefik-settings",
  );
}

function describeDefaultsOfTraefik(migration: GatewayMigration): string {
  const { assumesEntryPoints, routerSources, implementations } = migration;
  const hasRouters = routerSources.size > 0;
  if (!hasRouters && !implementations.includes('Traefik')) return '';
  const assumed = [...ASSUMED_OF_ENTRY_POINTS, ...(hasRouters ? ASSUMED_OF_INGRESS_ROUTES : [])];
  return describeLostDefaults('Traefik', [
    ...(assumesEntryPoints ? assumed : []),
    ...(implementations.includes('Traefik') ? [LOST_BY_GATEWAYS] : []),
    ...LOST_DEFAULTS.Traefik,
    ...(hasRouters ? LOST_DEFAULTS_OF_INGRESS_ROUTES : []),
  ]);
}

/** One for each skipped object. */
function notesOf({ problems }: FilesState): readonly FileProblem[] {
  return problems.filter(({ severity }) => severity === 'note');
}

function describeUnread({ forbidden = [] }: GatewayInput): readonly string[] {
  // The first line of the report names the workloads.
  return forbidden
    .filter((kind) => !kind.endsWith('.apps'))
    .map(
      (kind) =>
        `NOT READ  ${kind}: get the permission to list them, as they may ${kind.endsWith('.cert-manager.io') ? 'depend on Traefik' : 'restrict access'}\n`,
    );
}

function describeOtherIngresses({ cluster }: GatewayInput, { routerSources }: GatewayMigration): string {
  return [...cluster.Ingress.values()].some((one) => !routerSources.has(describe(one)))
    ? 'The Ingresses of other controllers or classes are left out: they are converted without --gateways\n'
    : '';
}

/** A broader route or listener would take the requests of one that is left out, without its access policies. */
function preventsConversion({ severity, isDuplicate, object }: FileProblem): boolean {
  if (severity === 'error') return true;
  return !isDuplicate && /(?:Gateway|ListenerSet|Route|Policy)$/.test(object?.kind ?? '');
}

function causeOf(problems: readonly FileProblem[]): string {
  const isOfFields = problems.every(
    ({ object, path }) => path !== '' && object?.kind.endsWith('Policy') === false,
  );
  return problems.length > 0 && isOfFields
    ? 'the fields above are unknown or invalid, and their objects would be missing: correct or remove them'
    : LOSES_POLICY;
}

/** An object that cannot be read or written may restrict access, so no route is printed without it. */
export function failure(problems: readonly string[], cause: string): ConvertedGateways {
  const lines = [...problems, `Nothing was converted, because ${cause}.`];
  return { objects: [], report: `${lines.join('\n')}\n`, exitCode: EXIT.input };
}

export function sourcesOf(state: FilesState): readonly SourceObject[] {
  return keptObjectsOf(state).filter(({ apiVersion }) => isConvertedGroup(apiVersion));
}

function keptObjectsOf({ files }: FilesState): readonly SourceObject[] {
  return [...files.values()]
    .flatMap(({ foreign }) => foreign)
    .flatMap(({ raw, name, namespace }) => {
      const { apiVersion, kind, metadata, spec } = raw ?? {};
      if (typeof apiVersion !== 'string' || typeof kind !== 'string' || name === undefined) return [];
      const { creationTimestamp: created, annotations, labels } = recordOf(metadata);
      const className = isRecord(annotations) ? annotations[LEGACY_CLASS_ANNOTATION] : undefined;
      return {
        apiVersion,
        kind,
        metadata: {
          name,
          namespace: namespace ?? 'default',
          ...(isRecord(labels) && {
            labels: Object.fromEntries(Object.entries(labels).map(([key, value]) => [key, String(value)])),
          }),
          ...(typeof created === 'string' && { creationTimestamp: created }),
          ...(typeof className === 'string' && { annotations: { [LEGACY_CLASS_ANNOTATION]: className } }),
        },
        spec: recordOf(spec),
        lacksNamespace: namespace === undefined,
      };
    });
}

export function describeFinding({ object, message, isClosed }: ConversionFinding): string {
  return `${isClosed ? 'CLOSED ' : 'DIFFERS'}  ${object}: ${message}\n`;
}

function summarize({ objects, findings, gateways, routes, routerSources }: GatewayMigration): string {
  const closed = findings.filter(({ isClosed }) => isClosed).length;
  const parts = [
    `${count(gateways, 'Gateway')} and ${count(routes + routerSources.size, 'route')} became ${countKinds(objects)}`,
    ...(closed > 0 ? [`${count(closed, 'problem')} (CLOSED) to fix before all requests are served`] : []),
    ...(findings.length > closed ? [count(findings.length - closed, 'difference')] : []),
  ];
  return `${parts.join('; ')}\n`;
}
