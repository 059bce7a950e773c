/**
 * Shared memory in which controls count across all workers. The main thread allocates it when a control is
 * added or changed, and sends it with the control. Each worker looks it up by the control.
 */
import { createClaimMemory } from './authentication/oidc/shared-refreshes.js';
import type { PlainControl } from './plain-control.js';
import { createCountMemory } from './rate-limit/count-memory.js';

const joined = new WeakMap<PlainControl, SharedArrayBuffer>();

/** Undefined for a control that counts nothing. */
export function createControlMemory(control: PlainControl): SharedArrayBuffer | undefined {
  // A policy cannot have both OpenID Connect and Digest.
  if (control.type === 'authentication' && control.ways.some(({ type }) => type === 'oidc'))
    return createClaimMemory();
  if (control.type === 'authentication' && control.ways.some(({ type }) => type === 'digest-auth'))
    return createCountMemory(true);
  return control.type === 'rate-limit' ? createCountMemory(control.keys.length > 0) : undefined;
}

/** Makes this thread keep the control's counts in `memory`. */
export function joinControlMemory(control: PlainControl, memory: SharedArrayBuffer): void {
  joined.set(control, memory);
}

/** Returns private memory if no other thread knows the control. */
export function memoryOfControl(control: PlainControl): SharedArrayBuffer {
  return joined.get(control) ?? createControlMemory(control) ?? new SharedArrayBuffer(0);
}
