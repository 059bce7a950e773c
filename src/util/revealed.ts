import { SecretBytes } from './secret-bytes.js';

/** The same data with its secrets as plain text. */
export type Revealed<T> = T extends SecretBytes
  ? string
  : T extends object
    ? { readonly [K in keyof T]: Revealed<T[K]> }
    : T;

/** Converts a value to plain data that can be sent to another thread. The result must never be printed. */
export function revealed<T>(value: T): Revealed<T>;
export function revealed(value: unknown): unknown {
  if (value instanceof SecretBytes) return value.reveal();
  if (Array.isArray(value)) return value.map((item: unknown) => revealed(item));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, revealed<unknown>(part)]));
}
