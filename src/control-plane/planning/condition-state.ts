import type { Condition } from '../apis/meta.js';

/** Conditions that are good when they are False. */
const NEGATIVE: ReadonlySet<string> = new Set([
  'Conflicted',
  'PartiallyInvalid',
  'OverlappingTLSConfig',
  'InsecureFrontendValidationMode',
]);

const WARNINGS: ReadonlySet<string> = new Set([
  'UnrestrictedAudience',
  'UnrestrictedClaim',
  'UnrestrictedTenant',
  'LoginConflict',
  'BodyLimitCapped',
  'ImplicitStepOrder',
]);

/** A warning is no fault: the object is served as written. */
export function isWarning({ type }: Condition): boolean {
  return WARNINGS.has(type);
}

/** The condition informs, and requires no action. */
export function isNote({ type }: Condition): boolean {
  return ['SharedAddress', 'OverlappingTLSConfig', 'InsecureFrontendValidationMode'].includes(type);
}

export function isBad({ type, status }: Condition): boolean {
  return status !== (NEGATIVE.has(type) ? 'False' : 'True');
}
