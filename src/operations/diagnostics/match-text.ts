import type { HttpMatch, HttpRoute, ValueMatch } from '../../shared/ir/http.js';

/**
 * Header and query values may be secrets, so only their names appear. Where a route compares one name with several
 * values, these are numbered, so that its rules can be told apart.
 */
export function matchText(match: HttpMatch, { rules }: HttpRoute): string {
  const conditionsOf = (list: 'headers' | 'queryParams', noun: string): readonly string[] =>
    match[list].map((own) => {
      const all = rules.flatMap(({ matches }) => matches.flatMap((other) => other[list]));
      const values = [...new Set(all.filter(({ name }) => name === own.name).map(valueOf))];
      const number = values.length > 1 ? `: value ${values.indexOf(valueOf(own)) + 1}` : '';
      return `[${noun} ${own.name}${number}]`;
    });
  return [
    ...(match.method === undefined ? [] : [match.method]),
    pathText(match),
    ...conditionsOf('headers', 'header'),
    ...conditionsOf('queryParams', 'query'),
  ].join(' ');
}

function valueOf({ type, value }: ValueMatch): string {
  return `${type} ${value}`;
}

export function pathText({ path: { type, value } }: HttpMatch): string {
  return { prefix: `${value}/*`, exact: value, regex: `~ ${value}` }[type];
}
