import type { HttpPathMatch, HttpRoute } from '../../apis/gateway/http-route.js';

/** An HTTPRoute allows fewer characters in an exact or prefix path than an Ingress does. */
const REFUSED = /[^-\w/.~!$&'()*+,;=:@%]|%(?![\da-f]{2})|%2f|\/\//i;

/** A route whose paths the API server accepts. The others become regular expressions for the same requests. */
export function withPlainPaths(route: HttpRoute): HttpRoute {
  const rules = route.spec.rules.map((rule) => ({
    ...rule,
    matches: rule.matches.map((match) => ({ ...match, path: toPlainPath(match.path) })),
  }));
  return { ...route, spec: { ...route.spec, rules } };
}

function toPlainPath(path: HttpPathMatch): HttpPathMatch {
  const { type, value } = path;
  if (type === 'RegularExpression' || !REFUSED.test(value)) return path;
  const literal = value.replace(/[\\^$.|?*+()[\]{}]/g, '\\$&');
  return {
    type: 'RegularExpression',
    value: type === 'Exact' ? literal : `${literal.replace(/\/$/, '')}(/.*)?`,
  };
}
