import type { HttpRouteFilter } from '../../apis/gateway/http-filter.js';

/**
 * Merges filters of the same type, because a rule may not repeat them. RequestMirror filters stay separate.
 */
export function joinFilters(filters: readonly HttpRouteFilter[]): readonly HttpRouteFilter[] {
  return [...Map.groupBy(filters, ({ type }) => type).values()].flatMap((alike) => {
    const [first, ...others] = alike;
    return first?.type === 'RequestMirror' || !first ? alike : [others.reduce(joined, first)];
  });
}

function joined(a: HttpRouteFilter, b: HttpRouteFilter): HttpRouteFilter {
  const requestHeaderModifier = joinedHeaders(a.requestHeaderModifier, b.requestHeaderModifier);
  const responseHeaderModifier = joinedHeaders(a.responseHeaderModifier, b.responseHeaderModifier);
  return {
    ...a,
    ...b,
    ...(requestHeaderModifier && { requestHeaderModifier }),
    ...(responseHeaderModifier && { responseHeaderModifier }),
    ...(a.urlRewrite && { urlRewrite: { ...a.urlRewrite, ...b.urlRewrite } }),
  };
}

type Headers = HttpRouteFilter['responseHeaderModifier'];

function joinedHeaders(a: Headers, b: Headers): Headers {
  if (!a || !b) return a ?? b;
  const { set = [], add = [] } = a;
  // A filter applies `remove` after `set`, so a header that `b` sets must be dropped from the removals of `a`.
  const remove = (a.remove ?? []).filter(
    (name) => !b.set?.some((one) => one.name.toLowerCase() === name.toLowerCase()),
  );
  const sets = [...set, ...(b.set ?? [])].map((one) => [one.name.toLowerCase(), one] as const);
  return {
    set: [...new Map(sets).values()],
    add: [...add, ...(b.add ?? [])],
    remove: [...remove, ...(b.remove ?? [])],
  };
}
