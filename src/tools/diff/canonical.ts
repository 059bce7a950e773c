import { hash } from 'node:crypto';

import { isRecord } from '../../shared/util/is-record.js';
import { SecretBytes } from '../../shared/util/secret-bytes.js';

/** Replaces a field by what it stands for; `undefined` leaves it out. */
export type Resolver = (field: string, value: unknown) => unknown;

/** A short text that is equal for equal data, whatever the order of its fields. It shows nothing of the data. */
export function digestOf(value: unknown, resolve: Resolver = (_field, same) => same): string {
  const text = JSON.stringify([value], (field, given: unknown) => {
    const resolved = resolve(field, given);
    if (!isRecord(resolved)) return resolved;
    // `toJSON` would turn every secret into "redacted".
    const fields = Object.entries(resolved).map(
      ([name, part]) => [name, part instanceof SecretBytes ? part.reveal() : part] as const,
    );
    return Object.fromEntries(fields.sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  return hash('sha1', text, 'base64');
}

/** The function's results by argument, for arguments that recur. */
export function memoized<A, R>(compute: (argument: A) => R): (argument: A) => R {
  const results = new Map<A, { readonly result: R }>();
  return (argument) => {
    const known = results.get(argument) ?? { result: compute(argument) };
    results.set(argument, known);
    return known.result;
  };
}
