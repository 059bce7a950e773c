import { createRequire } from 'node:module';

/** Creates a value on first use. */
export function lazy<T>(create: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= create());
}

/** Loads a library on first use, so that it costs neither time nor memory unless its feature is configured. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the library's type
export function lazyLibrary<T>(name: string): () => T {
  return lazy(() => createRequire(import.meta.url)(name) as T);
}

/** Computes a value once for each immutable object. */
export function perObject<K extends object, V extends object | string>(
  compute: (object: K) => V,
): (object: K) => V {
  const values = new WeakMap<K, V>();
  return (object) => {
    let value = values.get(object);
    if (!value) values.set(object, (value = compute(object)));
    return value;
  };
}
