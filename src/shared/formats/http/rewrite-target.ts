/** How `rewrite` in a snippet, `rewrite-target` and `path expand` build a request target. */

/** The text of a replacement as templates of type `T`. */
export interface Replacement<T> {
  readonly path: T;
  readonly query?: T;
  /** In a snippet, a final `?` drops the query of the request. */
  readonly keepsQuery: boolean;
}

/** The replacement is split before it is expanded, so that a captured `?` cannot start a query. */
export function parseReplacement<T>(
  text: string,
  compile: (part: string) => T,
  keepsQuery = true,
): Replacement<T> {
  const at = text.indexOf('?');
  return at < 0
    ? { path: compile(text), keepsQuery }
    : { path: compile(text.slice(0, at)), query: compile(text.slice(at + 1)), keepsQuery };
}

/** The parameters of the replacement precede those of the request. Neither query has a leading `?`. */
export function rewriteTarget<T>(
  { path, query, keepsQuery }: Replacement<T>,
  requestQuery: string,
  expand: (template: T, part: 'path' | 'query') => string,
): Readonly<Record<'path' | 'query', string>> {
  const keptQuery = keepsQuery ? requestQuery : '';
  const added = query === undefined ? '' : expand(query, 'query');
  return {
    path: expand(path, 'path'),
    query: added && keptQuery ? `${added}&${keptQuery}` : added + keptQuery,
  };
}
