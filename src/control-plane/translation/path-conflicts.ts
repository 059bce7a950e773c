import { aboutField, detailed, prefixed } from '../../shared/causes/problem-message.js';
import { ingressOfRoute } from '../apis/ingress/implied-names.js';
import { compareAge } from '../graph/conflicts/precedence.js';
import type { RouteNode } from '../graph/nodes/route.js';
import { warning, type PlannedEvent } from '../planning/events.js';
import type { HttpMatch, ValueMatch } from '../../shared/ir/http.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { toGrpcMatches, toHttpMatches } from './matches.js';

interface SignedMatch {
  /** Equal for matches that select exactly the same requests. */
  readonly signature: string;
  readonly rule: number;
}

/** The first claimant of a match. */
interface Holder {
  readonly route: RouteNode;
  readonly rule: number;
}

/** Finds matches of a virtual host that an older route, or an earlier rule, has as well: they are never reached. */
export class PathConflicts {
  /** A route's matches are the same wherever it is served. */
  readonly #signed = new WeakMap<RouteNode['rules'], readonly SignedMatch[]>();

  find(hostname: string, routes: readonly RouteNode[]): readonly PlannedEvent[] {
    const [only, ...others] = routes;
    // Mostly there is nothing to compare, and signatures are expensive.
    if (others.length === 0 && (only === undefined || !hasSeveralRules(only))) return [];
    const holders = new Map<string, Holder>();
    const events: PlannedEvent[] = [];
    for (const route of [...new Set(routes)].sort(compareAge)) {
      for (const { signature, rule } of this.#signedMatches(route)) {
        const holder = holders.get(signature);
        if (!holder) holders.set(signature, { route, rule });
        else if (holder.route !== route || holder.rule !== rule)
          events.push(conflict({ route, rule }, holder, hostname));
      }
    }
    return events;
  }

  #signedMatches(route: RouteNode): readonly SignedMatch[] {
    const known = this.#signed.get(route.rules);
    if (known) return known;
    const signed = signMatches(route);
    this.#signed.set(route.rules, signed);
    return signed;
  }
}

function signMatches(route: RouteNode): readonly SignedMatch[] {
  if (route.kind === 'HTTPRoute') {
    return route.rules.rules
      .filter(({ options }) => options.isUnmatched !== true)
      .flatMap((rule) => sign(toHttpMatches(rule.matches), rule.index));
  }
  if (route.kind !== 'GRPCRoute') return [];
  return route.rules.rules.flatMap((rule) => sign(toGrpcMatches(rule.matches), rule.index));
}

function sign(matches: readonly HttpMatch[], rule: number): readonly SignedMatch[] {
  return matches.map(({ path, method = '', headers, queryParams }) => ({
    signature: JSON.stringify([
      path.type,
      path.value,
      path.isText,
      method,
      ordered(headers),
      ordered(queryParams),
    ]),
    rule,
  }));
}

/** The order of conditions is irrelevant. */
function ordered(values: readonly ValueMatch[]): readonly (readonly string[])[] {
  return values
    .map(({ name, type, value }) => [name, type, value] as const)
    .sort(([a], [b]) => compareText(a, b));
}

function hasSeveralRules({ rules }: RouteNode): boolean {
  return 'rules' in rules && rules.rules.length > 1;
}

function conflict({ route, rule }: Holder, holder: Holder, hostname: string): PlannedEvent {
  const { kind, id, namespace, name } = holder.route;
  const ingress = ingressOfRoute(name)?.name;
  const relatedField = holder.route === route ? `spec.rules[${holder.rule}]` : '';
  const whose = relatedField
    ? `of ${relatedField}`
    : `of the older ${ingress === undefined ? `${kind} ${id}` : `Ingress ${namespace}/${ingress}`} on host ${hostname}`;
  const cause = detailed(`duplicates one ${whose}, which takes precedence`, { relatedField });
  const message = prefixed('A match in', aboutField(`spec.rules[${rule}]`, cause), ' ');
  return warning(route.ref, 'PathConflict', message);
}
