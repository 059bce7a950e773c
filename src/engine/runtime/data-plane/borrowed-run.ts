/**
 * The guards of a rule with a similar path can refuse a request, but their edits do not reach the backend. They see each
 * other's edits, as in their own rule. The request loses the client's values of the headers and cookies that they change.
 */
import { overriding } from '../../../shared/util/overriding.js';
import type { Caller } from '../../pipeline/exchange/authentication/caller.js';
import { isForwardingHeader } from '../../pipeline/exchange/client-address/resolve-client.js';
import type { PipelineExchange, RequestStep, RuleEntry } from '../../pipeline/exchange/exchange.js';
import {
  cookiePairsOf,
  lenientCookieNameOf,
  removeCookies,
} from '../../pipeline/exchange/message/cookies.js';
import { guardHeader, removeEverySpelling } from '../../pipeline/exchange/message/field-spellings.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import {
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
import { CONTINUE, type StepOutcome } from '../../pipeline/exchange/steps/step-outcome.js';
import { FILTER_EFFECTS, HAS_PROXY_PASS } from '../../pipeline/exchange/steps/step-slots.js';
import { isRedirect } from '../../scripting/snippets/send-reply.js';
import { SNIPPET_RUN, SnippetRun } from '../../scripting/snippets/snippet-state.js';

const BORROWED_RUN = new Slot<BorrowedRun>();

const TARGET_PARTS = ['method', 'authority', 'path', 'query'] as const;
type Response = Parameters<PipelineExchange['sendResponse']>;
type Target = Record<(typeof TARGET_PARTS)[number], string>;

/** Runs the borrowed steps of one request, and keeps their edits apart from it. */
export class BorrowedRun {
  readonly #exchange: PipelineExchange;
  readonly #rule: RuleEntry | undefined;
  /** The exchange as borrowed steps see it. It is one object, because the state of a snippet keeps it for later steps. */
  readonly #view: PipelineExchange;
  readonly #overrides: Partial<PipelineExchange>;
  /** The values of each header that a step has changed. */
  readonly #headers = new Map<string, readonly string[]>();
  #target: Partial<Target> | undefined = undefined;
  /** Collects the response of a step instead of sending it. */
  #held: Response[] | undefined = undefined;

  private constructor(exchange: PipelineExchange) {
    this.#exchange = exchange;
    this.#rule = exchange.rule;
    this.#overrides = Object.assign(
      withPrivateSlots(exchange, [SNIPPET_RUN, FILTER_EFFECTS, HAS_PROXY_PASS]),
      {
        isBorrowed: true,
        matchingRule: () => undefined,
        sendResponse: (...response: Response) => {
          if (this.#held) this.#held.push(response);
          else exchange.sendResponse(...response);
        },
      },
    );
    this.#view = overriding(exchange, this.#overrides);
  }

  /** A request that is rerouted to another rule starts a new run. */
  static of(exchange: PipelineExchange): BorrowedRun {
    const known = BORROWED_RUN.get(exchange);
    return known && known.#rule === exchange.rule
      ? known
      : BORROWED_RUN.set(exchange, new BorrowedRun(exchange));
  }

  /**
   * Runs a login or a check. Until a borrowed step has edited the request, the step gets the original, because the
   * credentials that other steps must not see are put back only there.
   */
  run(step: RequestStep): StepOutcome {
    const hasEdits = this.#headers.size > 0 || this.#target !== undefined;
    return this.#run(step, hasEdits ? this.#copy() : this.#exchange.request);
  }

  /**
   * Runs a filter or snippet on a copy of the request. Every response that it sends counts as a refusal.
   *
   * @param backends those of the script's own rule, among which it may choose.
   */
  runScript(step: RequestStep, backends?: RuleEntry['backends'], request = this.#copy()): StepOutcome {
    return this.#run(step, request, this.#rule && backends ? { ...this.#rule, backends } : this.#rule);
  }

  /**
   * Runs a filter for an `Exact` path of its rule with a final slash. A redirect to the request's own URL is skipped only
   * if the filter adds that slash: it must redirect the path without the slash there too, with and without the query.
   */
  runWithAddedSlash(step: RequestStep, backends: RuleEntry['backends']): StepOutcome {
    const exchange = this.#exchange;
    const [before, edited] = [this.#copy(), this.#copy()];
    const { outcome, response } = this.#hold(step, backends, edited);
    if (!response) return outcome;
    const [path, query] = partsOf(exchange.originalPath);
    let isSkipped = redirectsTo(path + query, response[0], exchange);
    for (const search of new Set([query, ''])) {
      if (!isSkipped) break;
      const request = Object.assign(this.#copy(), { path: path.slice(0, -1) + search });
      const trial = this.#hold(step, backends, request);
      // A filter that fails has already ended the request.
      if (!trial.response && trial.outcome !== CONTINUE) return trial.outcome;
      isSkipped = trial.response !== undefined && redirectsTo(path + search, trial.response[0], exchange);
    }
    if (isSkipped) {
      this.#keepHeaders(before.fields, edited.fields);
      return CONTINUE;
    }
    exchange.sendResponse(...response);
    return outcome;
  }

  /** Runs a snippet for the variables and header changes on which the other guards of its rule may depend. */
  runWithoutRedirects(step: RequestStep): StepOutcome {
    Object.assign(this.#overrides, { ignoresRedirects: true });
    const outcome = this.runScript(step);
    Object.assign(this.#overrides, { ignoresRedirects: false });
    return outcome;
  }

  #hold(step: RequestStep, backends: RuleEntry['backends'], request: RequestHead) {
    const held: Response[] = (this.#held = []);
    try {
      const outcome = this.runScript(step, backends, request);
      return { outcome, response: held.at(0) };
    } finally {
      this.#held = undefined;
    }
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
    const cookies = changed.includes('cookie') ? changedCookies(before, after) : undefined;
    for (const name of changed) this.#headers.set(name, after.getAll(name));
    if (after === fields) {
      copyHeaders(before, fields, changed);
      fields.replacedNames = before.replacedNames;
    }
    guardHeaders(fields, after.guardedNames, replaced);
    for (const name of changed) if (name !== 'cookie' && fields.has(name)) removeClientHeader(fields, name);
    if (cookies) removeCookies(fields, (name) => cookies.has(name));
  }
}

/** Neither another spelling nor a trailer may stand in for a header that a step has read or replaced. */
function guardHeaders(fields: Fields, read: Fields['guardedNames'], replaced: readonly string[]): void {
  for (const guard of read ?? []) (fields.guardedNames ??= new Set()).add(guard);
  for (const name of replaced) guardHeader(fields, name);
}

function targetOf({ method, authority, path: target }: RequestHead): Target {
  const [path, query] = partsOf(target);
  return { method, authority, path, query };
}

/** Removes a header unless the gateway or a step of the request's own rule has set it. */
export function removeClientHeader(fields: Fields, name: string): void {
  if (!isForwardingHeader(name) && fields.replacedNames?.includes(name) !== true)
    removeEverySpelling(fields, name);
}

/** The names of the cookies that were added, removed or given another value. */
function changedCookies(before: Fields, after: Fields): ReadonlySet<string> {
  const pairsOf = (fields: Fields) => new Set(cookiePairsOf(fields.getAll('cookie')));
  return new Set(pairsOf(before).symmetricDifference(pairsOf(after)).values().map(lenientCookieNameOf));
}

/** The cache, limits and logs still learn who the caller is. */
function withIdentityOf(earlier: Caller | undefined, caller: Caller | undefined): Caller | undefined {
  const identity = earlier?.identity ?? [];
  if (!caller || caller.identity.length === identity.length) return caller;
  return { ...caller, identity, principal: caller.principal ?? '' };
}

/** A redirect that sets a cookie or changes the method does not loop, and may be how a script refuses a request. */
function redirectsTo(
  target: string,
  { status, fields }: ResponseHead,
  { client, request }: PipelineExchange,
): boolean {
  if (!isRedirect(status) || fields.has('set-cookie') || !['GET', 'HEAD'].includes(request.method))
    return false;
  const own = `${client.scheme}://${client.authority}${target}`;
  return [own, target].includes(fields.get('location') ?? '');
}
