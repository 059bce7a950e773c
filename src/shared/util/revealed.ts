import { SecretBytes } from './secret-bytes.js';

/** The same data with its secrets as plain text. */
export type Revealed<T> = T extends SecretBytes
  ? string
  : T extends SharedArrayBuffer
    ? T
    : T extends object
      ? { readonly [K in keyof T]: Revealed<T[K]> }
      : T;

/** Converts a value to plain data that can be sent to another thread. Parts without a secret are not copied. The result must never be printed. */
export function revealed<T>(value: T): Revealed<T>;
export function revealed(value: unknown): unknown {
  if (value instanceof SecretBytes) return value.reveal();
  if (!holdsSecret(value)) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => revealed(item));
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, revealed<unknown>(part)]));
}

function holdsSecret(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  return value instanceof SecretBytes || Object.values(value).some(holdsSecret);
}
