import { FRAMING_NAMES } from '../../../../shared/formats/http/header-names.js';

/** Framing headers belong to the codecs, and `host` is the authority, which is always passed. */
export function isForwardable(name: string): boolean {
  return !FRAMING_NAMES.has(name) && name !== 'host';
}

/**
 * These headers select a part or a variant of the content, so they do not apply to the gateway's own request.
 */
export function isAboutContent(name: string): boolean {
  return /^(if-.*|range|expect|content-.*)$/.test(name);
}

/** Normalises the names for comparison, and drops those that must never be forwarded. */
export function forwardableNames(names: readonly string[]): readonly string[] {
  return [...new Set(names.map((name) => name.toLowerCase()))].filter(isForwardable);
}
