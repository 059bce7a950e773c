/** Applies Traefik's matching and precedence to the converted rules of routes. */

import { keyOf } from '../../../control-plane/apis/meta.js';
import type { Route, RouteAttachment } from '../attachments.js';
import { describe, type Workspace } from '../conversion.js';
import { closedBy, type ConvertedRule } from '../convert-rule.js';
import { hostsOn, keepPrecedence, type RankedRule } from './precedence.js';
import { findRefusedPattern, priorityOf, withMethodPrefix, withWholePatterns } from './route-matches.js';

/** The rules of a route as they are served on one listener. */
export interface Variant {
  readonly route: Route;
  readonly attachment: RouteAttachment;
  readonly rules: readonly ConvertedRule[];
}

export function rankRoutes(
  variants: readonly Variant[],
  workspace: Workspace,
): ReadonlyMap<Variant, readonly ConvertedRule[]> {
  const ranked = new Map(variants.map((variant) => [variant, rankedRulesOf(variant)]));
  const rankings = keepPrecedence([...ranked.values()].flat(), workspace.settings.sharesHosts);
  return new Map(
    variants.map((variant) => {
      const { route } = variant;
      if (route.kind === 'GRPCRoute') return [variant, grpcRulesOf(route, variant.rules, workspace)];
      const rules = variant.rules.map((converted, index) => {
        const rule = ranked.get(variant)?.[index];
        const ranking = rule && rankings.get(rule);
        if (!ranking || route.kind !== 'HTTPRoute') return converted;
        const path = `spec.rules[${index}]`;
        const refused = (route.spec.rules[index]?.matches ?? []).flatMap(
          (match) => findRefusedPattern(match) ?? [],
        );
        const reasons = [
          ...ranking.exposures,
          ...refused.map((one) => `has the pattern ${one}, which Traefik refuses`),
        ];
        for (const message of ranking.differences) workspace.report(route, `${path} ${message}`);
        for (const message of reasons) workspace.reportClosed(route, `${path} ${message}`);
        const result = { ...converted, rule: { ...converted.rule, matches: ranking.matches } };
        return reasons.length > 0 ? closedBy(result, route) : result;
      });
      return [variant, rules];
    }),
  );
}

function rankedRulesOf({ route, attachment: { gateway, listener }, rules }: Variant): readonly RankedRule[] {
  if (route.kind !== 'HTTPRoute') return [];
  const { hostnames = [], rules: originals } = route.spec;
  const { hostname: listenerHost = '', port } = listener;
  const hosts = hostsOn(listenerHost, hostnames);
  return rules.map(({ guards, isClosed }, index) => ({
    route,
    index,
    title: `spec.rules[${index}] of ${describe(route)}`,
    entryPoint: `${gateway.spec.gatewayClassName} ${port}`,
    gateway: keyOf(gateway),
    listenerHost,
    hostnames,
    matches: (originals[index]?.matches ?? []).map((match) => ({
      match: withWholePatterns(match),
      priority: priorityOf(match, hosts, originals.length - index),
    })),
    guards,
    isClosed,
  }));
}

function grpcRulesOf(
  route: Extract<Route, { kind: 'GRPCRoute' }>,
  rules: readonly ConvertedRule[],
  workspace: Workspace,
): readonly ConvertedRule[] {
  workspace.report(
    route,
    'Traefik searches for method names, and ranks gRPC matches by the length of their text: check the rules that overlap',
  );
  return rules.map((converted, index) => {
    const matches = route.spec.rules?.[index]?.matches?.map(withWholePatterns);
    const widened = converted.guards.length > 0 ? matches?.map(withMethodPrefix) : matches;
    return { ...converted, rule: { ...converted.rule, matches: widened } };
  });
}
