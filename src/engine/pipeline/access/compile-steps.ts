/** Compiles the list of steps that translation has computed for a rule. Nothing here changes their order. */
import type { ExternalAuth } from '../../../shared/ir/http-filter.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import {
  authenticates,
  controlsOf,
  editsMissedByAuth,
  filtersHiddenFrom,
  isBefore,
  isControl,
  isTricksterFilter,
  orderResponseSteps,
  restricts,
  type RuleControl,
  type RuleStep,
  stepsOf,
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
  continuing,
  keepingEditsOf,
  prechecking,
  recording,
  REFUSE_UNCHECKED,
  refusingChangesOf,
  SHOW_PRECHECKED,
  withoutFilterEdits,
  withoutPolicyEdits,
} from './edit-steps.js';
import {
  claimForListener,
  claimForRule,
  concealing,
  keepingUrlOf,
  readingKeysOf,
  SEAL,
  showingTo,
} from './trust-steps.js';
import type { PendingIdentity } from '../exchange/client/credentials.js';

/** Replacing the client's credentials with those for the backend changes nothing that was authorized. */
const CREDENTIAL_HEADERS = ['authorization', 'cookie'];

export type CompiledSteps = CompiledFilters & Pick<RuleEntry, 'claimCredentials' | 'guards'>;

type Rule = Pick<HttpRule, 'steps' | 'filters' | 'accessControls' | 'trustLevels' | 'listenerLevel'> &
  Partial<Pick<HttpRule, 'backends'>>;

export function compileSteps(rule: Rule, slots: ControlSlots, services: FilterServices): CompiledSteps {
  const { steps, filters, backends = [], accessControls = [], trustLevels = {}, listenerLevel } = rule;
  if (listenerLevel)
    return {
      ...compileFilters(filters, services),
      claimCredentials: claimForListener(listenerLevel, trustLevels, slots),
    };
  if (!steps && accessControls.length > 0)
    throw new Error('a rule has access controls, but no steps that run them');
  const ofBackends = backends.flatMap((one) => one.filters).filter((one) => one.type === 'external-auth');
  if (!steps && ofBackends.length === 0) return compileFilters(filters, services);
  return new StepCompiler({ steps: stepsOf(rule), filters, trustLevels, ofBackends }, slots).compile(
    services,
  );
}

interface GuardedRule extends Required<Pick<Rule, 'steps' | 'filters' | 'trustLevels'>> {
  /** The ExternalAuth filters of backendRefs. They authenticate after every step of the rule. */
  readonly ofBackends: readonly ExternalAuth[];
}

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
      if (!isControl(step)) return this.#wrapFilter(step, index, filters[step.index]?.requestSteps ?? []);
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
      requestSteps: toExactLength([...requestSteps, ...this.#limitKeyChecks()]),
      responseSteps: toExactLength(responseSteps),
    };
  }

  /** The level of each control that runs while the request has credentials, by its position. */
  #levels(): readonly (TrustLevel | undefined)[] {
    const { steps, trustLevels } = this.#rule;
    const unsealed = steps.slice(0, steps.findIndex(({ type }) => type === 'seal') + 1);
    return unsealed.map((step) => (isControl(step) ? (trustLevels[step.key] ?? 'route') : undefined));
  }

  #wrapFilter(step: RuleStep, position: number, compiled: readonly RequestStep[]): readonly RequestStep[] {
    if (filtersHiddenFrom(this.#rule.steps, position).length > 0)
      return withoutPolicyEdits(compiled, this.#filtersBefore(position));
    return step.type === 'request-headers'
      ? compiled.map((one) => this.#recorded(step, position, one))
      : compiled;
  }

  /** Fails closed if the step changes a header by which ExternalAuth decides without seeing that change. */
  #keepingAuthorized(step: RuleControl, compiled: RequestStep): RequestStep {
    if (!editsMissedByAuth(this.#rule.steps).includes(step)) return compiled;
    const names = this.#authorizations
      .flatMap(({ allowedRequestHeaders }) => allowedRequestHeaders.map((name) => name.toLowerCase()))
      .filter((name) => !CREDENTIAL_HEADERS.includes(name));
    return names.length === 0 ? compiled : refusingChangesOf(names, compiled);
  }

  /** Records the edits of a step only if a later one has to do without them. */
  #recorded(step: RuleStep, position: number, compiled: RequestStep): RequestStep {
    const { steps } = this.#rule;
    if (isControl(step) && steps.some((_, index) => filtersHiddenFrom(steps, index).includes(step.key)))
      return recording(compiled, true);
    return steps.slice(position + 1).some((one) => isControl(one) && one.counts === 'identified')
      ? recording(compiled)
      : compiled;
  }

  #compileControl(step: RuleControl, position: number): readonly RequestStep[] {
    if (step.precheck) return this.#compilePrecheck(position);
    if (isTricksterFilter(step)) return this.#compileFilter(step, position);
    const { steps } = this.#rule;
    const slot = this.#slots.slotOf(step.key);
    const later = steps.slice(position + 1);
    if (step.counts) {
      const limit = this.#limitStep(slot, step.counts === 'identified', later);
      // A limit shows nobody the credentials, so it only needs protection from a header that is still to be removed.
      const isConcealed = step.counts === 'identified' && later.some(({ type }) => type === 'seal');
      return isConcealed ? concealing(limit, this.#pendingIdentity(position)) : [limit];
    }
    if (step.role === 'limit' && steps.some(isPrecheck)) return [withoutFilterEdits(slot)];
    const compiled = keepingUrlOf(this.#routersAbove(step), slot);
    if (isBefore(step, 'dispatch')) return [compiled];
    const overridden = this.#filtersBefore(position).reduce(
      (inner, filter) => keepingEditsOf(filter, inner),
      compiled,
    );
    return [this.#keepingAuthorized(step, overridden)];
  }

  #filtersBefore(position: number): Rule['filters'] {
    const { steps, filters } = this.#rule;
    return steps.slice(0, position).flatMap((one) => ('index' in one ? (filters[one.index] ?? []) : []));
  }

  /** Adjacent prechecks become one step. It repeats the earlier ones, because a filter may depend on their edits. */
  #compilePrecheck(position: number): readonly RequestStep[] {
    const { steps } = this.#rule;
    if (isPrecheck(steps[position + 1])) return [];
    const latest = new Map(
      steps
        .slice(0, position + 1)
        .filter(isPrecheck)
        .map((one) => [one.key, one]),
    );
    const filters = [...latest.values()].map((one) => {
      const slot = this.#slots.slotOf(one.key);
      const run =
        one.precheck === 'verdict' ? slot : continuing((exchange) => slot.control?.edit?.(exchange));
      return keepingUrlOf(this.#routersAbove(one), run);
    });
    // The regular step decides again, with the identity.
    const pending = { ...this.#pendingIdentity(position), comesLater: () => false };
    return concealing(prechecking(filters), pending);
  }

  #compileFilter(step: RuleControl, position: number): readonly RequestStep[] {
    const { steps } = this.#rule;
    const prechecked = controlsOf(steps).filter(({ key }) =>
      steps.some((one) => isPrecheck(one) && one.key === key),
    );
    const filter = keepingUrlOf(this.#routersAbove(step), this.#slots.slotOf(step.key));
    const compiled = this.#keepingAuthorized(step, this.#recorded(step, position, filter));
    const hidesFromGuards = steps.some((one) => isPrecheck(one) && one.precheck === 'verdict');
    return [
      ...(step === prechecked[0] ? [SHOW_PRECHECKED] : []),
      ...(steps.slice(position).some(authenticates) || this.#rule.ofBackends.length > 0
        ? concealing(compiled, this.#pendingIdentity(position))
        : [compiled]),
      ...(hidesFromGuards && step === prechecked.at(-1) ? [REFUSE_UNCHECKED] : []),
    ];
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
    const limit = withoutFilterEdits(slot);
    const needs = (test: (name: string) => boolean): boolean => slot.control?.needsIdentity?.(test) ?? false;
    return {
      run: (exchange) =>
        needs(isIdentityHeader) === isIdentified && !(pending.length > 0 && needs(isPending))
          ? limit.run(exchange)
          : CONTINUE,
    };
  }

  #pendingIdentity(position: number): PendingIdentity {
    const { steps } = this.#rule;
    const [earlier, later] = [steps.slice(0, position), steps.slice(position + 1)];
    const isSetEarlier = this.#identityTest(earlier);
    const isSetLater = this.#identityTest(later, this.#rule.ofBackends);
    return {
      isUnverified: (name) =>
        (setsHeader(this.#authenticators, name) || isSetLater(name)) && !isSetEarlier(name),
      comesLater: isSetLater,
    };
  }

  /** What only the ExternalAuth of a backendRef decides. */
  #identityOfBackends(): PendingIdentity {
    const isSetByRule = this.#identityTest(this.#rule.steps);
    const isSetByBackend = this.#identityTest([], this.#rule.ofBackends);
    const isUnverified = (name: string): boolean => isSetByBackend(name) && !isSetByRule(name);
    return { isUnverified, comesLater: (name) => name === undefined || isUnverified(name) };
  }

  /** A limit cannot wait for the ExternalAuth of a backendRef, so it fails closed if its key comes from there. */
  #limitKeyChecks(): readonly RequestStep[] {
    const { steps, ofBackends } = this.#rule;
    const limits = controlsOf(steps).filter(({ role }) => role === 'limit');
    if (limits.length === 0 || ofBackends.length === 0) return [];
    return concealing(
      readingKeysOf(limits.map(({ key }) => this.#slots.slotOf(key))),
      this.#identityOfBackends(),
    );
  }

  /** Tests whether these steps set a header, or without one, the user. A control with `release` only removes headers. */
  #identityTest(
    steps: readonly RuleStep[],
    others: readonly ExternalAuth[] = [],
  ): (name?: string) => boolean {
    const authenticators = this.#authenticatorsIn(steps);
    const authorizations = [...this.#authorizationsIn(steps), ...others];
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

function isPrecheck(step: RuleStep | undefined): step is RuleControl {
  return step?.type === 'control' && step.precheck !== undefined;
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
