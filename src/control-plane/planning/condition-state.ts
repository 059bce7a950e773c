import type { Condition } from '../apis/meta.js';

/** Conditions that are good when they are False. */
const NEGATIVE: ReadonlySet<string> = new Set([
  'Conflicted',
  'PartiallyInvalid',
  'OverlappingTLSConfig',
  'InsecureFrontendValidationMode',
]);

/** A warning is no fault: the object is served as written. */
export function isWarning({ type }: Condition): boolean {
  return type === 'UnrestrictedAudience' || type === 'BodyLimitCapped';
}

export function isBad({ type, status }: Condition): boolean {
  return status !== (NEGATIVE.has(type) ? 'False' : 'True');
}
