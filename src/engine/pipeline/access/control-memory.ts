/**
 * Shared memory for the counters that a control keeps across all workers. The main thread allocates it when a control
 * is added or changed, and sends it to the workers with the control.
 */
import type { ControlStep, PlainControl } from './compiled-control.js';

type ControlMemory = readonly [memory: SharedArrayBuffer, pool: SharedArrayBuffer];

const NO_MEMORY = new SharedArrayBuffer(0);
const joined = new WeakMap<PlainControl, ControlMemory>();
const privatePools = new Map<ControlStep, SharedArrayBuffer>();

/** Registers the shared memory that this thread uses for the control's counters. */
export function joinControlMemory(
  control: PlainControl,
  memory: SharedArrayBuffer,
  pool: SharedArrayBuffer = NO_MEMORY,
): void {
  joined.set(control, [memory, pool]);
}

/** Returns the registered shared memory of the control. Without any, it allocates memory for this thread alone. */
export function memoryOfControl(control: PlainControl, step: ControlStep): ControlMemory {
  const shared = joined.get(control);
  if (shared) return shared;
  const pool = privatePools.get(step) ?? step.createPool?.() ?? NO_MEMORY;
  privatePools.set(step, pool);
  return [step.createMemory?.(control) ?? NO_MEMORY, pool];
}
