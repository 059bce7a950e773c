import {
  beginsRewriteTarget,
  type Block,
  type BlockSettings,
  type Condition,
  type RewriteStatement,
  type Statement,
  type Template,
} from '../../../shared/ir/snippet.js';
import { absoluteUrl, isRedirect, type Reply } from './send-reply.js';
import type { SnippetState } from './snippet-state.js';
import { encodeArgument, encodePath } from './uri-text.js';
import { rewriteTarget } from '../../../shared/formats/http/rewrite-target.js';

/** Runs the statements of one block for one request, as nginx's rewrite module does. */
export class StatementRunner {
  /** The settings of the block, or of the last `if` whose condition was true. */
  settings: BlockSettings;
  reply: Reply | undefined = undefined;
  /** Whether the path has changed and has to be routed again. `break` keeps the request where it is. */
  needsRouting = false;
  /** Whether a `rewrite` has built the path, even if the result equals the former `$uri`. */
  hasBuiltPath = false;
  /** `$uri` when the statements of `rewrite-target` began. */
  uriBeforeTarget: string | undefined = undefined;
  #hasTestedCondition = false;
  readonly #block: Block;
  readonly #state: SnippetState;

  constructor(block: Block, state: SnippetState) {
    this.#block = block;
    this.#state = state;
    this.settings = block.settings;
  }

  run(): this {
    this.#runAll(this.#block.statements);
    return this;
  }

  /** Returns false if a statement ended the run. */
  #runAll(statements: readonly Statement[]): boolean {
    return statements.every((statement) => this.#run(statement));
  }

  #run(statement: Statement): boolean {
    const state = this.#state;
    state.charge();
    switch (statement.type) {
      case 'set':
        this.#set(statement);
        return true;
      case 'if':
        this.#hasTestedCondition = true;
        if (this.#holds(statement.condition) === statement.condition.isNegated) return true;
        this.settings = statement.settings ?? this.#block.settings;
        return this.#runAll(statement.statements);
      case 'rewrite':
        return !state.matches(statement, statement.pattern, state.uri) || this.#rewrite(statement);
      case 'return':
        return this.#return(statement);
      case 'close':
        this.reply = { status: 503 };
        return false;
      case 'break':
        this.needsRouting = false;
        return false;
    }
  }

  #set(statement: Extract<Statement, { type: 'set' }>): void {
    const state = this.#state;
    if (beginsRewriteTarget(statement) && this.#block.statements.includes(statement))
      this.uriBeforeTarget = state.uri;
    state.set(statement.variable, state.expand(statement.value));
  }

  #return({ status, text: template }: Extract<Statement, { type: 'return' }>): boolean {
    const text = template && this.#state.expand(template);
    if (isRedirect(status) && this.#skipsRedirect(template ?? [], text ?? '')) return true;
    this.reply = { status, text };
    return false;
  }

  #holds(condition: Condition): boolean {
    const value = this.#state.get(condition.variable);
    if (condition.test === 'matches') return this.#state.matches(condition, condition.pattern, value);
    return condition.test === 'equals'
      ? value === this.#state.expand(condition.value)
      : value !== '' && value !== '0';
  }

  #rewrite(statement: RewriteStatement): boolean {
    const { flag } = statement;
    const state = this.#state;
    // nginx encodes groups only if the client had encoded something.
    const isEncoded = /^[^?%+]*[%+]/.test(state.exchange.originalPath);
    const redirects = flag === 'redirect' || flag === 'permanent';
    const encoders = {
      path: redirects ? encodePath : undefined,
      query: isEncoded ? encodeArgument : undefined,
    };
    const { path, query } = rewriteTarget(statement, state.args, (template, part) =>
      state.expand(template, encoders[part]),
    );
    if (redirects) {
      const text = query === '' ? path : `${path}?${query}`;
      const template = [...statement.path, ...(statement.query ?? [])];
      if (this.#skipsRedirect(template, text, this.#hasTestedCondition ? undefined : statement)) return true;
      this.reply = { status: flag === 'permanent' ? 301 : 302, text };
      return false;
    }
    this.hasBuiltPath ||= !onlyStops(statement);
    state.uri = path;
    state.args = query;
    this.needsRouting = flag !== 'break';
    return flag === 'none';
  }

  /**
   * The snippet of a rule with a similar path skips a redirect to the request's own URL, which would loop. Its later checks
   * still run. A redirect may be how the snippet refuses a client, so it is sent if a client could provoke that URL.
   *
   * @param plain a `rewrite` that no `if` precedes refuses nobody, so it may build its target from the path.
   */
  #skipsRedirect(template: Template, target: string, plain?: RewriteStatement): boolean {
    const state = this.#state;
    const { isBorrowed, ignoresRedirects, client, originalPath } = state.exchange;
    if (isBorrowed !== true) return false;
    if (ignoresRedirects === true) return true;
    const variables = template.flatMap((part) => (typeof part === 'string' ? [] : part.variable));
    const url = absoluteUrl(target, state);
    const isOwn = url === `${client.scheme}://${client.authority}${originalPath}`;
    if (variables.every((name) => ORIGIN_OR_QUERY.test(name)))
      return isOwn || url === absoluteUrl(originalPath, state);
    if (!plain) return false;
    const isOfUrl = (name: string): boolean =>
      ORIGIN_OR_QUERY.test(name) || PATH_OR_SERVER.test(name) || plain.pattern.includes(`<${name}>`);
    return (isOwn || target === originalPath) && variables.every(isOfUrl);
  }
}

const ORIGIN_OR_QUERY = /^(?:scheme|(?:http_)?host|is_args|args|query_string)$/;
const PATH_OR_SERVER = /^(?:\d|(?:request_)?uri|server_(?:name|port))$/;

/** `rewrite PATH $uri break` stands for a path that equals its `rewrite-target`, which ingress-nginx does not rewrite. */
function onlyStops({ path }: RewriteStatement): boolean {
  return path.every((part) => typeof part !== 'string' && part.variable === 'uri');
}
