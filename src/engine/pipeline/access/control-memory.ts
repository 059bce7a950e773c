/**
 * Shared memory in which controls count across all workers. The main thread allocates it when a control is
 * added or changed, and sends it with the control. Each worker looks it up by the control.
 */
import type { ControlStep, PlainControl } from './compiled-control.js';

const joined = new WeakMap<PlainControl, SharedArrayBuffer>();

/** Makes this thread keep the control's counts in `memory`. */
export function joinControlMemory(control: PlainControl, memory: SharedArrayBuffer): void {
  joined.set(control, memory);
}

/** Returns private memory if no other thread knows the control. */
export function memoryOfControl(control: PlainControl, step: ControlStep): SharedArrayBuffer {
  return joined.get(control) ?? step.createMemory?.(control) ?? new SharedArrayBuffer(0);
}
