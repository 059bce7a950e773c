import type { HttpBackendRef, HttpRouteRule } from '../apis/gateway/index.js';
import type { HttpHeaderMatch } from '../apis/gateway/http-route.js';
import type { CanaryFeatures } from './annotations/ingress-features.js';

interface Choice {
  readonly header: HttpHeaderMatch;
  readonly isCanary: boolean;
}

/** The weighted rule, and the rules for clients that choose by header or, with lower priority, by cookie. */
export function withCanary(
  rule: HttpRouteRule,
  { canary, backend }: { readonly canary: CanaryFeatures; readonly backend: HttpBackendRef },
): { readonly rule: HttpRouteRule; readonly chosen: readonly HttpRouteRule[] } {
  const { weight, total } = canary;
  const main = rule.backendRefs ?? [];
  const shared = [...main.map((ref) => ({ ...ref, weight: total - weight })), { ...backend, weight }];
  return {
    rule: weight === 0 ? rule : { ...rule, backendRefs: shared },
    chosen: choicesOf(canary).map(({ header, isCanary }) => ({
      ...rule,
      matches: rule.matches.map((match) => ({ ...match, headers: [...(match.headers ?? []), header] })),
      backendRefs: isCanary ? [backend] : main,
    })),
  };
}

function choicesOf({ header, cookie }: CanaryFeatures): readonly Choice[] {
  return [
    ...(header?.match ? [{ header: { name: header.name, ...header.match }, isCanary: true }] : []),
    ...(header && !header.match
      ? alwaysOrNever((value) => ({ type: 'Exact', name: header.name, value }))
      : []),
    ...(cookie === undefined
      ? []
      : alwaysOrNever((value) => ({
          type: 'RegularExpression',
          name: 'Cookie',
          value: `(.*; *)?${cookie.replace(/[.*+?^$|]/g, '\\$&')}=${value}(;.*)?`,
        }))),
  ];
}

function alwaysOrNever(match: (value: string) => HttpHeaderMatch): readonly Choice[] {
  return [
    { header: match('always'), isCanary: true },
    { header: match('never'), isCanary: false },
  ];
}
