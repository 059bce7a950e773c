import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { withoutAuthentication, withoutCredentials } from '../../controls/authentication/definition.js';
import type { ControlDefinition, PolicyContext, ServiceSettings } from '../../controls/control-definition.js';
import {
  ADDRESS_CONTROLS,
  controlFieldsOf,
  CONTROLS,
  descriptionOf,
  toClassControl,
  toRuleControl,
} from '../../controls/definitions.js';
import { isBelowPath } from '../../shared/formats/http/paths.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { HttpFilter } from '../../shared/ir/http-filter.js';
import type { Compression, HttpRule } from '../../shared/ir/http.js';
import type { StreamApplication } from '../../shared/ir/listener.js';
import {
  authenticates,
  controlsOf,
  isControl,
  isExternalAuth,
  type Phase,
  type RuleControl,
  type RuleStep,
  type Stage,
  STAGES,
  stepsOf,
  type TrustLevel,
} from '../../shared/ir/request-order.js';
import { someField } from '../../shared/util/some-field.js';
import { parseSize } from '../../shared/util/text/size.js';
import { shownName } from '../apis/ingress/implied-names.js';
import type { TrafficSettings } from '../graph/policies/trickster-traffic/traffic-settings.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { RuleTraffic } from '../graph/policies/trickster-traffic/trickster-traffic-resolver.js';
import type { BackendTarget } from '../graph/references/resolved-backend.js';
import { toServiceAddress } from './service-address.js';
import type { UpstreamNames, UpstreamRequest } from './upstream-request.js';
import { FILTERS_DISABLED } from '../graph/conditions/trickster-filter.js';
import type { FilterNode } from '../graph/nodes/http-rule.js';
import { type AttachedControl, type OrderProblem, setsProxyHeaders, stepProblems } from './order-problems.js';
import { filterTypesOf } from './filters.js';
import { type RouteBackends, withGrpcWeb } from './grpc-web.js';
import { inTurnOrder, type PolicyStep } from './turn-order.js';
import { orderSteps } from '../../shared/ir/order-steps.js';

export interface GuardedRules {
  readonly rules: readonly HttpRule[];
  /** The controls that policies produced. One may occur several times. */
  readonly controls: readonly AccessControl[];
  /** The Services that these controls call. */
  readonly requests: readonly UpstreamRequest[];
  readonly orderProblems: readonly OrderProblem[];
}

/** The access controls that run before the rules of a route. */
interface Guards extends RouteBackends {
  /** The keys of the class's controls. */
  readonly ofClass: readonly string[] | undefined;
  /** Those of them that are in detect mode. */
  readonly detecting?: readonly string[] | undefined;
  readonly ofPolicies: readonly RuleTraffic[];
  readonly optionalTelemetry?: boolean | undefined;
  /** The filters of each rule, by its index. ExtensionRefs become controls. */
  readonly ofRules?: readonly { readonly filters: readonly FilterNode[] }[];
  readonly allowsFilters?: boolean | undefined;
  /** The route serves nothing but ACME HTTP-01 tokens. */
  readonly isChallengeSolver?: boolean;
}

/** Gives each rule its steps, with the controls of its class, Gateway and route. No level overrides another. */
export function guardRules(
  rules: readonly HttpRule[],
  guards: Guards,
  upstreams: UpstreamNames,
): GuardedRules {
  const { ofClass = [], ofPolicies, optionalTelemetry = false, isChallengeSolver = false } = guards;
  if (
    ofClass.length + ofPolicies.length === 0 &&
    rules.every((one) => extensionsOf(one, guards).length === 0)
  )
    return { rules, controls: [], requests: [], orderProblems: [] };
  const controls: AccessControl[] = [];
  const orderProblems: OrderProblem[] = [];
  const classControls = ofClass.map((key) => ({
    ...toClassControl(key),
    ...(guards.detecting?.includes(key) === true && { isDetecting: true }),
  }));
  const policiesOf = new Map(ofPolicies.map((traffic) => [traffic.index, traffic]));
  const guarded = rules.map((plain): HttpRule => {
    const traffic: Omit<RuleTraffic, 'index'> = policiesOf.get(plain.index) ?? { policies: [], levels: [] };
    const { policies, levels } = traffic;
    const rule = withGrpcWeb(plain, policies, guards);
    if (rule.refusal) return rule;
    const extensions = extensionsOf(rule, guards);
    const refusal = refusalOf(traffic) ?? filterRefusalOf(extensions, policies, guards);
    if (refusal !== undefined) return closeRule(rule, refusal);
    // A certificate authority has no credentials. A policy of the route's own could rewrite the path, so it ends the exemption.
    const isChallenge = isChallengeSolver && policies.every(targetsOnlyListeners);
    const ownerOf = (policy: TricksterTrafficNode): TrustLevel => levels[policies.indexOf(policy)] ?? 'route';
    const selected = selectControls(rule, { classControls, policies, ownerOf, isChallenge, upstreams });
    const listed = extensions.filter((one) => 'key' in one).map((control) => ({ control }));
    const used = [...selected.controls, ...listed];
    controls.push(...used.map(({ control }) => control));
    const nodes = guards.ofRules?.[rule.index]?.filters ?? [];
    const ordered = withSteps(
      withRuleSettings(withPathDecoding(rule, policies), policies, optionalTelemetry),
      nodes,
      selected,
    );
    orderProblems.push(...stepProblems(ordered, used));
    return traffic.closedBackends ? closeBackends(ordered, traffic.closedBackends) : ordered;
  });
  return { rules: guarded, controls, requests: upstreams.requests, orderProblems };
}

export interface StreamGuards {
  readonly fields: Pick<StreamApplication, 'accessControls' | 'closure'>;
  /** The controls that policies produced. */
  readonly controls: readonly AccessControl[];
}

/** The address checks of a TCP, TLS or UDP listener. As for a rule, no level overrides another. */
export function guardStream(
  ofClass: readonly string[],
  policies: readonly TricksterTrafficNode[],
  upstreams: UpstreamNames,
): StreamGuards {
  const closure = refusalOf({ policies });
  if (closure !== undefined) return { fields: { closure }, controls: [] };
  const request = { stage: 'access', upstreams, keepsPath: true } as const;
  const controls = policies.flatMap((policy) => {
    const own = toPolicyControls(policy, request, ADDRESS_CONTROLS);
    // For requests, `satisfy: any` builds another list under the same key: the one that replaces credentials.
    const isShared = policy.settings.authentication?.satisfy !== 'any';
    return isShared ? own : own.map((control) => ({ ...control, key: `${control.key}/streams` }));
  });
  const accessControls = [...ofClass, ...controls.map(({ key }) => key)];
  return { fields: accessControls.length > 0 ? { accessControls } : {}, controls };
}

interface RuleSources {
  readonly classControls: readonly RuleControl[];
  readonly policies: readonly TricksterTrafficNode[];
  readonly ownerOf: (policy: TricksterTrafficNode) => TrustLevel;
  readonly isChallenge: boolean;
  readonly upstreams: UpstreamNames;
}

interface SelectedControls {
  readonly running: readonly RuleControl[];
  /** The authenticators of more trusted owners that the rule is exempt from. */
  readonly skipped: readonly RuleControl[];
  /** What the policies contribute to the configuration. */
  readonly controls: readonly AttachedControl[];
}

function selectControls(rule: HttpRule, sources: RuleSources): SelectedControls {
  const { classControls, policies, ownerOf, isChallenge, upstreams } = sources;
  const isRedirect = rule.filters.some(({ type }) => type === 'redirect');
  const skipsLogin = isRedirect && !revealsTarget(rule, policies);
  const keepsPath = comesBack(rule);
  const stages = stagesOf(isRedirect, keepsPath);
  const withExemptions = (all: readonly AccessControl[], policy: TricksterTrafficNode) => {
    if (skipsLogin || (isRedirect && isExempt(rule, policy)))
      return all.filter(({ type }) => type !== 'authentication');
    if (isChallenge) return all.filter(({ type }) => type !== 'filter').flatMap(withoutAuthentication);
    return isExempt(rule, policy) ? all.flatMap(withoutCredentials) : all;
  };
  const skipped = skipsLogin || isChallenge ? classControls.filter(authenticates) : [];
  // A redirect may lead to HTTPS, and the password would be sent in clear text first.
  const asLogin = (step: RuleControl): RuleControl => (isRedirect ? { ...step, isHttpsOnly: true } : step);
  const ofClass = classControls
    .filter((one) => stages.includes(one.stage) && !skipped.includes(one))
    .map((one) => (authenticates(one) ? asLogin(one) : one));
  const controls: AttachedControl[] = [];
  const ofPolicies: PolicyStep[] = [];
  for (const stage of stages)
    for (const policy of policies) {
      const all = toPolicyControls(policy, { stage, upstreams, keepsPath });
      const own = withExemptions(all, policy);
      const owner = ownerOf(policy);
      const exempt = all.filter(
        (one) => owner !== 'route' && one.type === 'authentication' && !own.includes(one),
      );
      controls.push(...[...own, ...exempt].map((control) => ({ control, policy })));
      for (const control of own.filter((one) => descriptionOf(one).isData !== true)) {
        const plain = toRuleControl(control, owner);
        const phase = phaseOf(control, policy, policies);
        const step = control.type === 'authentication' ? asLogin(plain) : inPhase(plain, phase);
        ofPolicies.push({ step, control, policy });
      }
      skipped.push(...exempt.map((one) => toRuleControl(one, owner)));
    }
  // A control that is attached twice runs once, for its most trusted owner.
  const isFirst = ({ step: { key } }: PolicyStep, index: number) =>
    ofPolicies.findIndex(({ step }) => step.key === key) === index;
  const ordered = inTurnOrder(ofPolicies.filter(isFirst));
  controls.push(...ordered.filter((one) => !controls.some(({ control }) => control === one.control)));
  return { running: [...ofClass, ...ordered.map(({ step }) => step)], skipped, controls };
}

/** A redirect to another path can name a private link. In ingress-nginx, every redirect precedes authentication. */
function revealsTarget({ filters }: HttpRule, policies: readonly TricksterTrafficNode[]): boolean {
  return filters.some((filter) => filter.type === 'redirect' && filter.path) && !matchesDecodedPath(policies);
}

/** One step applies `proxy_set_header` for the snippets of all policies, so it has a phase only if they agree. */
function phaseOf(
  { type }: AccessControl,
  { settings: { phase } }: TricksterTrafficNode,
  policies: readonly TricksterTrafficNode[],
): Phase | undefined {
  if (type === 'filter' || type === 'rewriter' || type === 'rewrite-target') return phase;
  if (type !== 'snippet-proxy-headers') return undefined;
  const setters = policies.filter(({ settings }) => someField(settings.nginx, setsProxyHeaders));
  const phases = new Set(setters.map(({ settings }) => settings.phase));
  return phases.size === 1 ? [...phases][0] : undefined;
}

function inPhase(step: RuleControl, phase: Phase | undefined): RuleControl {
  return phase ? { ...step, phase } : step;
}

function withSteps(
  rule: HttpRule,
  nodes: readonly FilterNode[],
  { running, skipped }: SelectedControls,
): HttpRule {
  const listed = listedSteps(rule, nodes);
  const steps = orderSteps({
    controls: running.map((control) => withListedPosition(control, listed)),
    listed: listed.filter((step) => !isControl(step) || !running.some(({ key }) => key === step.key)),
    skipsAuthenticator: skipped.length > 0,
  });
  const accessControls = controlsOf(steps).map(({ key }) => key);
  const trusted = [...running, ...skipped].filter(({ owner }) => owner !== 'route');
  return {
    ...rule,
    ...(steps.length > rule.filters.length && { steps }),
    ...(accessControls.length > 0 && { accessControls }),
    // Without an authenticator above the route, there is nothing to withhold.
    ...(trusted.some(authenticates) && {
      trustLevels: Object.fromEntries(trusted.map(({ key, owner }) => [key, owner])),
    }),
  };
}

/** A filter that a policy names too runs once, for the policy. It is marked if that hides its edits from ExternalAuth. */
function withListedPosition(control: RuleControl, listed: readonly RuleStep[]): RuleControl {
  const position = listed.findIndex((step) => isControl(step) && step.key === control.key);
  return position >= 0 && control.phase !== 'Early' && listed.slice(position).some(isExternalAuth)
    ? { ...control, isListedBeforeAuth: true }
    : control;
}

/** The filters of a rule with its ExtensionRefs, as their author has listed them. */
function listedSteps(rule: HttpRule, nodes: readonly FilterNode[]): readonly RuleStep[] {
  if (!nodes.some(({ extension }) => extension)) return stepsOf(rule);
  const unlisted = [...stepsOf(rule)];
  const keys = new Set<string>();
  const take = (type: HttpFilter['type']) =>
    unlisted.splice(
      unlisted.findIndex((step) => step.type === type),
      1,
    );
  const listed = nodes.flatMap((node): readonly RuleStep[] => {
    const { extension } = node;
    if (!extension) return filterTypesOf(node).flatMap(take);
    if (!('key' in extension) || keys.has(extension.key)) return [];
    keys.add(extension.key);
    return [{ ...toRuleControl(extension, 'route'), isListed: true }];
  });
  return [...unlisted, ...listed];
}

function targetsOnlyListeners({ targets }: TricksterTrafficNode): boolean {
  return targets.every(({ kind }) => kind === 'Gateway' || kind === 'ListenerSet');
}

function isExempt({ matches }: HttpRule, { settings }: TricksterTrafficNode): boolean {
  const paths = settings.authentication?.exceptPaths ?? [];
  return matches.every((match) => paths.some((path) => isBelowPath(match.path.value, path)));
}

/**
 * Invariant 6: fail closed. A client that would have been denied must not get in because the control is
 * unusable.
 */
export function closeRule({ index, name, matches, location, grpcWeb }: HttpRule, reason: string): HttpRule {
  return {
    index,
    ...(name !== undefined && { name }),
    ...(location && { location }),
    ...(grpcWeb && { grpcWeb }),
    matches,
    filters: [],
    backends: [],
    timeouts: {},
    refusal: { status: 500, reason },
  };
}

function stagesOf(isRedirect: boolean, keepsPath: boolean): readonly Stage[] {
  return STAGES.filter((stage) => {
    if (stage === 'request') return !keepsPath;
    return !isRedirect || (stage !== 'dispatch' && stage !== 'response');
  });
}

interface ControlsRequest {
  readonly stage: Stage;
  readonly upstreams: UpstreamNames;
  readonly keepsPath: boolean;
}

/** The controls of a policy in one stage, in the order in which they run. */
export function toPolicyControls(
  { id, settings }: Pick<TricksterTrafficNode, 'id' | 'settings'>,
  { stage, upstreams, keepsPath }: ControlsRequest,
  definitions: readonly ControlDefinition[] = CONTROLS,
): readonly AccessControl[] {
  const context: PolicyContext = {
    id,
    name: shownName(parseNamespacedName(id).name),
    settings,
    keepsPath,
    upstreamOf: (target: BackendTarget) => upstreams.errorPages(target),
    addressOf: (service: ServiceSettings<BackendTarget>, key) => toServiceAddress(service, key, upstreams),
  };
  const inStage = definitions.filter((definition) => definition.stage === stage);
  const fields = controlFieldsOf(settings, inStage);
  const absorbed = fields.flatMap(([control, value]) => control.absorbs?.(value) ?? []);
  return [
    ...fields.flatMap(([control, value]) =>
      absorbed.includes(control.field) ? [] : control.build(value, context),
    ),
    ...inStage.flatMap((definition) => definition.derive?.(context) ?? []),
  ];
}

/** A client that is redirected to the same host and path over https is rewritten on that second request. */
function comesBack({ filters }: Pick<HttpRule, 'filters'>): boolean {
  return filters.some(
    (filter) => filter.type === 'redirect' && !filter.path && filter.hostname === undefined,
  );
}

function matchesDecodedPath(policies: readonly TricksterTrafficNode[]): boolean {
  return policies.flatMap(({ settings }) => settings.nginx?.matchDecodedPath ?? []).at(-1) === true;
}

function withPathDecoding(rule: HttpRule, policies: readonly TricksterTrafficNode[]): HttpRule {
  if (!matchesDecodedPath(policies)) return rule;
  const filters = rule.filters.some(isPathRedirect)
    ? rule.filters.map((one) => (isPathRedirect(one) ? { ...one, keepsAuthority: true } : one))
    : rule.filters;
  return { ...rule, filters, matchesDecodedPath: true };
}

function isPathRedirect(filter: HttpFilter): boolean {
  return filter.type === 'redirect' && (filter.scheme ?? filter.hostname ?? filter.port) === undefined;
}

type Group = 'compression' | 'redirects' | 'telemetry';

const COMPRESSED_TYPES =
  `text/html text/css text/plain text/javascript text/xml text/x-component application/javascript
  application/x-javascript application/json application/xml application/xhtml+xml application/atom+xml application/rss+xml
  application/x-web-app-manifest+json application/vnd.ms-fontobject application/x-font-ttf font/opentype image/svg+xml
  image/x-icon`.split(/\s+/);

/**
 * Applies the policy settings other than access control to a rule. Policies are ordered least specific first,
 * and the last value of each field wins.
 */
function withRuleSettings(
  rule: HttpRule,
  policies: readonly TricksterTrafficNode[],
  optionalTelemetry: boolean,
): HttpRule {
  const merged = <G extends Group>(group: G): TrafficSettings[G] | undefined =>
    policies.reduce<TrafficSettings[G] | undefined>(
      (all, { settings }) => (settings[group] ? { ...all, ...settings[group] } : all),
      undefined,
    );
  const compression = merged('compression');
  const redirects = merged('redirects');
  const wanted = merged('telemetry');
  const hasNginxCors = policies.some(({ settings }) => settings.nginx?.cors === true);
  if (!compression && !redirects && !wanted && !hasNginxCors) return rule;
  // The owner of a route must not be able to hide requests that the operator has chosen to record.
  const telemetry = optionalTelemetry ? wanted : { ...wanted, accessLog: true, tracing: true };
  return {
    ...rule,
    filters: rule.filters.flatMap((filter) =>
      filter.type === 'cors' && hasNginxCors
        ? [{ ...filter, isNginxStyle: true }]
        : updateFilter(filter, { ...redirects, ...telemetry }),
    ),
    ...(compression && compression.codings?.length !== 0 && { compression: toCompression(compression) }),
    ...(telemetry?.accessLog === false && { isUnlogged: true }),
  };
}

function updateFilter(
  filter: HttpFilter,
  {
    tracing,
    trustIncomingSpan,
    relative,
    keepTrailingSlash,
  }: NonNullable<TrafficSettings['redirects'] & TrafficSettings['telemetry']>,
): readonly HttpFilter[] {
  if (filter.type === 'trace')
    return tracing === false ? [] : [{ ...filter, ...(trustIncomingSpan === false && { isRoot: true }) }];
  if (filter.type !== 'redirect' || filter.hostname !== undefined) return [filter];
  if (!filter.path) return [{ ...filter, ...(keepTrailingSlash === false && { dropsTrailingSlash: true }) }];
  const isRelative = relative === true && !filter.scheme && filter.port === undefined;
  return [{ ...filter, ...(isRelative && { isRelative }) }];
}

function toCompression({
  codings = ['zstd', 'br', 'gzip'],
  contentTypes = COMPRESSED_TYPES,
  minSize = '',
}: NonNullable<TrafficSettings['compression']>): Compression {
  return {
    codings,
    contentTypes: contentTypes.map((type) => type.toLowerCase()),
    minBytes: parseSize(minSize) ?? 256,
  };
}

type Extension = NonNullable<FilterNode['extension']>;

function extensionsOf({ index }: HttpRule, { ofRules }: Guards): readonly Extension[] {
  return ofRules?.[index]?.filters.flatMap(({ extension }) => extension ?? []) ?? [];
}

/** A filter that cannot run must not be skipped (HTTPRouteFilter.ExtensionRef). */
function filterRefusalOf(
  extensions: readonly Extension[],
  policies: readonly TricksterTrafficNode[],
  { allowsFilters }: Guards,
): string | undefined {
  if (allowsFilters) return extensions.find((one) => 'reason' in one)?.message;
  return extensions.length > 0 || policies.some(({ settings }) => settings.filters)
    ? FILTERS_DISABLED
    : undefined;
}

/** The owner of one Service must not be able to stop the requests for the other backends of a rule. */
function closeBackends(rule: HttpRule, closing: NonNullable<RuleTraffic['closedBackends']>): HttpRule {
  const backends = rule.backends.map((backend, index) => {
    const policy = closing[index];
    const reason = policy && refusalOf({ policies: [policy] });
    return reason === undefined
      ? backend
      : { weight: backend.weight, filters: [], refusal: { status: 500, reason } as const };
  });
  return { ...rule, backends };
}

/** Why a rule fails closed. */
function refusalOf({ policies, refusal }: Pick<RuleTraffic, 'policies' | 'refusal'>): string | undefined {
  const closing = policies.find(({ closes }) => closes);
  return (
    refusal ??
    (closing && `TricksterTrafficPolicy ${closing.id} cannot be applied: ${closing.refused?.message ?? ''}`)
  );
}
