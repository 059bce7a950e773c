/**
 * The guards of a rule with a similar path can refuse a request, but never change it. They see each other's edits, as in
 * their own rule. The request only loses the client's values of the headers that they would change.
 */
import { overriding } from '../../../shared/util/overriding.js';
import type { Caller } from '../../pipeline/exchange/authentication/caller.js';
import { isForwardingHeader } from '../../pipeline/exchange/client-address/resolve-client.js';
import type { PipelineExchange, RequestStep, RuleEntry } from '../../pipeline/exchange/exchange.js';
import { guardHeader, removeEverySpelling } from '../../pipeline/exchange/message/field-spellings.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import {
  hostnameOf,
  PlainRequestHead,
  type RequestHead,
  type ResponseHead,
} from '../../pipeline/exchange/message/heads.js';
import { Slot, withPrivateSlots } from '../../pipeline/exchange/slot.js';
import {
  changedHeaders,
  copyHeaders,
  partsOf,
  type Snapshot,
  snapshotOf,
} from '../../pipeline/exchange/steps/request-edits.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../pipeline/exchange/steps/step-outcome.js';
import { FILTER_EFFECTS, HAS_PROXY_PASS } from '../../pipeline/exchange/steps/step-slots.js';
import { isRedirect } from '../../scripting/snippets/send-reply.js';
import { SNIPPET_RUN, SnippetRun } from '../../scripting/snippets/snippet-state.js';

const TRIAL = new Slot<Trial>();

const TARGET_PARTS = ['method', 'authority', 'path', 'query'] as const;
type Target = Record<(typeof TARGET_PARTS)[number], string>;

type Response = Parameters<PipelineExchange['sendResponse']>;

/** Runs the borrowed steps of one request, and keeps their edits apart from it. */
export class Trial {
  readonly #exchange: PipelineExchange;
  readonly #rule: RuleEntry | undefined;
  /** The exchange as borrowed steps see it. It is one object, because the state of a snippet keeps it for later steps. */
  readonly #view: PipelineExchange;
  readonly #overrides: Partial<PipelineExchange>;
  /** The values of each header that a step has changed. */
  readonly #headers = new Map<string, readonly string[]>();
  #target: Partial<Target> | undefined = undefined;
  /** While a script runs, its redirects to the request's own path are collected here instead of being sent. */
  #redirects: { readonly query: string; readonly response: Response }[] | undefined = undefined;

  private constructor(exchange: PipelineExchange) {
    this.#exchange = exchange;
    this.#rule = exchange.rule;
    this.#overrides = Object.assign(
      withPrivateSlots(exchange, [SNIPPET_RUN, FILTER_EFFECTS, HAS_PROXY_PASS]),
      {
        isBorrowed: true,
        matchingRule: () => undefined,
        sendResponse: (...response: Response) => {
          const query = this.#redirects && queryOfRedirectToOwnPath(response[0], exchange);
          if (query === undefined) exchange.sendResponse(...response);
          else this.#redirects?.push({ query, response });
        },
      },
    );
    this.#view = overriding(exchange, this.#overrides);
  }

  /** A request that is rerouted to another rule starts a new trial. */
  static of(exchange: PipelineExchange): Trial {
    const known = TRIAL.get(exchange);
    return known && known.#rule === exchange.rule ? known : TRIAL.set(exchange, new Trial(exchange));
  }

  /** A built-in login reveals hidden credentials only in the request itself, so a step gets no copy unless it needs one. */
  run(step: RequestStep): StepOutcome {
    const hasEdits = this.#headers.size > 0 || this.#target !== undefined;
    return this.#run(step, hasEdits ? this.#copy() : this.#exchange.request);
  }

  runOnCopy(step: RequestStep): StepOutcome {
    return this.#run(step, this.#copy());
  }

  /**
   * Runs a synchronous step that may edit a request before it refuses it. Every response counts as a refusal, except a
   * redirect that would loop, such as the one to `/docs/` for `/docs/`.
   */
  runScript(step: RequestStep, backends: RuleEntry['backends']): StepOutcome {
    const rule = this.#rule && { ...this.#rule, backends };
    const attempt = (request: RequestHead) => {
      this.#redirects = [];
      const outcome = this.#run(step, request, rule);
      const [redirect] = this.#redirects;
      this.#redirects = undefined;
      return { outcome, redirect };
    };
    const { outcome, redirect } = attempt(this.#copy());
    if (!redirect) return outcome;
    const next = this.#copy();
    const [path, query] = partsOf(next.path);
    if (redirect.query === query) return CONTINUE;
    // A redirect that only cleans up the query may precede the script's check, and does not loop.
    next.path = path + redirect.query;
    const repeat = attempt(next);
    if (repeat.redirect?.query === redirect.query) return CONTINUE;
    if (repeat.redirect || repeat.outcome === CONTINUE) this.#exchange.sendResponse(...redirect.response);
    return RESPONDED;
  }

  withHeaderEdits(request: Snapshot): Snapshot {
    if (this.#headers.size === 0) return request;
    const copy = snapshotOf(request);
    this.#applyHeaders(copy.fields);
    return copy;
  }

  #applyHeaders(fields: Fields): void {
    for (const name of this.#headers.keys()) fields.remove(name);
    for (const [name, values] of this.#headers) {
      (fields.replacedNames ??= []).push(name);
      for (const value of values) fields.add(name, value);
    }
  }

  #copy(): RequestHead {
    const { request, credentials } = this.#exchange;
    const copy = PlainRequestHead.of(request);
    const { method, authority, path, query } = { ...targetOf(request), ...this.#target };
    Object.assign(copy, { method, authority, path: path + query });
    this.#applyHeaders(copy.fields);
    // An edited query or Cookie header may have credentials that were removed from the request since.
    if (this.#headers.has('cookie') || this.#target?.query !== undefined) credentials?.withholdFrom(copy);
    return copy;
  }

  #run(step: RequestStep, request: RequestHead, rule = this.#rule): StepOutcome {
    const exchange = this.#exchange;
    const before = PlainRequestHead.of(request);
    const { caller } = exchange;
    const keyUrl = exchange.cacheDirectives?.keyUrl;
    const finish = (): void => {
      this.#keepTarget(targetOf(before), targetOf(request));
      this.#keepHeaders(before.fields, request.fields);
      exchange.caller = withIdentityOf(caller, exchange.caller);
      // The other cache directives of a filter only keep responses apart, so they stay.
      if (exchange.cacheDirectives) exchange.cacheDirectives.keyUrl = keyUrl;
    };
    const proceed = (): void => {
      finish();
      exchange.proceed();
    };
    Object.assign(this.#overrides, { request, rule, proceed });
    // A borrowed step may decide by a variable of a snippet that both rules have.
    const snippets = SNIPPET_RUN.get(exchange);
    if (snippets) SnippetRun.of(this.#view).adoptVariables(snippets);
    const outcome = step.run(this.#view);
    if (outcome === CONTINUE && !exchange.closed) finish();
    return outcome;
  }

  #keepTarget(before: Target, after: Target): void {
    for (const part of TARGET_PARTS)
      if (before[part] !== after[part]) (this.#target ??= {})[part] = after[part];
  }

  #keepHeaders(before: Fields, after: Fields): void {
    const { fields } = this.#exchange.request;
    const changed = changedHeaders(before, after);
    const replaced = after.replacedNames?.slice(before.replacedNames?.length) ?? [];
    for (const name of changed) this.#headers.set(name, after.getAll(name));
    if (after === fields) {
      copyHeaders(before, fields, changed);
      fields.replacedNames = before.replacedNames;
    }
    // Neither another spelling nor a trailer may stand in for a header that a step has read or replaced.
    for (const guard of after.guardedNames ?? []) (fields.guardedNames ??= new Set()).add(guard);
    for (const name of replaced) guardHeader(fields, name);
    for (const name of changed) if (isFromClient(fields, name)) removeEverySpelling(fields, name);
  }
}

function targetOf({ method, authority, path: target }: RequestHead): Target {
  const [path, query] = partsOf(target);
  return { method, authority, path, query };
}

function isFromClient(fields: Fields, name: string): boolean {
  return fields.has(name) && !isForwardingHeader(name) && fields.replacedNames?.includes(name) !== true;
}

/** The cache, limits and logs still learn who the caller is. */
function withIdentityOf(earlier: Caller | undefined, caller: Caller | undefined): Caller | undefined {
  const identity = earlier?.identity ?? [];
  if (!caller || caller.identity.length === identity.length) return caller;
  return { ...caller, identity, principal: caller.principal ?? '' };
}

/** Undefined for any other response. A redirect with a cookie is a challenge, which the next request passes. */
function queryOfRedirectToOwnPath(
  { status, fields }: ResponseHead,
  { client: { scheme, authority }, originalPath }: PipelineExchange,
): string | undefined {
  if (!isRedirect(status) || fields.has('set-cookie')) return undefined;
  const own = URL.parse(`${scheme}://${authority}${originalPath}`);
  const target = own && URL.parse(fields.get('location') ?? '', own.href);
  if (!target) return undefined;
  // In a snippet, `$host` has no port.
  const isOwnHost = target.host === own.host || target.host === hostnameOf(authority);
  return target.protocol === own.protocol && isOwnHost && target.pathname === own.pathname
    ? target.search
    : undefined;
}
