import type { BlockSettings, SnippetProgram, Statement, Template } from '../../shared/ir/snippet.js';

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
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

/** Whether a location snippet redirects some requests, and has no other way to refuse one. */
export function onlyRedirects({ route }: SnippetProgram): boolean {
  const statements = route.statements.filter((one) => !refusesTrace(one)).flatMap(withNested);
  return (
    route.locations.length === 0 &&
    statements.some(redirects) &&
    !restricts(route.settings) &&
    !statements.some(refuses)
  );
}

/** `nginx_strict` adds this check to every location. */
function refusesTrace(statement: Statement): boolean {
  if (statement.type !== 'if') return false;
  const { condition } = statement;
  if (condition.test !== 'equals' || condition.isNegated) return false;
  return condition.variable === 'request_method' && textOf(condition.value) === 'TRACE';
}

function withNested(statement: Statement): readonly Statement[] {
  return statement.type === 'if' ? [statement, ...statement.statements.flatMap(withNested)] : [statement];
}

function redirects(statement: Statement): boolean {
  if (statement.type === 'return') return REDIRECTS.has(statement.status);
  return statement.type === 'rewrite' && ['redirect', 'permanent'].includes(statement.flag);
}

function refuses(statement: Statement): boolean {
  if (statement.type === 'if') return restricts(statement.settings ?? {});
  return statement.type === 'close' || (statement.type === 'return' && !redirects(statement));
}

function restricts({ addresses, methodLimit, authRequest, isInternal, isClosed }: BlockSettings): boolean {
  return [addresses, methodLimit, authRequest, isInternal, isClosed].some(Boolean);
}

/** Undefined unless the statement redirects every request that reaches it. */
function targetOf(statement: Statement): Template | undefined {
  if (!redirects(statement)) return undefined;
  if (statement.type === 'return') return statement.text;
  return statement.type === 'rewrite' && ANY_PATH.test(statement.pattern) ? statement.path : undefined;
}

/** Whether a statement can skip the rest of its location without a response. */
function mayForward(statement: Statement): boolean {
  if (statement.type === 'if') return statement.statements.some(mayForward);
  return (
    statement.type === 'break' || (statement.type === 'rewrite' && ['last', 'break'].includes(statement.flag))
  );
}

function textOf(template: Template): string {
  return template.map((part) => (typeof part === 'string' ? part : `$${part.variable}`)).join('');
}
