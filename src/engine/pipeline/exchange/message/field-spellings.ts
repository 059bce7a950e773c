import type { Fields } from './fields.js';

/**
 * Backends that read headers as CGI variables (RFC 3875 section 4.1.18) cannot distinguish `x_user` from
 * `x-user`.
 */
export function withHyphens(name: string): string {
  return name.replaceAll('_', '-');
}

/** Removes a request header that the gateway owns, including its spellings with underscores. */
export function removeEverySpelling(fields: Fields, name: string): void {
  fields.remove(name);
  for (const other of fields.underscoredNames())
    if (withHyphens(other) === withHyphens(name)) fields.remove(other);
}
