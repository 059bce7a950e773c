/** Compiles the list of steps that translation has computed for a rule. Nothing here changes their order. */
import type { ExternalAuth } from '../../../shared/ir/http-filter.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import {
  authenticates,
  controlsOf,
  isControl,
  isTricksterFilter,
  needsCredentials,
  orderResponseSteps,
  restricts,
  type RuleControl,
  type RuleStep,
  TRUST_LEVELS,
  type TrustLevel,
} from '../../../shared/ir/request-order.js';
import { toExactLength } from '../../../shared/util/collections/collections.js';
import { CONTINUE } from '../exchange/contracts/step-outcome.js';
import type { RequestStep, RuleEntry } from '../exchange/exchange.js';
import { withHyphens } from '../exchange/message/field-spellings.js';
import { type CompiledFilters, compileFilters, type FilterServices } from '../filters/compile-filters.js';
import type { ControlSlot, ControlSlots } from './control-slot.js';
import {
  claimForListener,
  claimForRule,
  concealing,
  keepingUrlOf,
  repeatingFilters,
  SEAL,
  showingTo,
} from './trust-steps.js';
import type { PendingIdentity } from '../exchange/client/credentials.js';

export type CompiledSteps = CompiledFilters & Pick<RuleEntry, 'claimCredentials' | 'guards'>;

type Rule = Pick<HttpRule, 'steps' | 'filters' | 'accessControls' | 'trustLevels' | 'listenerLevel'>;

export function compileSteps(rule: Rule, slots: ControlSlots, services: FilterServices): CompiledSteps {
  const { steps, filters, accessControls = [], trustLevels = {}, listenerLevel } = rule;
  if (steps) return new StepCompiler({ steps, filters, trustLevels }, slots).compile(services);
  if (accessControls.length > 0) throw new Error('a rule has access controls, but no steps that run them');
  const compiled = compileFilters(filters, services);
  return listenerLevel
    ? { ...compiled, claimCredentials: claimForListener(listenerLevel, trustLevels, slots) }
    : compiled;
}

type GuardedRule = Required<Pick<Rule, 'steps' | 'filters' | 'trustLevels'>>;

class StepCompiler {
  readonly #rule: GuardedRule;
  readonly #slots: ControlSlots;
  readonly #authenticators: readonly ControlSlot[];
  readonly #authorizations: readonly ExternalAuth[];

  constructor(rule: GuardedRule, slots: ControlSlots) {
    this.#rule = rule;
    this.#slots = slots;
    this.#authenticators = this.#authenticatorsIn(rule.steps);
    this.#authorizations = this.#authorizationsIn(rule.steps);
  }

  compile(services: FilterServices): CompiledSteps {
    const { steps, trustLevels } = this.#rule;
    const authenticators = this.#authenticators;
    const filters = this.#rule.filters.map((filter) => compileFilters([filter], services));
    const controls = controlsOf(steps);
    const skipped = Object.keys(trustLevels)
      .filter((key) => !controls.some((control) => control.key === key))
      .map(this.#slots.slotOf);
    const levels = this.#levels();
    const lowest = TRUST_LEVELS.find((level) => levels.includes(level)) ?? 'route';
    const requestSteps = steps.flatMap((step, index) => {
      if (step.type === 'seal') return [SEAL, ...authenticators.map(({ releaseStep }) => releaseStep)];
      if (!isControl(step)) return filters[step.index]?.requestSteps ?? [];
      const level = levels[index];
      const compiled = this.#compileControl(step, index);
      return level && level !== (levels[index - 1] ?? lowest) ? [showingTo(level), ...compiled] : compiled;
    });
    const responseSteps = orderResponseSteps(steps).flatMap((step) => {
      if (step.type === 'seal') return [];
      return isControl(step)
        ? this.#slots.responseStepsOf(step.key)
        : (filters[step.index]?.responseSteps ?? []);
    });
    return {
      claimCredentials: claimForRule(lowest, { trustLevels, authenticators, skipped }),
      guards: {
        names: controls.filter(restricts).map(({ key }) => key),
        isIdentityHeader: (name) => setsHeader(authenticators, name) || setsHeader(skipped, name),
      },
      requestSteps: toExactLength(requestSteps),
      responseSteps: toExactLength(responseSteps),
    };
  }

  /** The level of each control that runs while the request has credentials, by its position. */
  #levels(): readonly (TrustLevel | undefined)[] {
    const { steps, trustLevels } = this.#rule;
    const unsealed = steps.slice(0, steps.findIndex(({ type }) => type === 'seal') + 1);
    return unsealed.map((step) => (isControl(step) ? (trustLevels[step.key] ?? 'route') : undefined));
  }

  #compileControl(step: RuleControl, position: number): readonly RequestStep[] {
    const { steps } = this.#rule;
    const slot = this.#slots.slotOf(step.key);
    const later = steps.slice(position + 1);
    const compiled = step.counts
      ? this.#limitStep(slot, step.counts === 'identified', later)
      : keepingUrlOf(this.#routersAbove(step), slot);
    if (step.role === 'router') {
      const filters = steps
        .slice(0, position)
        .flatMap((one, index) =>
          isControl(one) && isTricksterFilter(one) ? this.#compileControl(one, index) : [],
        );
      return [repeatingFilters(filters, compiled)];
    }
    const isUnsealed = later.some(({ type }) => type === 'seal');
    // A limit shows nobody the credentials, so it only needs protection from a header that is still to be removed.
    const isConcealed = isTricksterFilter(step)
      ? isUnsealed || later.some((one) => needsCredentials(one) || authenticates(one))
      : isUnsealed && step.counts === 'identified';
    return isConcealed
      ? concealing(compiled, this.#pendingIdentity(steps.slice(0, position), later))
      : [compiled];
  }

  #routersAbove({ owner }: RuleControl): readonly ControlSlot[] {
    return controlsOf(this.#rule.steps)
      .filter((one) => one.role === 'router' && TRUST_LEVELS.indexOf(one.owner) > TRUST_LEVELS.indexOf(owner))
      .map(({ key }) => this.#slots.slotOf(key));
  }

  /** Of two steps for identified requests, the first that knows the key counts. */
  #limitStep(slot: ControlSlot, isIdentified: boolean, later: readonly RuleStep[]): RequestStep {
    const isIdentityHeader = (name: string): boolean =>
      setsHeader(this.#authenticators, name) || maySetHeader(this.#authorizations, name);
    const pending = isIdentified ? this.#authorizationsIn(later) : [];
    const isPending = (name: string): boolean => maySetHeader(pending, name);
    const needs = (test: (name: string) => boolean): boolean => slot.control?.needsIdentity?.(test) ?? false;
    return {
      run: (exchange) =>
        needs(isIdentityHeader) === isIdentified && !(pending.length > 0 && needs(isPending))
          ? slot.run(exchange)
          : CONTINUE,
    };
  }

  #pendingIdentity(earlier: readonly RuleStep[], later: readonly RuleStep[]): PendingIdentity {
    const [isSetEarlier, isSetLater] = [this.#identityTest(earlier), this.#identityTest(later)];
    return {
      isUnverified: (name) =>
        (setsHeader(this.#authenticators, name) || isSetLater(name)) && !isSetEarlier(name),
      comesLater: isSetLater,
    };
  }

  /** Tests whether these steps set a header, or without one, the user. A control with `release` only removes headers. */
  #identityTest(steps: readonly RuleStep[]): (name?: string) => boolean {
    const [authenticators, authorizations] = [this.#authenticatorsIn(steps), this.#authorizationsIn(steps)];
    return (name) =>
      authenticators.some(
        ({ control }) =>
          control && !('release' in control) && (name === undefined || control.identityFields?.has(name)),
      ) || authorizations.some((filter) => name === undefined || listsHeader(filter, name));
  }

  #authenticatorsIn(steps: readonly RuleStep[]): readonly ControlSlot[] {
    return controlsOf(steps)
      .filter(authenticates)
      .map(({ key }) => this.#slots.slotOf(key));
  }

  #authorizationsIn(steps: readonly RuleStep[]): readonly ExternalAuth[] {
    return steps
      .map((step) => ('index' in step ? this.#rule.filters[step.index] : undefined))
      .filter((filter) => filter?.type === 'external-auth');
  }
}

function setsHeader(authenticators: readonly ControlSlot[], name: string): boolean {
  return authenticators.some(({ control }) => control?.identityFields?.has(name));
}

/** A gRPC service may set any header. */
function maySetHeader(authorizations: readonly ExternalAuth[], name: string): boolean {
  return authorizations.some((filter) => filter.protocol === 'grpc' || listsHeader(filter, name));
}

export function listsHeader({ allowedResponseHeaders: names }: ExternalAuth, name: string): boolean {
  return names.some((one) => withHyphens(one.toLowerCase()) === withHyphens(name));
}
