import { fnv1a } from '../../shared/util/hash.js';

/**
 * The default name of a session. Sessions are per rule and not shared, so each rule has its own (GEP-1619).
 */
export function sessionName(rule: string, type: 'Cookie' | 'Header'): string {
  const id = fnv1a(rule).toString(16).padStart(8, '0');
  return type === 'Header' ? `X-Trickster-Session-${id}` : `trickster_session_${id}`;
}
