import { shownName } from '../apis/ingress/implied-names.js';
import type { IpAclSettings } from '../graph/policies/trickster-traffic/ip-acl-settings.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { RuleTraffic } from '../graph/policies/trickster-traffic/trickster-traffic-resolver.js';
import type { AccessControl, ErrorPageSet, IpAcl, RateLimit, ResponseRate } from '../ir/access-control.js';
import type { HttpRule } from '../ir/http.js';
import { parseDuration } from '../util/text/duration.js';
import { liesBelow } from '../formats/http/lies-below.js';
import { parseSize } from '../util/text/size.js';
import { identityHeadersOf, toAuthentication } from './authentication.js';
import {
  toProxyHeaderControls,
  toSnippetControls,
  toUnderscoreFilters,
  withSnippetsLast,
} from './nginx-controls.js';
import { PLAIN_TEXT, toResponse, toCopies } from './policy-responses.js';
import { comesBack, toRewriters } from './rewriters.js';
import { withRuleSettings } from './rule-settings.js';
import { UpstreamNames, type UpstreamRequest } from './upstream-request.js';

/** The access controls that a policy makes, in the order in which they are asked. */
function toAccessControls(
  { id, settings }: TricksterTrafficNode,
  upstreams: UpstreamNames,
): readonly AccessControl[] {
  const { ipAcl, denyHeaders, authentication, nginx } = settings;
  const isEnough = authentication?.satisfy === 'any';
  // With `any` an address can stand for credentials. Not one that no list names: nobody would have to show any.
  const acl = ipAcl && toIpAcl(`ip-acl/${id}`, isEnough ? { default: 'deny', ...ipAcl } : ipAcl);
  const parts = {
    key: `authentication/${id}`,
    upstreams,
    addresses: isEnough ? acl : undefined,
    snippet: nginx?.auth,
  };
  return [
    ...(acl && !isEnough ? [acl] : []),
    ...(denyHeaders ? [{ key: `header-acl/${id}`, type: 'header-acl', deny: denyHeaders } as const] : []),
    // Before authentication: who guesses passwords is slowed down.
    ...toLimits(id, settings),
    ...(authentication ? [toAuthentication(authentication, parts)] : []),
  ];
}

function toLimits(id: string, settings: TricksterTrafficNode['settings']): readonly AccessControl[] {
  const { rateLimits = [], requestBody, responseRate } = settings;
  const maxBytes = parseSize(requestBody?.maxSize ?? '');
  return [
    ...rateLimits.map((limit, index) => toRateLimit(`rate-limit/${id}/${index}`, limit)),
    ...(maxBytes === undefined ? [] : [{ key: `body-limit/${id}`, type: 'body-limit', maxBytes } as const]),
    ...(responseRate ? [toResponseRate(`response-rate/${id}`, responseRate)] : []),
  ];
}

/** They come before everything that refuses: it is what the refused see. */
function toErrorPages(
  { id, settings }: TricksterTrafficNode,
  upstreams: UpstreamNames,
): readonly ErrorPageSet[] {
  if (!settings.errorPages) return [];
  const pages = settings.errorPages.map(({ statuses, service, setHeaders = {}, body, ...page }) => ({
    statuses,
    ...(service && {
      service: {
        upstream: upstreams.http(service),
        setHeaders: Object.entries(setHeaders).map(([name, value]) => ({ name, value })),
      },
    }),
    contentType: page.contentType ?? PLAIN_TEXT,
    ...(body !== undefined && { body }),
    replacesBackends: page.replaceBackends ?? false,
  }));
  return [{ key: `error-pages/${id}`, type: 'error-pages', pages }];
}

/** What is left out holds as in the configuration file. */
function toIpAcl(key: string, settings: IpAclSettings): IpAcl {
  const { allow, deny = [], match = 'longest', source = 'client_ip', status = 403 } = settings;
  return {
    key,
    type: 'ip-acl',
    allow: allow ?? [],
    deny,
    match,
    default: settings.default ?? (allow ? 'deny' : 'allow'),
    source,
    action: 'reject',
    status,
  };
}

type RateLimitSettings = NonNullable<TricksterTrafficNode['settings']['rateLimits']>[number];

function toRateLimit(key: string, settings: RateLimitSettings): RateLimit {
  const { keys = ['client_ip'], limit = 0, window = '1m', connections = 0, status = 429 } = settings;
  const { exceptAddresses } = settings;
  return {
    key,
    type: 'rate-limit',
    name: shownName(key.split('/').slice(2).join('-')),
    keys,
    requests: limit,
    windowMs: parseDuration(window) ?? 60_000,
    connections,
    ...(exceptAddresses && { exceptAddresses }),
    status,
    headers: true,
  };
}

function toResponseRate(
  key: string,
  { maxPerSecond, after = '0' }: NonNullable<TricksterTrafficNode['settings']['responseRate']>,
): ResponseRate {
  const [bytesPerSecond = 0, afterBytes = 0] = [parseSize(maxPerSecond), parseSize(after)];
  return { key, type: 'response-rate', bytesPerSecond, afterBytes };
}

export interface GuardedRules {
  readonly rules: readonly HttpRule[];
  /** Those that policies have made; one may be there several times. */
  readonly controls: readonly AccessControl[];
  /** Services that those ask. */
  readonly requests: readonly UpstreamRequest[];
}

/** What stands before the rules of a route. */
interface Guards {
  /** Keys of those of the class. */
  readonly ofClass: readonly string[] | undefined;
  readonly ofPolicies: readonly RuleTraffic[];
  readonly optionalTelemetry?: boolean | undefined;
  /** The route serves nothing but ACME HTTP-01 tokens. */
  readonly isChallengeSolver?: boolean;
}

const PAGES = 'error_pages';
/** They act on what was let in. */
const LAST = new Set(['request_rewriters', 'rules']);
const AUTHENTICATORS = 'authenticators';

/** Rules with the keys of all that is asked before them: class, Gateway, route, rule. None replaces another. */
export function guardRules(
  rules: readonly HttpRule[],
  { ofClass = [], ofPolicies, optionalTelemetry = false, isChallengeSolver = false }: Guards,
): GuardedRules {
  if (ofClass.length === 0 && ofPolicies.length === 0) return { rules, controls: [], requests: [] };
  const controls: AccessControl[] = [];
  // A control is the same one behind every Gateway, so nothing of them shapes whom it asks.
  const upstreams = new UpstreamNames({ routingMode: 'endpoint' });
  const policiesOf = new Map(ofPolicies.map(({ index, policies }) => [index, policies]));
  const guarded = rules.map((rule): HttpRule => {
    if (rule.refusal) return rule;
    const policies = policiesOf.get(rule.index) ?? [];
    const closing = policies.find(({ closes }) => closes);
    if (closing) return closeRule(rule, closing);
    const pages = policies.flatMap((policy) => toErrorPages(policy, upstreams));
    // Nobody signs in to be sent elsewhere, least of all to https: the password would have been sent before.
    const isRedirect = rule.filters.some(({ type }) => type === 'redirect');
    // A certificate authority has no credentials. A policy of the route's own could rewrite the path, so it ends the exemption.
    const isChallenge = isChallengeSolver && policies.every(targetsOnlyListeners);
    const own = withSnippetsLast(policies).flatMap((policy) => {
      const all = [...toSnippetControls(policy, rule), ...toAccessControls(policy, upstreams)];
      if (isRedirect) return all.filter(({ type }) => type !== 'authentication');
      if (isChallenge) return all.flatMap(withoutAuthentication);
      return isExempt(rule, policy) ? all.flatMap(withoutCredentials) : all;
    });
    const copies = isRedirect
      ? []
      : policies.flatMap((policy) => [...toCopies(policy, upstreams), ...toResponse(policy)]);
    const rewriters = [
      ...policies.flatMap((policy) => toRewriters(policy, rule)),
      ...toProxyHeaderControls(policies),
    ];
    const first = toUnderscoreFilters(policies);
    controls.push(...first, ...pages, ...own, ...copies, ...rewriters);
    const keys = (some: readonly AccessControl[]): readonly string[] => some.map(({ key }) => key);
    const sectionsOfClass = (test: (section: string) => boolean): readonly string[] =>
      ofClass.filter((key) => test(key.slice(0, key.indexOf('/'))));
    const others = new Set([PAGES, ...LAST, ...(isRedirect || isChallenge ? [AUTHENTICATORS] : [])]);
    const accessControls = [
      ...keys(first),
      ...sectionsOfClass((section) => section === PAGES),
      ...keys(pages),
      ...sectionsOfClass((section) => !others.has(section)),
      ...keys(own),
      ...keys(copies),
      ...sectionsOfClass((section) => LAST.has(section) && !comesBack(rule)),
      ...keys(rewriters),
    ];
    const set = withRuleSettings(rule, policies, optionalTelemetry);
    return accessControls.length === 0 ? set : { ...set, accessControls };
  });
  return { rules: guarded, controls, requests: upstreams.requests };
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
  return matches.every((match) => paths.some((path) => liesBelow(match.path.value, path)));
}

/** Addresses that stand for credentials still count where none are asked for. */
function withoutCredentials(control: AccessControl): readonly AccessControl[] {
  if (control.type !== 'authentication') return [control];
  const addresses = control.ways.filter((way) => way.type === 'ip-acl');
  const headers = control.ways.flatMap(identityHeadersOf);
  const key = control.key.replace('authentication/', 'identity-removal/');
  return headers.length === 0 ? addresses : [...addresses, { key, type: 'identity-removal', headers }];
}

/** Invariant 6: who would have been kept out must not get in because nobody can tell any more. */
function closeRule({ index, name, matches }: HttpRule, { id, refused }: TricksterTrafficNode): HttpRule {
  const reason = `TricksterTrafficPolicy ${id} cannot be honoured: ${refused?.message ?? ''}`;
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
