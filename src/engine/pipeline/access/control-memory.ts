/**
 * Shared memory in which controls count across all workers. The main thread allocates it when a control is
 * added or changed, and sends it with the control. Each worker looks it up by the control.
 */
import { stepOfControl } from '../../../controls/steps.js';
import type { PlainControl } from './compiled-control.js';

const joined = new WeakMap<PlainControl, SharedArrayBuffer>();

/** Undefined for a control that counts nothing. */
export function createControlMemory(
  control: PlainControl,
  previous?: SharedArrayBuffer,
): SharedArrayBuffer | undefined {
  return stepOfControl(control).createMemory?.(control, previous);
}

/** Makes this thread keep the control's counts in `memory`. */
export function joinControlMemory(control: PlainControl, memory: SharedArrayBuffer): void {
  joined.set(control, memory);
}

/** Returns private memory if no other thread knows the control. */
export function memoryOfControl(control: PlainControl): SharedArrayBuffer {
  return joined.get(control) ?? createControlMemory(control) ?? new SharedArrayBuffer(0);
}
