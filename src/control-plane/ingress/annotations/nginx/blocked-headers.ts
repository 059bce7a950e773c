import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

const HEADERS = { 'block-user-agents': 'User-Agent', 'block-referers': 'Referer' };

/** `block-user-agents` and `block-referers` of the ConfigMap. */
export function readBlockedHeaders(annotations: AnnotationReader): IngressFeatures {
  const denyHeaders = Object.entries(HEADERS).flatMap(([setting, name]) => {
    const keys = (annotations.setting(setting) ?? '').split(',').filter((key) => key.trim() !== '');
    return keys.length === 0 ? [] : [{ name, patterns: keys.map(toPattern) }];
  });
  return denyHeaders.length > 0 ? { traffic: { denyHeaders } } : {};
}

/** A key of an nginx `map` is a case-insensitive text, or an unanchored regular expression after `~` or `~*`. */
function toPattern(key: string): string {
  const text = key.trim().replace(/^(["'])(.*)\1$/, '$2');
  if (text.startsWith('~*')) return `.*(?i:${text.slice(2)}).*`;
  return text.startsWith('~')
    ? `.*(?:${text.slice(1)}).*`
    : `(?i:${text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')})`;
}
