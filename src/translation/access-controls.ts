import type { Stage } from '../apis/controls/control-definition.js';
import { CLASS_CONTROLS } from '../graph/nodes/class-controls.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { RuleTraffic } from '../graph/policies/trickster-traffic/trickster-traffic-resolver.js';
import type { AccessControl } from '../ir/access-control.js';
import type { HttpRule } from '../ir/http.js';
import { isBelowPath } from '../formats/http/is-below-path.js';
import { identityHeadersOf } from './authentication.js';
import { comesBack } from './comes-back.js';
import { toPolicyControls } from './controls/policy-controls.js';
import {
  toProxyHeaderControls,
  toSnippetControls,
  toUnderscoreFilters,
  withSnippetsLast,
} from './nginx-controls.js';
import { withRuleSettings } from './rule-settings.js';
import { UpstreamNames, type UpstreamRequest } from './upstream-request.js';

export interface GuardedRules {
  readonly rules: readonly HttpRule[];
  /** The controls that policies produced. One may occur several times. */
  readonly controls: readonly AccessControl[];
  /** The Services that these controls call. */
  readonly requests: readonly UpstreamRequest[];
}

/** The access controls that run before the rules of a route. */
interface Guards {
  /** The keys of the class's controls. */
  readonly ofClass: readonly string[] | undefined;
  readonly ofPolicies: readonly RuleTraffic[];
  readonly optionalTelemetry?: boolean | undefined;
  /** The route serves nothing but ACME HTTP-01 tokens. */
  readonly isChallengeSolver?: boolean;
}

const AUTHENTICATORS = 'authenticators/';

/**
 * Adds to each rule the keys of all controls that run before it: class, Gateway, route, rule. No level
 * overrides another.
 */
export function guardRules(
  rules: readonly HttpRule[],
  { ofClass = [], ofPolicies, optionalTelemetry = false, isChallengeSolver = false }: Guards,
): GuardedRules {
  if (ofClass.length === 0 && ofPolicies.length === 0) return { rules, controls: [], requests: [] };
  const controls: AccessControl[] = [];
  // A control is shared by all Gateways, so no Gateway setting affects the upstreams that it calls.
  const upstreams = new UpstreamNames({ routingMode: 'endpoint' });
  const policiesOf = new Map(ofPolicies.map(({ index, policies }) => [index, policies]));
  const guarded = rules.map((rule): HttpRule => {
    if (rule.refusal) return rule;
    const policies = policiesOf.get(rule.index) ?? [];
    const closing = policies.find(({ closes }) => closes);
    if (closing) return closeRule(rule, closing);
    const inStages = (...stages: readonly Stage[]): readonly AccessControl[] =>
      policies.flatMap((policy) => stages.flatMap((stage) => toPolicyControls(policy, stage, upstreams)));
    const pages = inStages('errors');
    // A redirect requires no authentication, least of all one to https: the password would be sent in clear
    // text first.
    const isRedirect = rule.filters.some(({ type }) => type === 'redirect');
    // A certificate authority has no credentials. A policy of the route's own could rewrite the path, so it ends the exemption.
    const isChallenge = isChallengeSolver && policies.every(targetsOnlyListeners);
    const own = withSnippetsLast(policies).flatMap((policy) => {
      const all = [...toSnippetControls(policy, rule), ...toPolicyControls(policy, 'access', upstreams)];
      if (isRedirect) return all.filter(({ type }) => type !== 'authentication');
      if (isChallenge) return all.flatMap(withoutAuthentication);
      return isExempt(rule, policy) ? all.flatMap(withoutCredentials) : all;
    });
    const dispatch: readonly Stage[] = isRedirect ? [] : ['dispatch'];
    const rewrite: readonly Stage[] = [
      ...(comesBack(rule) ? [] : (['request'] as const)),
      ...(isRedirect ? [] : (['response'] as const)),
    ];
    const dispatchers = inStages(...dispatch);
    const rewriters = [...inStages(...rewrite), ...toProxyHeaderControls(policies)];
    const first = toUnderscoreFilters(policies);
    controls.push(...first, ...pages, ...own, ...dispatchers, ...rewriters);
    const keys = (some: readonly AccessControl[]): readonly string[] => some.map(({ key }) => key);
    const classKeys =
      isRedirect || isChallenge ? ofClass.filter((key) => !key.startsWith(AUTHENTICATORS)) : ofClass;
    const accessControls = [
      ...keys(first),
      ...keysInStages(classKeys, ['errors']),
      ...keys(pages),
      ...keysInStages(classKeys, ['access']),
      ...keys(own),
      ...keysInStages(classKeys, dispatch),
      ...keys(dispatchers),
      ...keysInStages(classKeys, rewrite),
      ...keys(rewriters),
    ];
    const set = withRuleSettings(rule, policies, optionalTelemetry);
    return accessControls.length === 0 ? set : { ...set, accessControls };
  });
  return { rules: guarded, controls, requests: upstreams.requests };
}

const STAGE_OF_SECTION = new Map(CLASS_CONTROLS.map(({ section, stage }) => [section, stage]));

/** Selects from the keys of a class's controls, which are `section/name`. */
function keysInStages(keys: readonly string[], stages: readonly Stage[]): readonly string[] {
  return keys.filter((key) =>
    stages.includes(STAGE_OF_SECTION.get(key.slice(0, key.indexOf('/'))) ?? 'access'),
  );
}

function targetsOnlyListeners({ targets }: TricksterTrafficNode): boolean {
  return targets.every(({ kind }) => kind === 'Gateway' || kind === 'ListenerSet');
}

/** Also drops the addresses that `satisfy: any` accepts instead of credentials. */
function withoutAuthentication(control: AccessControl): readonly AccessControl[] {
  return control.type === 'authentication'
    ? withoutCredentials(control).filter(({ type }) => type !== 'ip-acl')
    : [control];
}

function isExempt({ matches }: HttpRule, { settings }: TricksterTrafficNode): boolean {
  const paths = settings.authentication?.exceptPaths ?? [];
  return matches.every((match) => paths.some((path) => isBelowPath(match.path.value, path)));
}

/** An address list that can replace credentials still applies where no credentials are required. */
function withoutCredentials(control: AccessControl): readonly AccessControl[] {
  if (control.type !== 'authentication') return [control];
  const addresses = control.ways.filter((way) => way.type === 'ip-acl');
  const headers = control.ways.flatMap(identityHeadersOf);
  const key = control.key.replace('authentication/', 'identity-removal/');
  if (control.ways.some(({ type }) => type === 'oidc'))
    return [...addresses, { key, type: 'identity-removal', headers, hasSessions: true }];
  return headers.length === 0 ? addresses : [...addresses, { key, type: 'identity-removal', headers }];
}

/**
 * Invariant 6: fail closed. A client that would have been denied must not get in because the control is
 * unusable.
 */
function closeRule({ index, name, matches }: HttpRule, { id, refused }: TricksterTrafficNode): HttpRule {
  const reason = `TricksterTrafficPolicy ${id} cannot be applied: ${refused?.message ?? ''}`;
  return {
    index,
    ...(name !== undefined && { name }),
    matches,
    filters: [],
    backends: [],
    timeouts: {},
    refusal: { status: 500, reason },
  };
}
