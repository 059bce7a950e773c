/** Derives something from a shared object once, for as long as that object lives. */
export function oncePer<K extends object, V extends object>(derive: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>();
  return (key) => {
    const value = known.get(key) ?? derive(key);
    known.set(key, value);
    return value;
  };
}
