/** Converts one rule of a route as it is served on one listener: its policies, its extension filters and its backends. */

import {
  describeAnnotation,
  type ForeignPolicy,
  groupOfVersion,
} from '../../control-plane/apis/foreign-policy.js';
import type { HttpRouteRule } from '../../control-plane/apis/gateway/http-route.js';
import type { LocalObjectReference } from '../../control-plane/apis/gateway/references.js';
import { GATEWAY_GROUP } from '../../control-plane/apis/groups.js';
import type { KubernetesObject } from '../../control-plane/apis/meta.js';
import { ignoresPolicy } from '../../control-plane/graph/policies/foreign/foreign-targets.js';
import { isRequiredPolicyRef } from '../../control-plane/graph/references/filter-ref.js';
import { isRecord } from '../../shared/util/is-record.js';
import type { Attachments, OwnedListener, Route } from './attachments.js';
import { checkBackendTls, convertBackendRefs } from './backend-refs.js';
import { type ClientDetection, describeAdvice, detectionAdvice } from './client-address.js';
import {
  Conversion,
  describe,
  ENVOY_GROUP,
  type Fields,
  nonEmpty,
  problemOf,
  type RuleLocation,
  type SourceObject,
  type Workspace,
} from './conversion.js';
import type { ConvertedListener } from './copy-gateways.js';
import { effectivePolicies } from './envoy-gateway/effective-policies.js';
import { hasGrpcWeb } from './envoy-gateway/grpc-web.js';
import { withoutVariables } from './envoy-gateway/header-variables.js';
import { convertRouteFilter } from './envoy-gateway/route-filter.js';
import { convertPolicy, POLICY_KINDS, type SharedPolicies } from './envoy-gateway/shared-policies.js';
import { isPathRewrite } from './regex-snippets.js';
import { editsOf, joinModifiers, type RuleContext } from './rule-filters.js';
import { SpecReader } from './spec-reader.js';
import { inEnvoyOrder, keepOrder, packPolicies, restricts } from './step-order.js';
import { convertMiddleware } from './traefik/middleware.js';

/** What the rules of all kinds of routes have in common. */
export type Rule = Partial<Pick<HttpRouteRule, 'name' | 'filters' | 'backendRefs' | 'timeouts'>> & {
  readonly matches?: readonly object[];
};

export interface RuleEnvironment {
  readonly workspace: Workspace;
  readonly attachments: Attachments;
  readonly shared: SharedPolicies;
  readonly route: Route;
  readonly listener: ConvertedListener;
  /** The listeners to which a GRPCRoute attaches. */
  readonly grpcListeners?: ReadonlySet<OwnedListener['listener']>;
  /** Those that an annotation names. They precede the rule's filters. */
  readonly middlewares?: readonly SourceObject[];
}

export interface ConvertedRule {
  readonly rule: Fields;
  /** The specs of the policies for this rule alone, without targets. */
  readonly policies: readonly Fields[];
  /** What may keep a request from the backend, as texts that are equal for equal restrictions. */
  readonly guards: readonly string[];
  /** Its rate limits must not count the requests of other rules. */
  readonly hasOwnCounters?: boolean;
  /** Equal for the rules that were one rule in the old gateway, and so share their counters. */
  readonly counters?: string;
  readonly isClosed: boolean;
}

/** What the steps of a rule depend on of its listener. */
export interface RuleListener extends Omit<ConvertedListener, keyof OwnedListener> {
  readonly gateway: KubernetesObject;
  readonly listener: { readonly port: number };
}

interface RuleSteps {
  readonly listener: RuleListener;
  readonly middlewares: readonly SourceObject[];
  readonly matches: RuleContext['matches'];
  /** The fields of the rule that are already converted, such as its `backendRefs`. */
  readonly settings: Fields;
  /** The settings that reach the rule through a policy on its parent or its selector. */
  readonly inherited: readonly Fields[];
}

const EXTENSIONS = new Map([
  [`HTTPRouteFilter.${ENVOY_GROUP}`, convertRouteFilter],
  ['Middleware.traefik.io', convertMiddleware],
  ['Middleware.traefik.containo.us', convertMiddleware],
]);
/** The guard of a rule without backends. */
export const NO_BACKEND = 'no backend';
const MAX_FILTERS = 16;

export function convertRule(rule: Rule, index: number, environment: RuleEnvironment): ConvertedRule {
  const { workspace, route, listener } = environment;
  const conversion = new Conversion(workspace, route.metadata.namespace, route.kind);
  const location = { route, conversion, path: `spec.rules[${index}]` };
  conversion.filters.push(...listener.conversion.filters);
  for (const blocker of listener.conversion.blockers) conversion.blockers.add(blocker);
  const inherited = applyPoliciesAndGrpcWeb(rule, location, environment);
  closeForOtherPolicies(rule, conversion, environment);
  const backendRefs = rule.backendRefs && convertBackendRefs(rule.backendRefs, location);
  if (listener.implementation === 'Traefik' && route.kind === 'HTTPRoute')
    checkBackendTls(rule.backendRefs ?? [], location);
  if (route.kind !== 'HTTPRoute' && route.kind !== 'GRPCRoute')
    return convertStreamRule({ ...rule, backendRefs }, conversion, inherited, route);
  const matches =
    route.kind === 'HTTPRoute' ? (route.spec.rules.find((one) => one === rule)?.matches ?? []) : [];
  const { middlewares = [] } = environment;
  return convertSteps(rule, location, {
    listener,
    middlewares,
    matches,
    settings: { backendRefs },
    inherited,
  });
}

/** Adds the Middlewares and filters of an HTTP or gRPC rule to its conversion, and completes the rule. */
export function convertSteps(rule: Rule, location: RuleLocation, ruleSteps: RuleSteps): ConvertedRule {
  const { conversion } = location;
  const { listener, inherited } = ruleSteps;
  const ofPolicies = conversion.filters.splice(0);
  const ofListener = listener.conversion.filters;
  const first = [...ofListener, ...inEnvoyOrder([...inherited, ...conversion.steps.splice(0)])];
  const context = applyFilters(rule, location, ruleSteps);
  const controls = [...inherited, ...conversion.policies];
  checkClientAddress(controls, conversion, listener);
  checkOrder(ofPolicies, controls, context, location);
  const steps = [...first, ...conversion.steps];
  const current = reorder(steps, inherited, location);
  const filters = filtersOf(
    joinFilters(ofPolicies.map(current), conversion.filters.map(current)),
    context,
    location,
  );
  const { snippets, policies, blockers } = conversion;
  const settings = { ...ruleSteps.settings, ...timeoutsOf(rule, conversion, ruleSteps) };
  const finished = finishRule(rule, settings, filters, location);
  return {
    rule: finished,
    policies: packPolicies(steps.map(current), policies.map(current), snippets),
    guards: guardsOf(rule, steps.map(current), conversion),
    hasOwnCounters: listener.implementation === 'Traefik' && policies.some((part) => 'rateLimits' in part),
    isClosed: blockers.size > 0,
  };
}

/** By default, Traefik waits for a response without a limit, and the gateway for 60 s. */
function timeoutsOf(rule: Rule, conversion: Conversion, { listener, settings }: RuleSteps): Fields {
  const waits = listener.implementation === 'Traefik' && settings['backendRefs'] !== undefined;
  const request =
    conversion.requestTimeout ?? (waits ? (listener.conversion.requestTimeout ?? '0s') : undefined);
  return request === undefined || conversion.target.routeKind !== 'HTTPRoute'
    ? {}
    : { timeouts: { request, ...rule.timeouts } };
}

function filtersOf(
  joined: readonly Fields[],
  { rewrite }: RuleContext,
  location: RuleLocation,
): readonly Fields[] {
  const literal = joined.map((filter) => withoutVariables(filter, location));
  return [
    ...literal.filter((filter) => !isEmptyModifier(filter)),
    ...((rewrite.hostname ?? rewrite.path) === undefined
      ? []
      : [{ type: 'URLRewrite', urlRewrite: rewrite }]),
  ];
}

function guardsOf(
  { backendRefs = [] }: Rule,
  steps: readonly Fields[],
  { blockers }: Conversion,
): readonly string[] {
  return [
    ...steps.filter(restricts).map((step) => JSON.stringify(step)),
    ...[...blockers].map(describe),
    ...(backendRefs.length > 0 ? [] : [NO_BACKEND]),
  ];
}

/** Returns what each step has to be here, and reports the steps that cannot keep their effect. */
function reorder(
  steps: readonly Fields[],
  inherited: readonly Fields[],
  { route, path, conversion }: RuleLocation,
): (step: Fields) => Fields {
  const { replaced, problems } = keepOrder(steps, inherited);
  for (const { message, isClosed } of problems)
    if (isClosed) conversion.close(route, `${path} ${message}`);
    else conversion.workspace.report(route, `${path} ${message}`);
  return (step) => replaced.get(step) ?? step;
}

function isEmptyModifier({ requestHeaderModifier: modifier }: Fields): boolean {
  return modifier !== undefined && editsOf(modifier).length === 0;
}

/** Closes a rule after its conversion. */
export function closedBy(converted: ConvertedRule, blocker: KubernetesObject): ConvertedRule {
  if (converted.isClosed) return converted;
  const { filters } = converted.rule;
  const others: readonly unknown[] = Array.isArray(filters) && filters.length < MAX_FILTERS ? filters : [];
  return {
    ...converted,
    rule: { ...converted.rule, filters: [closingFilter(blocker), ...others] },
    isClosed: true,
  };
}

function closingFilter({ apiVersion, kind, metadata }: KubernetesObject): Fields {
  return {
    type: 'ExtensionRef',
    extensionRef: { group: groupOfVersion(apiVersion), kind, name: metadata.name },
  };
}

/** Closes the rule if anything blocks it: an unknown filter gets 500, and the route's status names that filter. */
function finishRule(
  rule: Rule,
  settings: Fields,
  filters: readonly Fields[],
  { route, path, conversion }: RuleLocation,
): Fields {
  const kind = conversion.target.routeKind === 'GRPCRoute' ? 'GRPCRoute' : 'HTTPRoute';
  const problem = problemOf(kind, `${GATEWAY_GROUP}/v1`, { rules: [{ ...rule, ...settings, filters }] });
  if (problem !== undefined) conversion.close(route, `${path} is not converted, because ${problem}`);
  const closing = [...conversion.blockers].slice(0, MAX_FILTERS).map(closingFilter);
  if (problem !== undefined || closing.length + filters.length > MAX_FILTERS)
    return { ...rule, filters: closing };
  return { ...rule, ...settings, filters: nonEmpty([...closing, ...filters]) };
}

/** A rule can have one CORS filter. As in Envoy Gateway, its own replaces that of a policy. */
function joinFilters(ofPolicies: readonly Fields[], ofRule: readonly Fields[]): readonly Fields[] {
  const cors = [...ofRule, ...ofPolicies].find(({ type }) => type === 'CORS');
  return joinModifiers(
    [...ofPolicies, ...ofRule].filter((filter) => filter['type'] !== 'CORS' || filter === cors),
  );
}

/** Like `applyPolicies`. The CORS settings of a SecurityPolicy may name the origins for gRPC-Web. */
function applyPoliciesAndGrpcWeb(
  rule: Rule,
  location: RuleLocation,
  environment: RuleEnvironment,
): readonly Fields[] {
  const { conversion } = location;
  const { listener, grpcListeners } = environment;
  const hasGrpcRoute = grpcListeners?.has(listener.listener) === true;
  conversion.hasGrpcWeb = hasGrpcWeb(rule.backendRefs ?? [], { ...listener, hasGrpcRoute }, location);
  const inherited = applyPolicies(rule, conversion, environment);
  if (conversion.hasGrpcWeb && !conversion.policies.some((part) => 'grpcWeb' in part))
    conversion.addPolicy({ grpcWeb: {} });
  return inherited;
}

/** Returns the settings that reach the rule through a policy on its parent or its selector. */
function applyPolicies(rule: Rule, conversion: Conversion, environment: RuleEnvironment): readonly Fields[] {
  const { attachments, shared, route, listener } = environment;
  return POLICY_KINDS.flatMap((kind) => {
    const candidates = attachments.candidates(kind, route, rule.name, listener);
    const effective = effectivePolicies(candidates);
    if (effective === 'unclear') {
      for (const source of candidates.ofRoute.slice(0, 1))
        conversion.close(
          source,
          'spec.mergeType is not converted if policies of two namespaces set the same method',
        );
      return [];
    }
    return effective.flatMap(({ source, part }) => {
      const common = shared.get(source);
      if (!common) convertPolicy(part, conversion);
      else conversion.requestTimeout ??= common.requestTimeout;
      return common?.policies ?? [];
    });
  });
}

/** The copies have new names, so the runtime no longer sees the policies that have no converter. */
function closeForOtherPolicies(rule: Rule, conversion: Conversion, environment: RuleEnvironment): void {
  const { workspace, attachments, route, listener } = environment;
  const ofParents = attachments.ofListener(listener);
  const isConverted = ({ apiVersion, kind }: ForeignPolicy): boolean =>
    groupOfVersion(apiVersion) === ENVOY_GROUP && [...POLICY_KINDS, 'ClientTrafficPolicy'].includes(kind);
  const handle = (policy: ForeignPolicy, message: string): void => {
    workspace.used.add(describe(policy));
    const isIgnored =
      ignoresPolicy(route, policy) || (ofParents.includes(policy) && ignoresPolicy(listener.gateway, policy));
    // Lua, Wasm and external processors often are access controls, such as CrowdSec.
    const mayRestrict = policy.restriction !== undefined || policy.kind === 'EnvoyExtensionPolicy';
    if (mayRestrict && !isIgnored) conversion.close(policy, `${message}, and may restrict access`);
    else workspace.report(policy, message);
  };
  for (const policy of [...attachments.ofRule(route, rule.name), ...ofParents])
    if (!isConverted(policy)) handle(policy, 'is not converted');
  // The converter of Ingresses has assessed their Services itself.
  const guards = environment.middlewares ? [] : attachments.guards.of(route);
  for (const { policy, ruleIndex } of guards)
    if (ruleIndex === undefined || route.spec.rules?.[ruleIndex] === rule)
      handle(
        policy,
        `${policy.annotation === undefined ? '' : `the ${describeAnnotation(policy)} `}is not converted`,
      );
  for (const policy of attachments.misdirected(route))
    handle(policy, `names a rule that ${describe(route)} does not have`);
}

function applyFilters(
  rule: Rule,
  location: RuleLocation,
  { listener, middlewares, matches }: RuleSteps,
): RuleContext {
  const { conversion } = location;
  const context: RuleContext = {
    matches,
    backendRefs: rule.backendRefs ?? [],
    rewrite: {},
    detectionProblem: (wanted) => detectionProblem(wanted, conversion.workspace, listener),
  };
  const apply = (middleware: SourceObject): void => {
    SpecReader.read(middleware, conversion, (spec) => {
      convertMiddleware(spec, context);
    });
  };
  const earlier = conversion.blockers.size;
  for (const middleware of listener.middlewares ?? []) apply(middleware);
  const { entryPoint = '' } = listener.conversion;
  for (const blocker of [...conversion.blockers].slice(earlier))
    conversion.workspace.closedByEntryPoints.push({
      middleware: describe(blocker),
      entryPoint,
      route: describe(location.route),
    });
  for (const middleware of middlewares) apply(middleware);
  for (const filter of rule.filters ?? []) applyFilter(filter, context, location);
  return context;
}

function applyFilter(
  filter: NonNullable<Rule['filters']>[number],
  context: RuleContext,
  location: RuleLocation,
): void {
  const { route, path, conversion } = location;
  if (filter.urlRewrite) conversion.steps.push(filter);
  if (isRequiredPolicyRef(filter)) conversion.addFilter(filter);
  else if (filter.extensionRef) applyExtension(filter.extensionRef, context, location);
  else if (!filter.urlRewrite) conversion.addFilter(filter);
  else if (filter.urlRewrite.path && context.rewrite.path)
    conversion.close(route, `${path} rewrites the path twice`);
  else Object.assign(context.rewrite, filter.urlRewrite);
}

function applyExtension(
  { group, kind, name }: LocalObjectReference,
  context: RuleContext,
  { route, path, conversion }: RuleLocation,
): void {
  const { namespace } = route.metadata;
  const convert = EXTENSIONS.get(`${kind}.${group}`);
  const source = conversion.workspace.find(group, kind, namespace, name);
  if (convert && source) {
    SpecReader.read(source, conversion, (spec) => {
      convert(spec, context);
    });
    return;
  }
  conversion.blockers.add({ apiVersion: `${group}/v1`, kind, metadata: { name, namespace } });
  conversion.workspace.reportClosed(
    route,
    `${path}: ${kind} ${name} ${convert ? 'is not in the input' : 'is not converted'}`,
  );
}

function detectionProblem(
  wanted: ClientDetection,
  workspace: Workspace,
  { listener }: RuleListener,
): string | undefined {
  const advice = detectionAdvice(wanted, workspace.settings.listenerSettings(listener.port));
  return advice === undefined ? undefined : describeAdvice(listener.port, advice);
}

/** An address list that sees the load balancer's private address instead of the client's would allow everyone. */
function checkClientAddress(
  controls: readonly Fields[],
  conversion: Conversion,
  listener: RuleListener,
): void {
  if (!controls.some(({ ipACL }) => isRecord(ipACL) && ipACL['source'] === undefined)) return;
  const problem = detectionProblem(listener.detection, conversion.workspace, listener);
  if (problem !== undefined)
    conversion.close(
      listener.policy ?? listener.gateway,
      `address lists would check another client IP: ${problem}`,
    );
}

/** Closes a rule whose steps would run in another order, so that an authorization service or a login sees another request. */
function checkOrder(
  ofPolicies: readonly Fields[],
  controls: readonly Fields[],
  { rewrite }: RuleContext,
  { route, path, conversion }: RuleLocation,
): void {
  const { snippets, filters } = conversion;
  const isAuthorized = [...ofPolicies, ...filters].some(({ type }) => type === 'ExternalAuth');
  // A rule has one RequestHeaderModifier, which cannot run both before and after the authorization service.
  if (
    isAuthorized &&
    [ofPolicies, filters].every((some) => some.some((one) => 'requestHeaderModifier' in one))
  )
    conversion.close(route, `${path} changes request headers both before and after external authorization`);
  // An nginx rewrite precedes all of them, and ends its snippet.
  const hasLogin = controls.some(
    ({ authentication }) => isRecord(authentication) && 'oidc' in authentication,
  );
  const conflicts = snippets.some(isPathRewrite)
    ? isAuthorized || hasLogin || rewrite.path !== undefined || snippets.slice(0, -1).some(isPathRewrite)
    : isAuthorized && controls.some((one) => 'requestRewriter' in one);
  if (conflicts)
    conversion.close(
      route,
      `${path} combines a regular expression rewrite with extAuth, oidc, a redirect or another rewrite`,
    );
}

/** A policy cannot target a TCP, TLS or UDP route, so such a route is closed by any restriction. */
function convertStreamRule(
  rule: Fields,
  conversion: Conversion,
  inherited: readonly Fields[],
  route: Route,
): ConvertedRule {
  const controls = [...inherited, ...conversion.policies];
  if (controls.some(({ ipACL }) => ipACL !== undefined))
    conversion.close(route, 'has an address list, which the gateway does not enforce for this kind of route');
  else if (conversion.policies.some(({ backends }) => backends !== undefined))
    conversion.workspace.report(
      route,
      'its BackendTrafficPolicy is not converted: set backends in a policy on its Service',
    );
  return { rule, policies: [], guards: [], isClosed: conversion.blockers.size > 0 };
}
