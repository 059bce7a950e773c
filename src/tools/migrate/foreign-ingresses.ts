/**
 * Completes the routes that Ingresses were converted to with what the annotations of other controllers ask for. Traefik's
 * Middlewares, matching and precedence are converted. Any other annotation is reported, or closes the rules.
 */

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { HttpRoute, HttpRouteRule } from '../../control-plane/apis/gateway/http-route.js';
import {
  controllerOfAnnotation,
  foreignPrefixOf,
  TRAEFIK,
} from '../../control-plane/apis/ingress/foreign-annotations.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { parseObject } from '../../control-plane/apis/validate.js';
import type { Finding } from '../../control-plane/ingress/migrate/finding.js';
import type {
  MigratedIngress,
  Migration,
  PlainObject,
} from '../../control-plane/ingress/migrate/migrate-ingresses.js';
import { textPrefixPattern } from '../../shared/formats/http/text-prefix.js';
import { isRecord } from '../../shared/util/is-record.js';
import { Attachments } from './attachments.js';
import {
  compact,
  Conversion,
  type ConversionSettings,
  describe,
  type Fields,
  type SourceObject,
  Workspace,
} from './conversion.js';
import { closedBy, type ConvertedRule, convertRule, type RuleEnvironment } from './convert-rule.js';
import { WITHOUT_POLICY } from './copy-gateways.js';
import {
  assessAnnotations,
  closing,
  type IngressSource,
  isNginx,
  sourceOfClass,
} from './ingress-annotations.js';
import { addRulePolicies } from './rule-policies.js';
import { keepPrecedence, type Match, type RankedRule } from './traefik/precedence.js';
import { defaultPriorityOf, MIDDLEWARES, readRouter, type Router } from './traefik/router-annotations.js';
import { findLostRouters, type OtherRouter, otherRouters } from './traefik/other-routers.js';
import { RouteGuards } from '../../control-plane/graph/policies/foreign/route-guards.js';
import { IGNORE_POLICIES, referenceTo } from '../../control-plane/graph/policies/foreign/foreign-targets.js';

/** An Ingress while it is converted. */
interface Draft {
  readonly served: MigratedIngress;
  readonly source: IngressSource;
  readonly router: Router | undefined;
  readonly findings: Finding[];
  readonly routes: readonly DraftRoute[];
}

interface DraftRoute {
  readonly printed: PlainObject;
  readonly route: HttpRoute;
  readonly rules: DraftRule[];
}

interface DraftRule {
  converted: ConvertedRule;
  readonly match: Match;
  /** As the Ingress has it. */
  readonly path: Match['path'];
}

type Environment = Omit<RuleEnvironment, 'route'>;

const MAX_RULES = 16;

export function convertForeignIngresses(
  migration: Migration,
  cluster: ClusterSnapshot,
  sources: readonly SourceObject[],
  settings: ConversionSettings,
): Migration & { readonly hasTraefik: boolean; readonly hasOtherController: boolean } {
  const workspace = new Workspace(cluster, sources, settings);
  // New policies must not get the name of another.
  for (const { apiVersion, kind, metadata } of [
    ...migration.objects,
    ...cluster.TricksterTrafficPolicy.values(),
  ])
    workspace.add({
      apiVersion,
      kind,
      metadata: { name: metadata.name, namespace: metadata.namespace ?? '' },
    });
  const existing = new Set(workspace.objects.keys());
  const drafts = [...Map.groupBy(migration.served, ({ className }) => className)].flatMap(
    ([className, members]) => {
      const source = sourceOfClass(members, cluster, settings.controllerName);
      const environment = environmentOf(className, migration, workspace, source);
      return environment ? members.map((served) => draftOf(served, source, environment)) : [];
    },
  );
  const ofTraefik = drafts.filter(({ source }) => source === TRAEFIK);
  compareWithOtherRouters(ofTraefik, workspace);
  rank(ofTraefik, settings.sharesHosts);
  const replaced = new Map(
    drafts.flatMap(({ routes }) =>
      routes.map((route) => [route.printed, printRoute(route, workspace)] as const),
    ),
  );
  const guards = new RouteGuards(cluster);
  for (const { served } of drafts.filter((draft) =>
    draft.findings.every(({ effect }) => effect !== 'closed'),
  ))
    for (const route of served.routes)
      replaced.set(route, ignoringGuards(replaced.get(route) ?? route, guards));
  const added = [...workspace.objects].flatMap(([name, object]) =>
    existing.has(name) ? [] : [{ ...object, spec: compact(object)['spec'] }],
  );
  const findings = new Map(drafts.map((draft) => [draft.served, draft.findings]));
  return {
    ...migration,
    // Policies come before routes, so that no route is ever served without them.
    objects: [...added, ...migration.objects.map((object) => replaced.get(object) ?? object)],
    served: migration.served.map((one) => ({ ...one, findings: findings.get(one) ?? one.findings })),
    hasTraefik: ofTraefik.length > 0,
    hasOtherController: drafts.some(
      ({ source }) => source !== 'own' && source !== 'missing' && !isNginx(source),
    ),
  };
}

/** What Kong or GKE attach to a Service would close the route, although it does not apply to this Ingress. */
function ignoringGuards(printed: PlainObject, guards: RouteGuards): PlainObject {
  const parsed = parseObject('HTTPRoute', printed);
  const { metadata } = printed;
  const names = guards
    .unacknowledged('object' in parsed ? parsed.object : undefined)
    .filter(({ restriction }) => restriction)
    .map((policy) => referenceTo(policy, metadata.namespace));
  if (names.length === 0) return printed;
  const annotations = { ...metadata.annotations, [IGNORE_POLICIES]: [...new Set(names)].join(', ') };
  return { ...printed, metadata: { ...metadata, annotations } };
}

/** The converter of rules needs a listener. All listeners of an Ingress class treat a rule alike. */
function environmentOf(
  className: string,
  { objects }: Migration,
  workspace: Workspace,
  source: IngressSource,
): Environment | undefined {
  const gateways = objects.filter(({ kind }) => kind === 'Gateway');
  const printed = gateways.find(({ metadata }) => metadata.name === className) ?? gateways[0];
  const parsed = parseObject('Gateway', printed);
  const gateway = 'object' in parsed ? parsed.object : undefined;
  const listener = gateway?.spec.listeners[0];
  if (!gateway || !listener) return undefined;
  return {
    workspace,
    attachments: new Attachments(workspace),
    shared: new Map(),
    listener: {
      ...WITHOUT_POLICY,
      gateway,
      owner: gateway,
      listener,
      conversion: new Conversion(workspace, gateway.metadata.namespace),
      policy: undefined,
      implementation: source === TRAEFIK ? 'Traefik' : undefined,
    },
  };
}

function draftOf(served: MigratedIngress, source: IngressSource, environment: Environment): Draft {
  const { workspace } = environment;
  const { ingress } = served;
  const router = source === TRAEFIK ? readRouter(ingress, workspace.sources) : undefined;
  const assessed = [
    ...assessAnnotations(served, source, router?.converted ?? new Set(), workspace.cluster),
    ...(router?.missing ?? []).map((name) =>
      closing(MIDDLEWARES, `names ${name}, which is not one Middleware of the input`),
    ),
  ];
  // These findings say that an annotation is not applied, which the new ones replace.
  const earlier = served.findings.filter(
    ({ what }) => source === 'own' || isNginx(source) || !controllerOfAnnotation(what),
  );
  const findings = [...earlier, ...assessed];
  const isClosed = assessed.some(({ effect }) => effect === 'closed');
  if (!router && !isClosed) return { served, source, router, findings, routes: [] };
  workspace.findings.clear();
  const routes = served.routes.map((printed): DraftRoute => {
    const route = onEntryPoints(routeOf(printed), router, findings);
    const convert = (rule: HttpRouteRule, index: number): ConvertedRule => {
      const singleRule = { ...route, spec: { ...route.spec, rules: [rule] } };
      const converted = router
        ? convertRule(rule, index, { ...environment, route: singleRule, middlewares: router.middlewares })
        : { rule, policies: [], guards: [], isClosed: false };
      if (!isClosed && route.spec.parentRefs?.length !== 0) return converted;
      const hasGuard = assessed.some(
        ({ effect, what }) => effect === 'closed' && !what.endsWith('.pathmatcher'),
      );
      return closedBy(
        { ...converted, guards: [...converted.guards, ...(hasGuard ? [describe(ingress)] : [])] },
        ingress,
      );
    };
    const hasRoom = route.spec.rules.length * 2 <= MAX_RULES;
    const rules = route.spec.rules.flatMap((rule, index) =>
      withTextPrefix(rule, (one) => convert(one, index), { source, hasRoom, findings }),
    );
    return { printed, route, rules };
  });
  for (const { object, message, isClosed: isBlocker, isOfGateway } of workspace.findings.values())
    findings.push({
      what: `${object}:`,
      message,
      effect: isBlocker ? 'closed' : isOfGateway ? 'none' : 'different',
      isOfMigration: true,
    });
  return { served, source, router, findings, routes };
}

function routeOf(printed: PlainObject): HttpRoute {
  const parsed = parseObject('HTTPRoute', printed);
  if ('problems' in parsed)
    throw new Error(`the converted ${describe(printed)} is invalid: ${parsed.problems[0]?.message ?? ''}`);
  return parsed.object;
}

/** The Gateway has the HTTP listener, and the ListenerSets have those for HTTPS. */
function onEntryPoints(route: HttpRoute, router: Router | undefined, findings: Finding[]): HttpRoute {
  if (router?.scheme === undefined) return route;
  const { parentRefs: all = [] } = route.spec;
  const parentRefs = all.filter(({ kind }) => (kind === 'Gateway') === (router.scheme === 'http'));
  if (parentRefs.length === 0 && !findings.some(({ what }) => what === 'spec.tls'))
    findings.push({
      what: 'spec.tls',
      message: `does not fit the router, which serves only ${router.scheme}. A route has no parent: for https, add a certificate or set tls.default_certificate to a Secret`,
      effect: 'closed',
      isOfMigration: true,
    });
  return { ...route, spec: { ...route.spec, parentRefs } };
}

/**
 * Other controllers compare a prefix as text, so that the restrictions of `/admin` cover `/admin.php`, unless they are
 * configured otherwise. That setting is unknown, so only a restricted rule is widened.
 */
function withTextPrefix(
  rule: HttpRouteRule,
  convert: (rule: HttpRouteRule) => ConvertedRule,
  {
    source,
    hasRoom,
    findings,
  }: { readonly source: IngressSource; readonly hasRoom: boolean; readonly findings: Finding[] },
): readonly DraftRule[] {
  const [match] = rule.matches;
  if (!match) return [];
  const { path } = match;
  const asWritten = { converted: convert(rule), match, path };
  if (isNginx(source) || source === 'own' || path.type !== 'PathPrefix' || path.value === '/')
    return [asWritten];
  const text = source === TRAEFIK ? path.value : foreignPrefixOf(path.value);
  if (asWritten.converted.guards.length === 0 && !text.endsWith('/')) {
    const message = `no longer matches paths such as ${text}x, which Traefik matches unless strictPrefixMatching is set`;
    findings.push({ what: `The prefix ${text}`, message, effect: 'different', hasNoEvent: true });
    return [asWritten];
  }
  const wide = { ...match, path: textPrefixMatch(text) };
  const widened = { converted: convert({ ...rule, matches: [wide] }), match: wide, path };
  // Only a prefix of whole segments can be replaced by a URLRewrite filter.
  return hasRewrite(asWritten.converted) && hasRoom && !text.endsWith('/') ? [asWritten, widened] : [widened];
}

function textPrefixMatch(text: string): Match['path'] {
  return text === '/'
    ? { type: 'PathPrefix', value: text }
    : { type: 'RegularExpression', value: textPrefixPattern(text) };
}

function hasRewrite({ rule: { filters } }: ConvertedRule): boolean {
  return Array.isArray(filters) && filters.some((one) => isRecord(one) && 'urlRewrite' in one);
}

/** The Gateway of a class lacks the other routers of the same Traefik, so its rules get their requests. */
function compareWithOtherRouters(drafts: readonly Draft[], workspace: Workspace): void {
  const ingressRoutes = workspace.sources.filter(({ kind }) => kind === 'IngressRoute');
  for (const members of Map.groupBy(drafts, ({ served }) => served.className).values()) {
    const converted = new Set(members.map(({ served }) => keyOf(served.ingress)));
    const ingresses = [...workspace.cluster.Ingress.values()].filter((one) => !converted.has(keyOf(one)));
    const others = otherRouters([...ingresses, ...ingressRoutes], workspace);
    for (const draft of members) reportLostRouters(draft, others);
  }
}

function reportLostRouters(
  { served: { ingress }, router, routes, findings }: Draft,
  others: readonly OtherRouter[],
): void {
  const distinct = new Map<string, Finding>();
  for (const { route, rules } of routes)
    for (const rule of rules) {
      const lost = (route.spec.hostnames ?? ['']).flatMap((host) => {
        const priority =
          router?.priority ?? defaultPriorityOf(host, rule.path.value, rule.path.type === 'Exact');
        return findLostRouters({ ingress, host, path: rule.match.path, priority }, others);
      });
      if (lost.some(({ effect }) => effect === 'closed')) rule.converted = closedBy(rule.converted, ingress);
      for (const finding of lost) distinct.set(`${finding.what} ${finding.message}`, finding);
    }
  findings.push(...distinct.values());
}

function rank(drafts: readonly Draft[], sharesHosts: boolean): void {
  const places = drafts.flatMap((draft) =>
    draft.routes.flatMap(({ route, rules }) =>
      rules.flatMap((rule) =>
        rankedRulesOf(draft, route, rule, rules).map((ranked) => ({ draft, rule, ranked })),
      ),
    ),
  );
  const rankings = keepPrecedence(
    places.map(({ ranked }) => ranked),
    sharesHosts,
  );
  for (const { draft, rule, ranked } of places) {
    const { differences = [], exposures = [] } = rankings.get(ranked) ?? {};
    if (exposures.length > 0) rule.converted = closedBy(rule.converted, draft.served.ingress);
    const what = `The path ${rule.path.value}`;
    for (const message of [...exposures, ...differences])
      if (!draft.findings.some((one) => one.what === what && one.message === message))
        draft.findings.push({
          what,
          message,
          effect: exposures.includes(message) ? 'closed' : 'different',
          hasNoEvent: true,
        });
  }
}

/** One for each hostname and entry point, on which the priority depends. */
function rankedRulesOf(
  { served: { ingress, className }, router }: Draft,
  route: HttpRoute,
  { converted: { guards, isClosed }, match, path }: DraftRule,
  all: readonly DraftRule[],
): readonly RankedRule[] {
  const { hostnames = [''], parentRefs = [] } = route.spec;
  return [...new Set(parentRefs.map(({ kind }) => kind))].flatMap((parent) =>
    hostnames.map((host) => ({
      route,
      index: all.findIndex((rule) => rule.path === path),
      title: `the path ${path.value} of Ingress ${keyOf(ingress)}`,
      entryPoint: `${className} ${parent}`,
      gateway: className,
      listenerHost: '',
      hostnames: host === '' ? [] : [host],
      matches: [
        { match, priority: router?.priority ?? defaultPriorityOf(host, path.value, path.type === 'Exact') },
      ],
      hasUnknownPaths: router?.hasOtherMatcher === true && guards.length > 0,
      guards,
      isClosed,
    })),
  );
}

function printRoute({ printed, route, rules }: DraftRoute, workspace: Workspace): PlainObject {
  const spec: Fields = {
    ...route.spec,
    rules: addRulePolicies(
      rules.map(({ converted }) => converted),
      route,
      workspace,
    ),
  };
  return { ...printed, spec: compact(spec) };
}
