/**
 * Converts the HTTP routers of one listener to rules. Traefik tries all routers of an entry point, and the gateway only the
 * rules of one hostname. So each hostname gets every alternative that can match it, and the rest get a route without one.
 */

import { Conversion, describe, type NamespacedObject, policyProblemOf } from '../../conversion.js';
import {
  closedBy,
  type ConvertedRule,
  convertSteps,
  NO_BACKEND,
  type RuleListener,
} from '../../convert-rule.js';
import type { Match } from '../precedence.js';
import { type Candidate, covers, inOrder, mayOverlap } from './order.js';
import type { Router } from './routers.js';
import { type Selector, toSelector, withListMembers } from './selector.js';

export interface HttpRouter extends Router {
  /** Set for an Ingress or HTTPRoute of the same Traefik, which is not converted with the IngressRoutes. */
  readonly foreign?: 'restricted' | 'open';
}

export interface HostRule {
  readonly source: NamespacedObject;
  /** `''` stands for the hosts that no rule names. */
  readonly hostname: string;
  readonly converted: ConvertedRule;
}

interface Alternative extends Selector {
  readonly router: HttpRouter;
}

interface Entry extends Candidate {
  readonly router: HttpRouter;
  readonly clients: readonly string[] | undefined;
  readonly hostname: string | undefined;
  readonly isSegmentPrefix?: boolean;
  /** Responds with this status in place of the router. */
  readonly refusal?: number;
}

/** A negated class other than that of a segment. */
const EXCLUDING_CLASS = /\[\^(?!\/\])/;

export function convertHttpRouters(
  routers: readonly HttpRouter[],
  listener: RuleListener,
): readonly HostRule[] {
  const alternatives = routers.flatMap(alternativesOf).sort(byPriority);
  const rankOf = new Map(alternatives.map((one, rank) => [one, rank]));
  const named = Map.groupBy(alternatives, ({ hostname = '' }) => hostname);
  const unnamed = named.get('') ?? [];
  const convert = ruleConverter(listener);
  return [...named].flatMap(([hostname, own]) => {
    const others = hostname === '' ? [] : unnamed.filter(({ hasHost }) => hasHost(hostname));
    const all = [...own, ...others]
      .sort((a, b) => (rankOf.get(a) ?? 0) - (rankOf.get(b) ?? 0))
      .map((one) => (hostname === '' ? withHostHeader(one) : one));
    const entries = withFallback(
      withListRefusals(reachable(all, hostname), convert).flatMap((one) => withSegmentPrefix(one, convert)),
    );
    const { matches, takers } = inOrder(entries);
    // As a pattern, a prefix of segments would only repeat the next entry.
    const placed = [...matches].filter(
      ([entry, match]) => entry.isSegmentPrefix !== true || match === entry.match,
    );
    return placed.map(([entry, match]) => {
      const { source, path, conversion } = entry.router;
      const reason = takers.has(entry)
        ? 'would take requests from a route with a higher priority: shorten the patterns of its host'
        : (sharingProblem(entry, entries) ?? queryProblem(entry, entries, convert));
      if (reason === undefined) return { source, hostname, converted: convert(entry, match) };
      conversion.workspace.reportClosed(source, `${path} ${reason}`);
      return { source, hostname, converted: closedBy(convert(entry, match), source) };
    });
  });
}

/** Alternatives that differ only in their `ClientIP` are joined. */
function alternativesOf(router: HttpRouter): readonly Alternative[] {
  const { source, path, conversion, tls } = router;
  const selectors = router.alternatives.flatMap(
    (conditions) =>
      toSelector(conditions, (problem) => {
        if (!router.foreign) conversion.close(source, `${path}.match ${problem}`);
      }) ?? [],
  );
  const groups = Map.groupBy(selectors, ({ hostname, hostPattern, match, clients }) =>
    JSON.stringify([hostname, hostPattern, match, clients === undefined]),
  );
  const alternatives = [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((first) => ({
      ...first,
      router,
      clients: first.clients && group.flatMap(({ clients = [] }) => clients),
    })),
  );
  if (alternatives.length === 0 && !router.foreign)
    conversion.workspace.report(source, `${path} matches no request`);
  if (alternatives.some(({ clients }) => clients))
    conversion.workspace.report(
      source,
      `${path}.match has a ClientIP, which becomes an ipACL: other clients get 403`,
    );
  if (tls?.hasClosingOption !== true) return alternatives;
  // The handshake precedes every router, so a TLSOption restricts all requests for its hosts.
  const ofHosts = router.alternatives
    .map((conditions) => conditions.filter(({ subject, isNegated }) => subject === 'host' && !isNegated))
    .filter(({ length }) => length > 0);
  return [
    ...alternativesOf({ ...router, tls: undefined, priority: Infinity, alternatives: ofHosts }),
    ...alternatives,
  ];
}

/** Traefik's order among equal priorities is undefined, so the router that seems to restrict more comes first. */
function byPriority(a: Alternative, b: Alternative): number {
  const [first, second] = [a.router, b.router];
  if (first === second) return Number(a.clients !== undefined) - Number(b.clients !== undefined);
  if (first.priority !== second.priority) return first.priority > second.priority ? -1 : 1;
  return (
    second.conversion.blockers.size - first.conversion.blockers.size ||
    second.middlewares.length - first.middlewares.length ||
    titleOf(first).localeCompare(titleOf(second), 'en')
  );
}

function titleOf({ source, path }: Router): string {
  return `${path} of ${describe(source)}`;
}

function withHostHeader(alternative: Alternative): Entry {
  const { match, hostPattern: value } = alternative;
  if (value === undefined) return alternative;
  const headers = [{ type: 'RegularExpression' as const, name: 'Host', value }, ...(match.headers ?? [])];
  return { ...alternative, match: { ...match, headers } };
}

/** Leaves out the entries that get no request, and reports those that get other requests than in Traefik. */
function reachable(all: readonly Entry[], hostname: string): readonly Entry[] {
  const host = hostname || 'other hosts';
  const kept: Entry[] = [];
  const needed = new Set<Entry>();
  for (const entry of all) {
    const { router } = entry;
    const hider = kept.find((higher) => higher.router.foreign !== 'open' && covers(higher, entry));
    if (!router.foreign) {
      const rivals = kept
        .slice(0, hider && kept.indexOf(hider) + 1)
        .filter((higher) => higher.router !== router && mayOverlap(higher, entry));
      for (const higher of rivals) reportOverlap(higher, router, host);
      for (const higher of rivals.filter((one) => one.router.foreign === 'restricted')) needed.add(higher);
      if (hider && (entry.hostname ?? '') === hostname) reportHidden(router, hider.router, host);
    }
    if (!hider) kept.push(entry);
  }
  reportSharedHost(
    kept.map(({ router }) => router),
    hostname,
  );
  return kept.filter((entry) => !entry.router.foreign || needed.has(entry));
}

/** A host has one address, so the routes that are converted in another run or for another Gateway must share it. */
function reportSharedHost(routers: readonly HttpRouter[], hostname: string): void {
  const own = routers.find(({ foreign, redirect }) => !foreign && !redirect);
  if (!own || hostname === '') return;
  const { workspace } = own.conversion;
  const { hasOwnAddress } = workspace.settings;
  for (const { source } of routers.filter(({ foreign }) => foreign)) {
    const isIngress = source.kind === 'Ingress';
    const fix = hasOwnAddress
      ? `pass --gateway-class trickster${isIngress ? ' to this run and to that for the Ingresses' : ''}`
      : 'convert the Ingresses to the same class';
    const message = `shares ${hostname} with ${describe(own.source)}, whose new Gateway does not serve it: ${fix}`;
    if (hasOwnAddress) workspace.reportClosed(source, message);
    else if (isIngress) workspace.report(source, message);
  }
}

function reportHidden(router: Router, hider: Router, host: string): void {
  if ((hider.source === router.source && hider.path === router.path) || hider.redirect) return;
  const { source, path, conversion } = router;
  const message = `${path} loses requests on ${host} to ${titleOf(hider)}, which comes first`;
  if (hider.conversion.blockers.size === 0) conversion.workspace.report(source, message);
  else conversion.workspace.reportClosed(source, `${message} and is closed: fix that first`);
}

function reportOverlap({ router: higher, clients }: Entry, lower: Router, host: string): void {
  const { workspace } = lower.conversion;
  if (higher.foreign === 'restricted')
    workspace.reportClosed(
      higher.source,
      `may restrict requests that ${describe(lower.source)} would get on ${host}, so they are closed: add its converted rules to the new Gateway, and delete the closed ones`,
    );
  else if (higher.foreign)
    workspace.report(
      lower.source,
      `${lower.path} takes requests that Traefik sends to ${describe(higher.source)}`,
    );
  else if (clients)
    workspace.reportClosed(
      higher.source,
      `${higher.path}.match has a ClientIP, so other clients get 403 instead of ${titleOf(lower)}: join both in a policy with authentication.satisfy, or use two hostnames`,
    );
  else if (higher.priority === lower.priority)
    workspace.report(
      lower.source,
      `${lower.path} now always loses to ${titleOf(higher)}, which has the same priority`,
    );
}

/** Whether `lower` would serve requests of `higher` without one of its restrictions. */
function evades(lower: Entry, higher: Entry, convert: RuleConverter): boolean {
  if (lower.refusal !== undefined || !mayOverlap(higher, lower)) return false;
  const { guards, isClosed } = convert(lower, lower.match);
  return !isClosed && convert(higher, higher.match).guards.some((guard) => !guards.includes(guard));
}

/** Traefik accepts any line of a repeated header. Such a request is refused if it would evade a restriction here. */
function withListRefusals(entries: readonly Entry[], convert: RuleConverter): readonly Entry[] {
  return entries.flatMap((entry, index) => {
    const match = withListMembers(entry.match);
    const isEvaded =
      JSON.stringify(match) !== JSON.stringify(entry.match) &&
      entries.slice(index + 1).some((lower) => evades(lower, entry, convert));
    return isEvaded ? [entry, { ...entry, match, refusal: 400 }] : [entry];
  });
}

/** Traefik accepts any value of a repeated parameter, and a match of an HTTPRoute sees only the first. */
function queryProblem(entry: Entry, all: readonly Entry[], convert: RuleConverter): string | undefined {
  const rival = all
    .slice(0, all.indexOf(entry))
    .find((one) => one.match.queryParams && evades(entry, one, convert));
  return (
    rival &&
    `would get requests of ${titleOf(rival.router)} that repeat a query parameter: give both the same restrictions, or separate their paths`
  );
}

/** Only a prefix of whole segments can be replaced by a URLRewrite filter, which keeps the escapes of the path. */
function withSegmentPrefix(entry: Entry, convert: RuleConverter): readonly Entry[] {
  const { type, start } = entry.paths;
  if (type !== 'prefix' || /[/.]$/.test(start)) return [entry];
  const match: Match = { ...entry.match, path: { type: 'PathPrefix', value: start } };
  const replacesPrefix = JSON.stringify(convert(entry, match).rule).includes('"ReplacePrefixMatch"');
  return replacesPrefix ? [{ ...entry, match, isSegmentPrefix: true }, entry] : [entry];
}

/**
 * Traefik matches the normalized path, so `//admin` does not evade `!PathPrefix("/admin")`. The gateway also checks the
 * normalized path, but refuses the request only if that path has a rule without a backend.
 */
function withFallback(entries: readonly Entry[]): readonly Entry[] {
  const excluding = entries.find(
    ({ paths }) => paths.pattern.includes('(?!') || EXCLUDING_CLASS.test(paths.pattern),
  );
  const everything = toSelector([], () => undefined);
  if (!excluding || !everything || entries.some((entry) => covers(entry, everything))) return entries;
  return [...entries, { ...everything, router: excluding.router, refusal: 404 }];
}

/** On the shared address, one namespace owns a hostname, and its rules would get the requests of the others. */
function sharingProblem(entry: Entry, all: readonly Entry[]): string | undefined {
  const { source, conversion } = entry.router;
  if (conversion.workspace.settings.sharesHosts) return undefined;
  const rival = all
    .slice(0, all.indexOf(entry))
    .find(
      (one) => one.router.source.metadata.namespace !== source.metadata.namespace && mayOverlap(one, entry),
    );
  return (
    rival &&
    `shares a host with ${describe(rival.router.source)}: use the class trickster-dedicated, or set cross_namespace_paths in the configuration file`
  );
}

type RuleConverter = (entry: Entry, match: Match) => ConvertedRule;

/** A router without a host has the same rule on many hostnames, so each rule is converted once. */
function ruleConverter(listener: RuleListener): RuleConverter {
  const known = new Map<string, ConvertedRule>();
  return (entry, match) => {
    const key = JSON.stringify([
      titleOf(entry.router),
      entry.router.source.apiVersion,
      entry.clients,
      entry.refusal,
      match,
    ]);
    const converted = known.get(key) ?? convertEntry(entry, match, listener);
    known.set(key, converted);
    return converted;
  };
}

function convertEntry(
  { router, clients, refusal }: Entry,
  match: Match,
  listener: RuleListener,
): ConvertedRule {
  const matches = [match];
  if (refusal !== undefined)
    return { rule: { matches }, policies: [{ answer: { status: refusal } }], guards: [], isClosed: false };
  const { source, path, middlewares, backends, conversion: common } = router;
  const conversion = new Conversion(common.workspace, common.target);
  for (const blocker of [...common.blockers, ...listener.conversion.blockers])
    conversion.blockers.add(blocker);
  if (clients) {
    const list = { ipACL: { allow: clients, default: 'deny', source: 'peer' } };
    const problem = policyProblemOf(list);
    if (problem === undefined) conversion.addPolicy(list);
    else conversion.close(source, `${path}.match has an invalid ClientIP: ${problem}`);
  }
  for (const policy of common.policies) conversion.addPolicy(policy);
  const requestRedirect = router.redirect?.(match.method);
  const converted = convertSteps(
    { matches, ...(requestRedirect && { filters: [{ type: 'RequestRedirect', requestRedirect }] }) },
    { route: source, path, conversion },
    {
      listener,
      middlewares,
      matches,
      settings: { ...backends },
      inherited: [],
    },
  );
  const guards = converted.guards.filter((guard) => guard !== NO_BACKEND || !backends.backendRefs);
  return { ...converted, guards, counters: path };
}
