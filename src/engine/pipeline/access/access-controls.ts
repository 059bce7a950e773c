/**
 * The access controls between clients and rules.
 *
 * It compiles the access controls of the configuration into steps that an exchange runs before those of its
 * rule. It must not depend on where a control comes from. A control that is missing or cannot be compiled
 * denies every request.
 */
import { stepOfControl } from '../../../controls/steps.js';
import type { ExternalAuth } from '../../../shared/ir/http-filter.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import { messageOf } from '../../../shared/util/errors.js';
import { CONTINUE } from '../exchange/contracts/step-outcome.js';
import type { RequestStep, ResponseStep, RuleEntry } from '../exchange/exchange.js';
import { withHyphens } from '../exchange/message/field-spellings.js';
import type { CompiledControl, ControlServices, ControlStep, PlainControl } from './compiled-control.js';
import { memoryOfControl } from './control-memory.js';
import { ControlSlot } from './control-slot.js';
import { claimForListener, trustSteps } from './trust-steps.js';

type Controls = ReadonlyMap<string, PlainControl>;

export interface ControlSteps extends Pick<RuleEntry, 'claimCredentials' | 'guards'> {
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
  /** They belong after the rule's ExternalAuth filters. */
  readonly authorizedSteps?: readonly RequestStep[];
}

/**
 * The controls of one worker. Rules hold a slot for each control that they name, so a control with new content is
 * replaced there and no rule has to be compiled again.
 */
export class AccessControls {
  /** Slots are never removed, because a control may return while rules still refer to it. */
  readonly #slots = new Map<string, ControlSlot>();
  readonly #services: ControlServices;
  #controls: Controls = new Map();

  constructor(services: Omit<ControlServices, 'control'>) {
    this.#services = { ...services, control: (key) => this.#slots.get(key)?.control };
  }

  /** From now on these hold. What is the same object as before stays as it is, with all that it has counted. */
  apply(controls: Controls): void {
    if (controls === this.#controls) return;
    for (const [key, control] of controls)
      if (this.#controls.get(key) !== control) this.#slotOf(key).fill(this.#compile(control));
    for (const key of this.#controls.keys()) if (!controls.has(key)) this.#remove(key);
    this.#controls = controls;
  }

  /** Returns the steps that run the controls of a rule. */
  steps(
    { accessControls: keys = [], trustLevels = {}, filters = [], listenerLevel }: Partial<HttpRule>,
    controls = this.#controls,
  ): ControlSteps {
    if (listenerLevel) {
      const claim = claimForListener(listenerLevel, trustLevels, (key) => this.#slotOf(key));
      return { claimCredentials: claim, requestSteps: [], responseSteps: [] };
    }
    const stepOf = (key: string): ControlStep | undefined => stepOfKey(controls, key);
    const slots = keys.map((key) => this.#slotOf(key));
    const releasing = slots.filter(({ key }) => stepOf(key)?.releases);
    // Those that follow may put something else where the credentials were.
    // A snippet may send the request to another rule, which needs the credentials again.
    const after = keys.findLastIndex((key) => stepOf(key)?.releases ?? stepOf(key)?.reroutes) + 1;
    const authorizations = filters.filter((filter) => filter.type === 'external-auth');
    const isLimit = ({ key }: ControlSlot): boolean => stepOf(key)?.mayDefer === true;
    const hasFilters = authorizations.length > 0;
    const last = hasFilters ? slots.filter(({ key }) => stepOf(key)?.replacesBackend) : [];
    const others = slots.filter((slot) => !last.includes(slot));
    const { early, late } = deferLimits(others, { isLimit, authenticators: releasing, authorizations });
    const skipped = Object.keys(trustLevels).flatMap((key) =>
      keys.includes(key) ? [] : [this.#slotOf(key)],
    );
    const { steps, claimCredentials } = trustSteps(early.slice(0, after), {
      keys,
      trustLevels,
      authenticators: releasing,
      skipped,
    });
    const firstFilter = others.findIndex(({ key }) => stepOf(key)?.followsAuthentication);
    const authorized = firstFilter < 0 ? early.length : firstFilter;
    return {
      claimCredentials,
      guards: {
        names: keys.filter((key) => stepOf(key)?.restricts ?? true),
        isIdentityHeader: (name) =>
          [...releasing, ...skipped].some(({ control }) => control?.identityFields?.has(name)),
      },
      requestSteps: [
        ...steps,
        ...releasing.map(({ releaseStep }) => releaseStep),
        ...(hasFilters ? [] : late),
        ...early.slice(after, hasFilters ? authorized : undefined),
      ],
      ...(hasFilters && { authorizedSteps: [...late, ...early.slice(authorized), ...last] }),
      responseSteps: responseStepsOf(slots, stepOf),
    };
  }

  /** The keys of `own`, plus those of `others` that restrict access. They run before anything changes the request. */
  merge(own: readonly string[], others: readonly string[]): readonly string[] {
    const restricts = (key: string): boolean => stepOfKey(this.#controls, key)?.restricts ?? true;
    const isLate = (key: string): boolean => stepOfKey(this.#controls, key)?.followsAuthentication === true;
    const added = [...new Set(others)]
      .filter((key) => !own.includes(key) && restricts(key))
      .sort((a, b) => Number(isLate(a)) - Number(isLate(b)));
    const changes = own.findIndex(
      (key) => isLate(key) || (!restricts(key) && !stepOfKey(this.#controls, key)?.prepares),
    );
    return added.length === 0 ? own : own.toSpliced(changes < 0 ? own.length : changes, 0, ...added);
  }

  close(): void {
    for (const slot of this.#slots.values()) slot.fill(undefined);
  }

  #remove(key: string): void {
    this.#slotOf(key).fill(undefined);
    // No rule refers to a server snippet, and its key changes with its content.
    if (this.#controls.get(key)?.type === 'server-snippet') this.#slots.delete(key);
  }

  #slotOf(key: string): ControlSlot {
    let slot = this.#slots.get(key);
    if (!slot) {
      slot = new ControlSlot(key);
      this.#slots.set(key, slot);
    }
    return slot;
  }

  #compile(control: PlainControl): CompiledControl | undefined {
    try {
      return stepOfControl(control).compile(control, this.#services, memoryOfControl(control));
    } catch (error) {
      this.#services.onFault(control.key, messageOf(error));
      return undefined;
    }
  }
}

/** The code of users comes first, so that it cannot read the tokens that an authenticator adds to the response. */
function responseStepsOf(
  slots: readonly ControlSlot[],
  stepOf: (key: string) => ControlStep | undefined,
): readonly ResponseStep[] {
  const rankOf = ({ key }: ControlSlot): number => (stepOf(key)?.followsAuthentication === true ? 0 : 1);
  return slots
    .filter(({ key }) => stepOf(key)?.responds)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .map(({ key, responseStep }) =>
      stepOf(key)?.responds === 'from-backends' ? { ...responseStep, isForBackends: true } : responseStep,
    );
}

function stepOfKey(controls: Controls, key: string): ControlStep | undefined {
  const control = controls.get(key);
  return control && stepOfControl(control);
}

interface RuleAuthentication {
  readonly isLimit: (slot: ControlSlot) => boolean;
  readonly authenticators: readonly ControlSlot[];
  readonly authorizations: readonly ExternalAuth[];
}

/**
 * A limit by address runs before authentication, to slow down guessing. A limit by identity runs after it, because a client
 * can send any identity header. Keys and headers can change while the rule stays compiled, so each limit gets a step at both
 * positions and the request decides which one counts.
 *
 * @returns `early` has one step for each slot.
 */
function deferLimits(
  slots: readonly ControlSlot[],
  { isLimit, authenticators, authorizations }: RuleAuthentication,
): { readonly early: readonly RequestStep[]; readonly late: readonly RequestStep[] } {
  if (authenticators.length + authorizations.length === 0) return { early: slots, late: [] };
  const isIdentityHeader = (name: string): boolean =>
    authenticators.some(({ control }) => control?.identityFields?.has(name)) ||
    authorizations.some((filter) => maySet(filter, name));
  const stepOf = (slot: ControlSlot, isLate: boolean): RequestStep => ({
    run: (exchange) => {
      const needsIdentity = slot.control?.needsIdentity?.(isIdentityHeader) ?? false;
      return needsIdentity === isLate ? slot.run(exchange) : CONTINUE;
    },
  });
  return {
    early: slots.map((slot) => (isLimit(slot) ? stepOf(slot, false) : slot)),
    late: slots.filter(isLimit).map((slot) => stepOf(slot, true)),
  };
}

/** A gRPC service may set any header. */
function maySet(filter: ExternalAuth, name: string): boolean {
  return filter.protocol === 'grpc' || listsHeader(filter, name);
}

export function listsHeader({ allowedResponseHeaders: names }: ExternalAuth, name: string): boolean {
  return names.some((one) => withHyphens(one.toLowerCase()) === withHyphens(name));
}
