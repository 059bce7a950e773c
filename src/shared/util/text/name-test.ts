export type NameTest = (name: string) => boolean;

/** A pattern such as `utm_*` matches every name with that prefix. */
export function nameTest(pattern: string): NameTest {
  if (!pattern.endsWith('*')) return (name) => name === pattern;
  const beginning = pattern.slice(0, -1);
  return (name) => name.startsWith(beginning);
}

export function anyNameTest(patterns: readonly string[]): NameTest {
  const tests = patterns.map(nameTest);
  return (name) => tests.some((matches) => matches(name));
}
