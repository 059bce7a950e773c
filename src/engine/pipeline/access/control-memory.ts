/**
 * Shared memory in which controls count across all workers. The main thread allocates it when a control is
 * added or changed, and sends it with the control. Each worker looks it up by the control.
 */
import type { ControlStep, PlainControl } from './compiled-control.js';

type ControlMemory = readonly [memory: SharedArrayBuffer, pool: SharedArrayBuffer];

const NO_MEMORY = new SharedArrayBuffer(0);
const joined = new WeakMap<PlainControl, ControlMemory>();
const privatePools = new Map<ControlStep, SharedArrayBuffer>();

/** Makes this thread keep the control's counts in `memory` and `pool`. */
export function joinControlMemory(
  control: PlainControl,
  memory: SharedArrayBuffer,
  pool: SharedArrayBuffer = NO_MEMORY,
): void {
  joined.set(control, [memory, pool]);
}

/** Returns private memory if no other thread knows the control. */
export function memoryOfControl(control: PlainControl, step: ControlStep): ControlMemory {
  const shared = joined.get(control);
  if (shared) return shared;
  const pool = privatePools.get(step) ?? step.createPool?.() ?? NO_MEMORY;
  privatePools.set(step, pool);
  return [step.createMemory?.(control) ?? NO_MEMORY, pool];
}
