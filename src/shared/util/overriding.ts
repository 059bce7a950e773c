/**
 * A view of `target` with some members replaced. The other members still act on `target`, private fields included.
 * Later changes to `overrides` apply too.
 */
export function overriding<T extends object>(target: T, overrides: Partial<T>): T {
  const ownerOf = (key: string | symbol): object => (Object.hasOwn(overrides, key) ? overrides : target);
  return new Proxy(target, {
    get: (_, key): unknown => {
      const value: unknown = Reflect.get(ownerOf(key), key);
      return typeof value === 'function' ? value.bind(ownerOf(key)) : value;
    },
    set: (_, key, value) => Reflect.set(ownerOf(key), key, value),
  });
}
