/**
 * Compiles the list of steps that translation has computed for a rule (`orderSteps`). Nothing here changes their order.
 * "Order of steps" in docs/internals/data-plane.md says which file handles each part.
 */
import type { HttpRule } from '../../../shared/ir/http.js';
import {
  authenticates,
  controlsOf,
  isControl,
  isLessTrusted,
  isTricksterFilter,
  orderResponseSteps,
  restricts,
  type RuleControl,
  stepsOf,
  TRUST_LEVELS,
} from '../../../shared/ir/request-order.js';
import { toExactLength } from '../../../shared/util/collections/collections.js';
import type { RequestStep, RuleEntry } from '../exchange/exchange.js';
import {
  type CompiledFilters,
  compileFilters,
  type FilterServices,
  isStateless,
} from '../filters/compile-filters.js';
import { recordClientHeaders } from '../filters/external-auth/grpc-authorization.js';
import type { ControlSlot, ControlSlots } from './control-slot.js';
import { credentialsFor, identityRemoval, removalPosition, sourcesOf } from './identity-headers.js';
import { alwaysContinue } from './interactions/edits.js';
import { StepInteractions } from './interactions/step-interactions.js';
import { claimForListener, claimForRule, SEAL, revealCredentialsTo } from './trust-steps.js';
import type { ExternalAuth } from '../../../shared/ir/http-filter.js';
import { CONTINUE } from '../exchange/steps/step-outcome.js';

export type CompiledSteps = CompiledFilters & Pick<RuleEntry, 'claimCredentials' | 'guards'>;

type RuleGuards = NonNullable<RuleEntry['guards']>;

type Rule = Pick<HttpRule, 'steps' | 'filters' | 'accessControls' | 'trustLevels' | 'listenerLevel'> &
  Partial<Pick<HttpRule, 'backends'>>;

export function compileSteps(rule: Rule, slots: ControlSlots, services: FilterServices): CompiledSteps {
  const { steps, filters, backends = [], accessControls = [], listenerLevel } = rule;
  if (listenerLevel) return compileListener({ ...rule, listenerLevel }, slots, services);
  if (!steps && accessControls.length > 0)
    throw new Error('a rule has access controls, but no steps that run them');
  const isGuarded = steps !== undefined || servicesOf([rule, ...backends]).length > 0;
  return isGuarded ? compileGuarded(rule, slots, services) : compileFilters(filters, services);
}

function compileListener(
  rule: Rule & Required<Pick<Rule, 'listenerLevel'>>,
  slots: ControlSlots,
  services: FilterServices,
): CompiledSteps {
  const { filters, trustLevels = {}, listenerLevel } = rule;
  const sources = Object.entries(trustLevels).map(([key, owner]) => ({ slot: slots.slotOf(key), owner }));
  const own = servicesOf([rule]);
  return {
    ...compileFilters(filters, services),
    claimCredentials: both(
      identityRemoval([...sources, ...sourcesOf(own), credentialsFor(own, listenerLevel)]),
      claimForListener(listenerLevel, trustLevels, slots),
    ),
  };
}

function compileGuarded(rule: Rule, slots: ControlSlots, services: FilterServices): CompiledSteps {
  const { filters, backends = [], trustLevels = {} } = rule;
  const steps = stepsOf(rule);
  const controls = controlsOf(steps);
  const compiled = filters.map((filter) => compileFilters([filter], services));
  const sources = controls.filter(authenticates).map((step) => ({
    slot: slots.slotOf(step.key),
    owner: step.owner,
    position: removalPosition(steps.slice(0, steps.indexOf(step)), step),
    keepsClaims: !controls.some(
      (one) => (one.phase ? one.phase === 'Early' : isTricksterFilter(one)) && isLessTrusted(step, one.owner),
    ),
  }));
  const authenticators = sources.map(({ slot }) => slot);
  const skipped = Object.keys(trustLevels)
    .filter((key) => !controls.some((control) => control.key === key))
    .map(slots.slotOf);
  const owners = [...sources, ...skipped.map((slot) => ({ slot, owner: 'route' as const }))];
  const identities = [...owners, ...sourcesOf(servicesOf([rule, ...backends]), steps)];
  const interactions = new StepInteractions(
    { steps, filters, compiled, authenticators, ofBackends: servicesOf(backends) },
    slots,
  );
  // The trust level of each control that runs before the credentials are removed.
  const levels = steps
    .slice(0, steps.findIndex(({ type }) => type === 'seal') + 1)
    .map((step) => (isControl(step) ? (trustLevels[step.key] ?? 'route') : undefined));
  const lowest = TRUST_LEVELS.find((level) => levels.includes(level)) ?? 'route';
  const requestSteps = steps.flatMap((step, position) => {
    if (step.type === 'seal') return [SEAL, ...authenticators.map(({ releaseStep }) => releaseStep)];
    const level = levels[position];
    const removal = identityRemoval(identities, position + 1);
    const runs = interactions.compile(step, position);
    const own = [
      ...(isControl(step) && step.isHttpsOnly ? runs.map(overHttps) : runs),
      ...(removal ? [alwaysContinue(removal)] : []),
    ];
    return level && level !== (levels[position - 1] ?? lowest) ? [revealCredentialsTo(level), ...own] : own;
  });
  const responseSteps = orderResponseSteps(steps).flatMap((step) => {
    if (step.type === 'seal') return [];
    return isControl(step) ? slots.responseStepsOf(step.key) : (compiled[step.index]?.responseSteps ?? []);
  });
  const hasGrpcService = servicesOf([rule, ...backends]).some(({ protocol }) => protocol === 'grpc');
  return {
    claimCredentials: both(
      both(hasGrpcService ? recordClientHeaders : undefined, identityRemoval(identities)),
      claimForRule(lowest, { trustLevels, authenticators, skipped }),
    ),
    guards: guardsOf(controls, [...authenticators, ...skipped]),
    requestSteps: toExactLength([...requestSteps, ...interactions.limitKeyReads()]),
    responseSteps: toExactLength([
      ...controls.flatMap(({ key }) => slots.receiveStepsOf(key)),
      ...responseSteps,
    ]),
  };
}

/**
 * This is a separate function to save memory: closures created in `compileGuarded` would keep all its local
 * variables alive.
 */
function guardsOf(controls: readonly RuleControl[], authenticators: readonly ControlSlot[]): RuleGuards {
  const enforced = controls.filter((control) => restricts(control) && control.isDetecting !== true);
  const names = toExactLength(enforced.map(({ key }) => key));
  if (authenticators.length === 0) return { names, isCredentialHeader: never, isIdentityHeader: never };
  return {
    names,
    isCredentialHeader: (name) =>
      authenticators.some(({ control }) => control?.identityFields?.isCredential(name)),
    isIdentityHeader: (name) => authenticators.some(({ control }) => control?.identityFields?.has(name)),
  };
}

function overHttps(step: RequestStep): RequestStep {
  return { run: (exchange) => (exchange.client.scheme === 'https' ? step.run(exchange) : CONTINUE) };
}

const never = (): boolean => false;

/** Whether two rules may share one result of `compileSteps`, because their steps are equal and stateless. */
export function mayShareSteps(a: Rule, b: Rule): boolean {
  const hasNoService = ({ backends = [] }: Rule): boolean => servicesOf(backends).length === 0;
  return (
    a.steps === b.steps &&
    a.filters === b.filters &&
    a.accessControls === b.accessControls &&
    a.trustLevels === b.trustLevels &&
    a.listenerLevel === b.listenerLevel &&
    a.filters.every(isStateless) &&
    hasNoService(a) &&
    hasNoService(b)
  );
}

function servicesOf(parts: readonly Pick<Rule, 'filters'>[]): readonly ExternalAuth[] {
  return parts.flatMap(({ filters }) => filters.filter((filter) => filter.type === 'external-auth'));
}

type Preparation = RuleEntry['claimCredentials'];

function both(first: Preparation, second: Preparation): Preparation {
  if (!first || !second) return first ?? second;
  return (exchange) => {
    first(exchange);
    second(exchange);
  };
}
