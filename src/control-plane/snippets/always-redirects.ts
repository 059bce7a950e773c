import { mayForward, redirects } from '../../shared/ir/snippet-redirects.js';
import type { SnippetProgram, Statement, Template } from '../../shared/ir/snippet.js';

/** The usual ways to write a `rewrite` for every path, such as `^` and `^/(.*)$`. */
const ANY_PATH = /^\^?\/?(?:(?:\.\*|\(\/?\.\*\))\$?)?$/;
const SAME_URL_OVER_HTTPS =
  /^https:\/\/\$(?:host|http_host|best_http_host|server_name)\/?\$(?:request_uri|uri|1)(?:\$is_args\$args)?$/;

/**
 * Whether snippets forward no request, because they end in a redirect. One to the same URL over HTTPS does not count. A
 * server snippet may forward requests from its own locations.
 */
export function alwaysRedirects({ route: { statements, locations }, servers }: SnippetProgram): boolean {
  if (locations.length > 0 || servers.some(({ shared }) => shared !== undefined)) return false;
  for (const statement of statements) {
    const target = targetOf(statement);
    if (target) return !SAME_URL_OVER_HTTPS.test(textOf(target));
    if (statement.type === 'return' || statement.type === 'close' || mayForward(statement)) return false;
  }
  return false;
}

/** Undefined unless the statement redirects every request that reaches it. */
function targetOf(statement: Statement): Template | undefined {
  if (!redirects(statement)) return undefined;
  if (statement.type === 'return') return statement.text;
  return statement.type === 'rewrite' && ANY_PATH.test(statement.pattern) ? statement.path : undefined;
}

function textOf(template: Template): string {
  return template.map((part) => (typeof part === 'string' ? part : `$${part.variable}`)).join('');
}
