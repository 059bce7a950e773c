/**
 * Wraps each step that must see an earlier or a filtered version of the request. The steps of an ordinary rule are
 * returned unchanged.
 */
import { type ExternalAuth, type HttpFilter, receivesHeader } from '../../../../shared/ir/http-filter.js';
import {
  authenticates,
  controlsOf,
  isControl,
  isLessTrusted,
  isTricksterFilter,
  type RuleControl,
  type RuleFilter,
  type RuleStep,
} from '../../../../shared/ir/request-order.js';
import { expectReroute } from '../../exchange/authentication/login-checks.js';
import { CONTINUE } from '../../exchange/steps/step-outcome.js';
import type { RequestStep } from '../../exchange/exchange.js';
import type { CompiledFilters } from '../../filters/compile-filters.js';
import type { OtherLimits } from '../compiled-control.js';
import type { ControlSlot, ControlSlots } from '../control-slot.js';
import { listsHeader, maySetHeader } from '../identity-headers.js';
import { keepingUrlOf } from '../trust-steps.js';
import {
  alwaysContinue,
  recordingEdits,
  recordingReads,
  rewritingUrlOnce,
  undoneOnReroute,
  withoutFilterEdits,
} from './edits.js';
import { concealing } from './concealing.js';
import { STEP_HISTORY } from '../../exchange/steps/step-history.js';

interface GuardedRule {
  readonly steps: readonly RuleStep[];
  readonly filters: readonly HttpFilter[];
  /** One for each of `filters`. */
  readonly compiled: readonly CompiledFilters[];
  readonly authenticators: readonly ControlSlot[];
  /** The ExternalAuth filters of backendRefs. They authenticate after every step of the rule. */
  readonly ofBackends: readonly ExternalAuth[];
}

export class StepInteractions {
  readonly #rule: GuardedRule;
  readonly #steps: readonly RuleStep[];
  readonly #slotOf: ControlSlots['slotOf'];

  constructor(rule: GuardedRule, { slotOf }: ControlSlots) {
    this.#rule = rule;
    this.#steps = rule.steps;
    this.#slotOf = slotOf;
  }

  compile(step: RuleControl | RuleFilter, position: number): readonly RequestStep[] {
    if (isControl(step)) return [this.#control(step, position)];
    const compiled = this.#rule.compiled[step.index]?.requestSteps ?? [];
    return step.type === 'request-headers' ? compiled.map((one) => this.#recorded(position, one)) : compiled;
  }

  /**
   * Records the headers in the keys of rate limits. The ExternalAuth of a backendRef runs after the limits, and fails
   * closed if it changes one of these headers.
   */
  limitKeyReads(): readonly RequestStep[] {
    const limits = controlsOf(this.#steps)
      .filter(({ role, isDetecting }) => role === 'limit' && isDetecting !== true)
      .map(({ key }) => this.#slotOf(key));
    if (limits.length === 0 || this.#rule.ofBackends.length === 0) return [];
    const read = alwaysContinue((exchange) => {
      const { request } = exchange;
      const history = STEP_HISTORY.get(exchange);
      for (const name of limits.flatMap(({ control }) => control?.keyHeaders ?? []))
        history?.watcher?.note(request.fields, name);
    });
    return [recordingReads(read)];
  }

  #control(step: RuleControl, position: number): RequestStep {
    if (step.role === 'limit') return this.#limit(step, position);
    const slot = this.#slotOf(step.key);
    if (step.role === 'authenticator') return this.#login(position, this.#keepingUrl(step, slot));
    const isEarly = step.phase === 'Early';
    const own = this.#keepingUrl(step, isEarly ? this.#reroutable(step, position, slot) : slot);
    if (isTricksterFilter(step)) return this.#recorded(position, this.#tricksterFilter(step, position, own));
    return isEarly ? this.#recorded(position, own) : own;
  }

  #login(position: number, login: RequestStep): RequestStep {
    if (!this.#mayRerouteAfter(position)) return login;
    return {
      run: (exchange) => {
        expectReroute(exchange);
        return login.run(exchange);
      },
    };
  }

  /** An `Early` step may precede a snippet, which can send the request to another rule that has the same step. */
  #reroutable(step: RuleControl, position: number, run: RequestStep): RequestStep {
    const once = step.stage === 'request' ? rewritingUrlOnce(step.key, run) : run;
    return this.#mayRerouteAfter(position) ? undoneOnReroute(once) : once;
  }

  #mayRerouteAfter(position: number): boolean {
    return controlsOf(this.#steps.slice(position)).some(({ role }) => role === 'router');
  }

  /** Credentials and unverified identity headers are hidden from a TricksterFilter. */
  #tricksterFilter({ phase }: RuleControl, position: number, run: RequestStep): RequestStep {
    // Only an Early filter expects no verified identity.
    const watched = phase !== 'Early' && this.#rule.ofBackends.length > 0 ? recordingReads(run) : run;
    const isUnverified = (service: ExternalAuth, name: string): boolean =>
      listsHeader(service, name) && !receivesHeader(service, name);
    return this.#concealed(position, watched, phase ? isUnverified : listsHeader);
  }

  #limit(step: RuleControl, position: number): RequestStep {
    const slot = this.#slotOf(step.key);
    const others = this.#limitsBeside(step);
    const isDue = this.#dueTest(step, position);
    if (!isDue) return others ? { run: (exchange) => slot.runLimit(exchange, others) } : slot;
    const limit = withoutFilterEdits(slot, others);
    const run: RequestStep['run'] = (exchange) => (isDue() ? limit.run(exchange) : CONTINUE);
    return step.counts === 'identified' && this.#isUnsealed(position)
      ? this.#concealed(position, { run })
      : { run };
  }

  /**
   * A rate limit may have several steps, before and after authentication. It counts the request in the first step
   * at which all identity headers in its key are verified. Undefined if it has only one step.
   */
  #dueTest({ key, counts }: RuleControl, position: number): (() => boolean) | undefined {
    if (!counts) return undefined;
    const slot = this.#slotOf(key);
    const isIdentified = counts === 'identified';
    const services = this.#servicesAfter(-1);
    const pending = isIdentified ? this.#servicesAfter(position) : [];
    const isIdentityHeader = (name: string): boolean =>
      this.#isSetByControl(name) || maySetHeader(services, name);
    const isPending = (name: string): boolean => maySetHeader(pending, name);
    const needs = (test: (name: string) => boolean): boolean => slot.control?.needsIdentity?.(test) ?? false;
    return () => needs(isIdentityHeader) === isIdentified && !(pending.length > 0 && needs(isPending));
  }

  /** The other rate limits that no login or TricksterFilter separates from this one. */
  #limitsBeside(limit: RuleControl): OtherLimits | undefined {
    const own = this.#steps.indexOf(limit);
    const isBeside = (index: number): boolean =>
      !this.#steps
        .slice(Math.min(index, own), Math.max(index, own))
        .some((one) => authenticates(one) || isTricksterFilter(one));
    const others = this.#steps.flatMap((one, index) =>
      isControl(one) && one.role === 'limit' && one.key !== limit.key && isBeside(index)
        ? [{ slot: this.#slotOf(one.key), isDue: this.#dueTest(one, index) }]
        : [],
    );
    if (others.length === 0) return undefined;
    return () => others.flatMap(({ slot, isDue }) => (isDue?.() === false ? [] : (slot.control ?? [])));
  }

  /** Records the edits of a step only if a later rate limit has to ignore them. */
  #recorded(position: number, run: RequestStep): RequestStep {
    const isNeeded = this.#steps
      .slice(position + 1)
      .some((one) => isControl(one) && one.counts === 'identified');
    return isNeeded ? recordingEdits(run) : run;
  }

  #concealed(position: number, run: RequestStep, isHidden = listsHeader): RequestStep {
    const services = this.#pendingServices(position);
    const isUnsealed = this.#isUnsealed(position);
    if (!isUnsealed && services.length === 0) return run;
    return concealing(
      run,
      (name) => (isUnsealed && this.#isSetByControl(name)) || services.some((one) => isHidden(one, name)),
    );
  }

  #keepingUrl(step: RuleControl, run: RequestStep): RequestStep {
    const routers = controlsOf(this.#steps)
      .filter((one) => one.role === 'router' && isLessTrusted(step, one.owner))
      .map(({ key }) => this.#slotOf(key));
    return keepingUrlOf(routers, run);
  }

  #isUnsealed(position: number): boolean {
    return this.#steps.slice(position).some(({ type }) => type === 'seal');
  }

  #isSetByControl(name: string): boolean {
    return this.#rule.authenticators.some(({ control }) => control?.identityFields?.has(name));
  }

  #pendingServices(position: number): readonly ExternalAuth[] {
    return [...this.#servicesAfter(position), ...this.#rule.ofBackends];
  }

  #servicesAfter(position: number): readonly ExternalAuth[] {
    return this.#steps
      .slice(position + 1)
      .flatMap((one) => ('index' in one ? (this.#rule.filters[one.index] ?? []) : []))
      .filter((one) => one.type === 'external-auth');
  }
}
