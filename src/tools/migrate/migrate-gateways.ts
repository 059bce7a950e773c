/**
 * Converts the Gateways of another implementation, with their routes and its own kinds of objects.
 *
 * The result is a second set of Gateways and routes under new names. The old gateway keeps serving the originals, which
 * need their extension filters and backends until the last client has moved.
 */

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { isConvertedGroup } from '../../control-plane/apis/foreign-policy.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { parseObject } from '../../control-plane/apis/validate.js';
import {
  IGNORE_POLICIES,
  ignoresPolicy,
  referenceTo,
} from '../../control-plane/graph/policies/foreign/foreign-targets.js';
import { lostPolicies } from '../../control-plane/ingress/migrate/migrate-ingresses.js';
import { sortedBy } from '../../shared/util/collections/collections.js';
import { Attachments, copyName, type Route, type RouteAttachment } from './attachments.js';
import {
  compact,
  type ConversionFinding,
  type ConversionSettings,
  describe,
  type Fields,
  type GeneratedObject,
  type NamespacedObject,
  nonEmpty,
  type SourceObject,
  Workspace,
} from './conversion.js';
import { convertRule, type Rule, type RuleEnvironment } from './convert-rule.js';
import { type ConvertedListener, copyGateways } from './copy-gateways.js';
import { convertSharedPolicies } from './envoy-gateway/shared-policies.js';
import { addRulePolicies } from './rule-policies.js';
import { type Implementation, implementationOf } from './source-gateway.js';
import { convertRouters } from './traefik/ingress-routes/convert-routers.js';
import {
  findInstallations,
  findWorkloads,
  type Installation,
  reportMissingInstallation,
} from './traefik/installation/installations.js';
import { reportServices } from './traefik/installation/report-settings.js';
import { reportIssuers } from './traefik/issuers.js';
import { rankRoutes, type Variant } from './traefik/rank-routes.js';

export interface GatewayMigration {
  /** In the order in which to apply them. Empty if `problems` is not. */
  readonly objects: readonly Fields[];
  readonly findings: readonly ConversionFinding[];
  /** Generated objects that the API server would reject. */
  readonly problems: readonly string[];
  /** Each message names settings of Traefik that are missing from the input. */
  readonly unread: readonly string[];
  readonly assumesEntryPoints: boolean;
  readonly gateways: number;
  readonly routes: number;
  /** Traefik's Ingresses and IngressRoutes that were converted or reported, as `Kind namespace/name`. */
  readonly routerSources: ReadonlySet<string>;
  readonly implementations: readonly Implementation[];
  /** The original of each copy, both as `Kind namespace/name`. */
  readonly originals: ReadonlyMap<string, string>;
}

type RouteEnvironment = Omit<RuleEnvironment, 'listener'> & {
  readonly listeners: readonly ConvertedListener[];
};

/** Policies come before routes, so that no route is ever served without them. */
const LAST: readonly string[] = ['Gateway', 'ListenerSet', ...ROUTE_KINDS];

/**
 * `ingressKeys` limits the result to the routers of each Traefik whose settings apply to one of those Ingresses. The
 * generated objects have the same names as in a full conversion, so that both outputs can be applied to one cluster.
 */
export function migrateGateways(
  cluster: ClusterSnapshot,
  sources: readonly SourceObject[],
  settings: ConversionSettings,
  ingressKeys?: ReadonlySet<string>,
): GatewayMigration {
  const workspace = new Workspace(cluster, sources, settings);
  const installations = findInstallations(workspace);
  const ofCopies = ingressKeys ? workspace.discarded() : workspace;
  const attachments = new Attachments(ofCopies);
  const listeners = copyGateways(ofCopies, attachments, installations);
  const routes = new Map(
    ROUTE_KINDS.flatMap((kind) => sortedBy<Route>(cluster[kind].values(), keyOf))
      .map((route) => [route, attach(route, ofCopies, attachments)] as const)
      .filter(([, attached]) => attached.length > 0),
  );
  const shared = convertSharedPolicies(ofCopies, attachments, routes);
  const copies = new Map<string, readonly string[]>([
    ...listeners.map(({ owner }) => [describe(owner), [copyName(owner)]] as const),
    ...copyRoutes(routes, { workspace: ofCopies, attachments, shared, listeners }),
  ]);
  copyOwnPolicies(ofCopies, copies);
  const routerSources = convertRouters(workspace, installations, ingressKeys);
  reportLostPolicies(workspace);
  const hasTraefik =
    routerSources.size > 0 ||
    listeners.some((one) => one.implementation === 'Traefik') ||
    (listeners.length === 0 && findWorkloads(workspace).length > 0);
  if (hasTraefik) reportBesideRoutes(installations, workspace);
  if (!ingressKeys) reportUnused(workspace, routerSources);

  const generated = sortedBy(workspace.objects.values(), ({ kind }) => String(LAST.indexOf(kind) + 1));
  const problems = generated.flatMap(problemsOf);
  return {
    objects: problems.length > 0 ? [] : generated.map(compact),
    findings: sortedBy(
      [...workspace.findings.values()].map((finding) => withEntryPoints(finding, workspace)),
      ({ object, isClosed }) => `${Number(!isClosed)} ${object}`,
    ),
    problems,
    unread: hasTraefik ? [...workspace.unread] : [],
    assumesEntryPoints: workspace.assumesEntryPoints,
    ...(ingressKeys
      ? { gateways: 0, routes: 0 }
      : { gateways: attachments.gateways.length, routes: routes.size }),
    routerSources,
    implementations: [...new Set(listeners.flatMap(({ implementation }) => implementation ?? []))].sort(),
    originals: new Map([
      ...[...copies].flatMap(([original, names]) =>
        names.map((name) => [original.slice(0, original.indexOf('/') + 1) + name, original] as const),
      ),
      ...workspace.sourceByRouteName,
    ]),
  };
}

/** Adds to a Middleware's finding which entry points apply it, and how many routes it closes. No route refers to it. */
function withEntryPoints(finding: ConversionFinding, { closedByEntryPoints }: Workspace): ConversionFinding {
  const closed = finding.isClosed
    ? closedByEntryPoints.filter(({ middleware }) => middleware === finding.object)
    : [];
  if (closed.length === 0) return finding;
  const entryPoints = [...new Set(closed.map(({ entryPoint }) => entryPoint))];
  // The redirect of an entry point has the Gateway as its source.
  const { size } = new Set(closed.map(({ route }) => route).filter((route) => !route.startsWith('Gateway ')));
  const where = `the entry point${entryPoints.length > 1 ? 's' : ''} ${entryPoints.join(', ')}`;
  const effect = `closes ${size} route${size === 1 ? '' : 's'} until it is fixed or removed from http.middlewares`;
  return { ...finding, message: `is on ${where}, and ${effect}. ${finding.message}` };
}

function reportUnused(workspace: Workspace, routerSources: ReadonlySet<string>): void {
  for (const source of workspace.sources)
    if (!workspace.used.has(describe(source)) && !routerSources.has(describe(source)))
      workspace.report(
        source,
        'is not converted: it applies to no converted Gateway or route, or its kind has no converter',
      );
}

function reportLostPolicies(workspace: Workspace): void {
  const bySource = Map.groupBy(workspace.sourceByRouteName, ([, source]) => source);
  for (const ingress of workspace.cluster.Ingress.values()) {
    const routes = (bySource.get(describe(ingress)) ?? []).flatMap(
      ([name]) => workspace.objects.get(name) ?? [],
    );
    for (const { what, message } of routes.length > 0 ? lostPolicies(ingress, routes, workspace.cluster) : [])
      workspace.report(ingress, `${what} ${message}`);
  }
}

/** Finds the issuers that depend on Traefik and the restrictions of its Services, which no Ingress shows. */
export function findBesideIngresses(
  cluster: ClusterSnapshot,
  settings: ConversionSettings,
): Pick<GatewayMigration, 'findings' | 'unread'> {
  const workspace = new Workspace(cluster, [], settings);
  reportBesideRoutes(findInstallations(workspace), workspace);
  // A Traefik that is known to serve an Ingress has converted it as one of its routers.
  if (workspace.unread.size === 0) reportMissingInstallation('its Ingresses', workspace);
  return { findings: [...workspace.findings.values()], unread: [...workspace.unread] };
}

function reportBesideRoutes(installations: readonly Installation[], workspace: Workspace): void {
  reportIssuers(workspace);
  reportServices(installations, workspace);
}

function problemsOf(object: GeneratedObject): readonly string[] {
  const kind = KINDS.find((one) => one.kind === object.kind)?.kind;
  const parsed = kind && parseObject(kind, compact(object), 'strict');
  return parsed && 'problems' in parsed
    ? parsed.problems.map(
        ({ path, message }) => `the converted ${describe(object)} is invalid: ${path} ${message}`,
      )
    : [];
}

function attach(route: Route, workspace: Workspace, attachments: Attachments): readonly RouteAttachment[] {
  const { parentRefs = [], useDefaultGateways } = route.spec;
  if (useDefaultGateways === 'All')
    workspace.report(route, 'spec.useDefaultGateways is not converted: name the Gateways');
  const attached = parentRefs.flatMap((ref) => attachments.listenersOf(route, ref));
  for (const ref of parentRefs.filter((one) => !attached.some((attachment) => attachment.ref === one))) {
    const id = `${ref.namespace ?? route.metadata.namespace}/${ref.name}`;
    const gateway = ref.kind === 'Gateway' ? workspace.cluster.Gateway.get(id) : undefined;
    if (!gateway || attachments.gateways.includes(gateway))
      workspace.report(route, `its parent ${ref.kind} ${id} is not in the input, or has no listener for it`);
    else if (attached.length > 0 && attachments.isOurs(gateway))
      workspace.report(route, `remove its parent ${id}, where this older route would win against its copy`);
  }
  return attached;
}

/** Returns the names of each route's copies. Traefik's precedence depends on all rules, so they are converted first. */
function copyRoutes(
  routes: ReadonlyMap<Route, readonly RouteAttachment[]>,
  environment: Omit<RouteEnvironment, 'route'>,
): ReadonlyMap<string, readonly string[]> {
  const { workspace } = environment;
  const grpcListeners = new Set(
    [...routes].flatMap(([{ kind }, attached]) =>
      kind === 'GRPCRoute' ? attached.map(({ listener }) => listener) : [],
    ),
  );
  const variants = [...routes].flatMap(([route, attached]) =>
    variantsOf(attached, { ...environment, route, grpcListeners }),
  );
  const ranked = rankRoutes(
    variants.filter(({ attachment }) => implementationOf(attachment.gateway, workspace) === 'Traefik'),
    workspace,
  );
  const final = variants.map((variant) => ({ ...variant, rules: ranked.get(variant) ?? variant.rules }));
  return new Map(
    [...Map.groupBy(final, ({ route }) => route)].map(([route, members]) => [
      describe(route),
      copyRoute(members, { ...environment, route }),
    ]),
  );
}

function variantsOf(attached: readonly RouteAttachment[], environment: RouteEnvironment): readonly Variant[] {
  const { route, listeners } = environment;
  const rules: readonly Rule[] = route.spec.rules ?? [];
  return attached.flatMap((attachment) =>
    listeners
      .filter(
        ({ owner, listener }) => owner === attachment.owner && listener.name === attachment.listener.name,
      )
      .map((listener) => ({
        route,
        attachment,
        rules: rules.map((rule, index) => convertRule(rule, index, { ...environment, listener })),
      })),
  );
}

/** Writes one copy for each group of listeners on which the route behaves alike. Returns their names. */
function copyRoute(variants: readonly Variant[], environment: RouteEnvironment): readonly string[] {
  const { workspace, route } = environment;
  const attached = variants.map(({ attachment }) => attachment);
  const isHttp = route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute';
  return [...Map.groupBy(variants, (variant) => JSON.stringify(variant.rules)).values()].flatMap((group) => {
    const converted = group[0]?.rules ?? [];
    if (!isHttp && converted.some(({ isClosed }) => isClosed)) {
      workspace.reportClosed(route, 'is not copied to the listeners on which its access is restricted');
      return [];
    }
    const members = group.map(({ attachment }) => attachment);
    const { apiVersion, kind, metadata } = route;
    const { namespace, labels } = metadata;
    const name = workspace.freeName(kind, namespace, copyName(route));
    workspace.add({
      apiVersion,
      kind,
      metadata: { name, namespace, ...(labels && { labels }), ...ignoredPolicies(members, environment) },
      spec: {
        ...route.spec,
        useDefaultGateways: undefined,
        parentRefs: parentRefsOf(members, attached),
        rules: addRulePolicies(converted, { apiVersion, kind, metadata: { name, namespace } }, workspace),
      },
    });
    return [name];
  });
}

/** A reference to a whole Gateway is split into its listeners if the route differs among them. */
function parentRefsOf(
  members: readonly RouteAttachment[],
  all: readonly RouteAttachment[],
): readonly Fields[] {
  return [...Map.groupBy(members, ({ ref }) => ref)].flatMap(([ref, attachments]) => {
    const isWhole = attachments.length === all.filter((one) => one.ref === ref).length;
    return (isWhole ? attachments.slice(0, 1) : attachments).map(({ owner, listener }) => ({
      ...ref,
      name: copyName(owner),
      ...(!isWhole && { sectionName: listener.name }),
    }));
  });
}

/**
 * A copy keeps its labels, so selectors of the old policies match it too. Those policies are converted or close the copy's
 * rules, and must not close it a second time. It also keeps its Services, so it must ignore what the original ignores of them.
 */
function ignoredPolicies(
  members: readonly RouteAttachment[],
  { attachments, route }: RouteEnvironment,
): Pick<NamespacedObject['metadata'], 'annotations'> {
  const ofServices = attachments.guards
    .of(route)
    .flatMap(({ policy, ruleIndex }) =>
      ruleIndex !== undefined && ignoresPolicy(route, policy) ? [policy] : [],
    );
  const names = [
    ...attachments.policiesAt(route),
    ...members.flatMap((listener) => attachments.ofListener(listener)),
  ]
    .filter(({ apiVersion, targetSelectors }) => isConvertedGroup(apiVersion) && targetSelectors.length > 0)
    .concat(ofServices)
    .map((policy) => referenceTo(policy, route.metadata.namespace));
  return names.length > 0 ? { annotations: { [IGNORE_POLICIES]: [...new Set(names)].join(', ') } } : {};
}

/** Policies of this gateway that already name an original must apply to its copies too. */
function copyOwnPolicies(workspace: Workspace, copies: ReadonlyMap<string, readonly string[]>): void {
  const { TricksterTrafficPolicy, TricksterCachePolicy } = workspace.cluster;
  for (const policy of [...TricksterTrafficPolicy.values(), ...TricksterCachePolicy.values()]) {
    const { apiVersion, kind, metadata, spec } = policy;
    const { namespace } = metadata;
    const targetRefs = nonEmpty(
      (spec.targetRefs ?? []).flatMap((ref) =>
        (copies.get(`${ref.kind} ${namespace}/${ref.name}`) ?? []).map((name) => ({ ...ref, name })),
      ),
    );
    if (!targetRefs) continue;
    const name = workspace.freeName(kind, namespace, copyName(policy));
    workspace.add({
      apiVersion,
      kind,
      metadata: { name, namespace },
      spec: { ...spec, targetRefs, targetSelectors: undefined },
    });
  }
}
