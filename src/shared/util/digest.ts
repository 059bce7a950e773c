import { hash } from 'node:crypto';

/** The SHA-256 of a value's JSON. Stored cache keys depend on it. */
export function digestOf(value: unknown): string {
  return hash('sha256', JSON.stringify(value), 'base64url');
}
