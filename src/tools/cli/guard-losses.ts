/** Names the parts of a protected rule that do not apply to the requests of a rule with a similar path. */
import { identityHeadersOfLogin } from '../../controls/authentication/definition.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { guardNamesOf, redirectingSnippetsOf, withoutLimits } from '../../shared/ir/borrow-guards.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { beginsRewriteTarget, type Block, type Statement } from '../../shared/ir/snippet.js';
import type { PatternOverlap } from '../diff/pattern-overlaps.js';

const ASSIGNS_PATH = /\.pathname\s*=[^=]/;

export class GuardLosses {
  readonly #controls: ReadonlyMap<string, AccessControl>;

  constructor(controls: Iterable<AccessControl>) {
    this.#controls = new Map(Iterator.from(controls).map((control) => [control.key, control]));
  }

  of({
    outcome,
    own: { rule: own },
    guarded: { rule: guarded },
    isGuarded,
  }: PatternOverlap): readonly string[] {
    if (mayGuardByRedirect(guarded) && !isGuarded)
      return redirectingSnippetsOf(own).length > 0 ? [] : ['redirect'];
    const rewrites = this.#mayGuardByRewrite(guarded, own) ? ['rewrites'] : [];
    if (outcome === 'spelling') return rewrites;
    const applied = [...guardNamesOf(own), ...guardNamesOf(withoutLimits(guarded))];
    const limits = guardNamesOf(guarded).every((name) => applied.includes(name)) ? [] : ['limits'];
    const headers = this.#identityHeadersOf(guarded).difference(this.#identityHeadersOf(own));
    return [...rewrites, ...limits, ...headers.values().map((name) => `header ${name}`)];
  }

  /** Whether a rule may have a guard that the other spellings of its paths lack. */
  concernsSpellings(rule: HttpRule): boolean {
    return mayGuardByRedirect(rule) || this.#mayGuardByRewrite(rule);
  }

  /** Whether a snippet or filter that `other` lacks may keep clients out by sending them to another path. */
  #mayGuardByRewrite(rule: HttpRule, other?: HttpRule): boolean {
    const shared = other ? this.#controlsOf(other) : [];
    return this.#controlsOf(rule).some((control) => {
      if (shared.includes(control)) return false;
      if (control.type === 'filter') return ASSIGNS_PATH.test(control.code);
      if (control.type === 'snippets') return diverts(control.program.route);
      return control.type === 'server-snippet' && diverts(control.snippet.body);
    });
  }

  #identityHeadersOf(rule: HttpRule): ReadonlySet<string> {
    const names = [
      ...this.#controlsOf(rule).flatMap((control) =>
        control.type === 'snippet-auth' ? (control.identityHeaders ?? []) : identityHeadersOfLogin(control),
      ),
      ...rule.filters.flatMap((one) => (one.type === 'external-auth' ? one.allowedResponseHeaders : [])),
    ];
    return new Set(names.map((name) => name.toLowerCase()));
  }

  #controlsOf({ accessControls = [] }: HttpRule): readonly AccessControl[] {
    return accessControls.flatMap((key) => {
      const control = this.#controls.get(key);
      const servers = control?.type === 'snippets' ? control.program.servers : [];
      return [key, ...servers.flatMap(({ shared }) => shared ?? [])].flatMap(
        (one) => this.#controls.get(one) ?? [],
      );
    });
  }
}

/** In ingress-nginx's classes, an unconditional redirect covers only its own spelling, as in nginx. */
function mayGuardByRedirect(rule: HttpRule): boolean {
  return redirectingSnippetsOf(rule).length > 0 && rule.matchesDecodedPath !== true;
}

/** Whether a block rewrites the path under a condition, or to a fixed one. The rewrites of `rewrite-target` do not count. */
function diverts({ statements, locations }: Block): boolean {
  const isDiversion = (statement: Statement, isConditional: boolean): boolean => {
    if (statement.type === 'if') return statement.statements.some((one) => isDiversion(one, true));
    if (statement.type !== 'rewrite' || statement.flag === 'redirect' || statement.flag === 'permanent')
      return false;
    return isConditional || statement.path.every((part) => typeof part === 'string');
  };
  const end = statements.findIndex(beginsRewriteTarget);
  return (
    statements.slice(0, end < 0 ? undefined : end).some((one) => isDiversion(one, false)) ||
    locations.some(({ block }) => block !== undefined && diverts(block))
  );
}
