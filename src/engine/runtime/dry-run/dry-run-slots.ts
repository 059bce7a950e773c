import type { AccessControl } from '../../../shared/ir/access-control.js';
import { revealed } from '../../../shared/util/revealed.js';
import type {
  CompiledControl,
  EngineServices,
  PlainControl,
} from '../../pipeline/access/compiled-control.js';
import { ControlSlot, type ControlSlots } from '../../pipeline/access/control-slot.js';
import type { PipelineExchange } from '../../pipeline/exchange/exchange.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../pipeline/exchange/steps/step-outcome.js';
import { DryRunExchange } from './dry-run-exchange.js';

export interface DryRunServices extends Pick<EngineServices, 'upstream' | 'control' | 'onDenials'> {
  /** The configuration of another control. */
  readonly configOf: (key: string) => AccessControl | undefined;
}

/** Compiles a control so that it performs no I/O and changes no shared state. The engine imports no control, so `app` supplies this. */
export type DryRunControls = (control: PlainControl, services: DryRunServices) => CompiledControl;

/** The slots of a dry run. Only the controls that the request meets are compiled. */
export function dryRunSlots(
  controls: ReadonlyMap<string, AccessControl>,
  compile: DryRunControls,
  upstream: EngineServices['upstream'],
): ControlSlots {
  const slots = new Map<string, ControlSlot>();
  const services: DryRunServices = {
    upstream,
    control: (key) => slotOf(key).control,
    onDenials: () => undefined,
    configOf: (key) => controls.get(key),
  };
  const slotOf = (key: string): ControlSlot => {
    const control = controls.get(key);
    const slot = slots.get(key) ?? new LazySlot(key, () => control && compile(revealed(control), services));
    slots.set(key, slot);
    return slot;
  };
  return { slotOf, domainCredentials: {}, responseStepsOf: () => [], receiveStepsOf: () => [] };
}

class LazySlot extends ControlSlot {
  #compile: (() => CompiledControl | undefined) | undefined;

  constructor(key: string, compile: () => CompiledControl | undefined) {
    super(key);
    this.#compile = compile;
  }

  override get control(): CompiledControl | undefined {
    this.#load();
    return super.control;
  }

  override run(exchange: PipelineExchange): StepOutcome {
    this.#load();
    if (!(exchange instanceof DryRunExchange)) return super.run(exchange);
    const earlier = exchange.own;
    const outcome = exchange.runControl(this.key, () => super.run(exchange));
    if (exchange.own && !earlier) exchange.own.control ??= this.key;
    return outcome === RESPONDED && exchange.wasPassedOver() ? CONTINUE : outcome;
  }

  #load(): void {
    const compile = this.#compile;
    this.#compile = undefined;
    try {
      if (compile) this.fill(compile());
    } catch {
      // As in a worker, the slot stays empty and fails closed.
    }
  }
}
