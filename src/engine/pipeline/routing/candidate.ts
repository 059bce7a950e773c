import { decodedPath } from '../../../shared/formats/http/path-readings.js';
import type { HttpMatch, HttpRoute, HttpRule, ValueMatch } from '../../../shared/ir/http.js';
import { compareConditions } from '../../../shared/ir/match-precedence.js';
import { compareText } from '../../../shared/util/collections/collections.js';
import type { RequestHead } from '../exchange/message/heads.js';
import type { Fields } from '../exchange/message/fields.js';
import { isPreflight } from '../filters/cors.js';
import { compileOrigins } from '../filters/origin-pattern.js';
import { announcedHeaders, announcesGrpcWeb, formatOf, toGrpcType } from '../grpc-web/content-types.js';
import { compilePattern, PathPattern } from './pattern.js';
import { queryParam } from './query-string.js';

/** One match of one rule. `R` is the engine's compiled form of a rule. With `RuleEntry`, this is a `RouteEntry`. */
export interface Candidate<R> {
  readonly rule: R;
  /** Value of the prefix match (`''` for `/`); undefined for exact and regex matches. */
  readonly matchedPrefix: string | undefined;
  /** The pattern of a regex match. */
  readonly pattern: PathPattern | undefined;
  /** The conditions other than the path, or undefined if there are none. */
  readonly predicate: Predicate | undefined;
  readonly source: MatchSource;
}

/** Where in the configuration a candidate comes from. */
interface MatchSource {
  readonly route: HttpRoute;
  readonly rule: HttpRule;
  readonly match: HttpMatch;
  /** Position in `rule.matches`. */
  readonly matchIndex: number;
}

type Predicate = (request: RequestHead) => boolean;

export function toCandidate<R>(rule: R, source: MatchSource): Candidate<R> {
  const { path } = source.match;
  const matchedPrefix = path.type === 'prefix' ? path.value : undefined;
  const pattern = path.type === 'regex' ? new PathPattern(path.value) : undefined;
  return { rule, matchedPrefix, pattern, predicate: compilePredicate(source), source };
}

/** Whether a rule may keep a request from the backend. Controls in detect mode do not count. */
export function mayGuard({ steps = [], refusal, backends, filters }: HttpRule): boolean {
  const isAuthorized = [filters, ...backends.map((backend) => backend.filters)].some((list) =>
    list.some(({ type }) => type === 'external-auth'),
  );
  const hasControl = steps.some((step) => step.type === 'control' && step.isDetecting !== true);
  return hasControl || refusal !== undefined || backends.length === 0 || isAuthorized;
}

export function matchesDecodedPath({ source }: Candidate<unknown>): boolean {
  return source.rule.matchesDecodedPath === true;
}

/** A guarded path that is written with other escapes than `decodedPath` leaves also matches in that spelling. */
export function spellingsOf(match: HttpMatch, rule: HttpRule): readonly HttpMatch[] {
  const { path } = match;
  if (path.type === 'regex' || !path.value.includes('%') || !mayGuard(rule)) return [match];
  const value = decodedPath(path.value);
  return value === path.value ? [match] : [match, { ...match, path: { ...path, value } }];
}

function compilePredicate({ route, rule, match }: MatchSource): Predicate | undefined {
  const holds = compileConditions(match, rule);
  if (!holds || !rule.grpcWeb?.cors) return holds;
  const allowsOrigin = compileOrigins(rule.grpcWeb.cors.allowOrigins);
  // The preflight of a gRPC-Web call has only the names of the call's headers. It reaches no step and no backend.
  const queries = match.queryParams.map(queryPredicate);
  const headers = match.headers.map((header) => ({ name: header.name, isMet: headerPredicate(header) }));
  const matchesCall: Predicate = (request) => {
    const announced = announcedHeaders(request);
    return (
      (match.method ?? 'POST') === 'POST' &&
      allowsOrigin(request.fields.get('origin') ?? '') &&
      queries.every((isMet) => isMet(request)) &&
      headers.every(({ name, isMet }) => announced.includes(name) || isMet(request))
    );
  };
  const isGrpcRoute = route.kind === 'GRPCRoute';
  return (request) => holds(request) || (announcesGrpcWeb(request, isGrpcRoute) && matchesCall(request));
}

function compileConditions(match: HttpMatch, rule: HttpRule): Predicate | undefined {
  const { method, headers, queryParams } = match;
  const predicates: Predicate[] = [];
  if (method !== undefined) predicates.push(methodPredicate(method, rule));
  for (const header of headers)
    predicates.push(
      rule.grpcWeb && header.name === 'content-type' ? callTypePredicate(header) : headerPredicate(header),
    );
  for (const param of queryParams) predicates.push(queryPredicate(param));
  const [first, ...others] = predicates;
  return first && others.length > 0 ? (request) => predicates.every((holds) => holds(request)) : first;
}

/** A preflight matches the rule of the request that it announces, if that rule can respond to it. */
function methodPredicate(method: string, { filters }: HttpRule): Predicate {
  if (!filters.some(({ type }) => type === 'cors')) return (request) => request.method === method;
  return (request) =>
    request.method === method ||
    (isPreflight(request) && request.fields.get('access-control-request-method') === method);
}

function headerPredicate(match: ValueMatch): Predicate {
  const { name, type, value } = match;
  const holds = compileValue(match);
  if (name === 'host') return ({ authority }) => holds(authority);
  // A single header line is compared in place, without creating a string.
  if (type === 'exact' && !value.includes(',')) return ({ fields }) => fields.isExactly(name, value);
  return ({ fields }) => {
    const actual = combinedValue(fields, name);
    return actual !== undefined && holds(actual);
  };
}

/** A gRPC-Web call also matches with the content type that it has after translation. */
function callTypePredicate(match: ValueMatch): Predicate {
  const holds = compileValue(match);
  return ({ method, fields }) => {
    const type = combinedValue(fields, 'content-type');
    if (type === undefined) return false;
    if (method !== 'POST' || !formatOf(type)) return holds(type);
    // `+proto` is the default, so both spellings mean the same.
    const translated = toGrpcType(type).replace(/\+proto$/, '');
    return (
      holds(type) || holds(translated) || (translated === 'application/grpc' && holds(`${translated}+proto`))
    );
  };
}

/** Repeated lines are one value, joined with a comma (RFC 9110 §5.3). */
function combinedValue(fields: Fields, name: string): string | undefined {
  const all = fields.getAll(name);
  return all.length > 1 ? all.join(',') : all[0];
}

function queryPredicate(match: ValueMatch): Predicate {
  const holds = compileValue(match);
  const { name } = match;
  return ({ path, queryStart }) => {
    const value = queryParam(path, name, queryStart + 1);
    return value !== undefined && holds(value);
  };
}

function compileValue({ type, value }: ValueMatch): (actual: string) => boolean {
  if (type === 'exact') return (actual) => actual === value;
  const pattern = compilePattern(value);
  return (actual) => pattern.test(actual);
}

/**
 * Order among matches of equal hosts and paths (HTTPRouteRule.Matches): method, most headers, most query
 * parameters, oldest route, namespace/name, first rule, first match.
 */
export function compareCandidates<R>(left: Candidate<R>, right: Candidate<R>): number {
  const a = left.source;
  const b = right.source;
  return (
    compareConditions(a.match, b.match) ||
    compareRoutes(a.route, b.route) ||
    a.rule.index - b.rule.index ||
    a.matchIndex - b.matchIndex
  );
}

function compareRoutes(a: HttpRoute, b: HttpRoute): number {
  if (a === b) return 0;
  return (
    a.createdAt - b.createdAt ||
    compareText(`${a.namespace}/${a.name}`, `${b.namespace}/${b.name}`) ||
    compareText(a.key, b.key)
  );
}
