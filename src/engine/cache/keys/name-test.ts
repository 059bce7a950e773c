export type NameTest = (name: string) => boolean;

/** `utm_*` is every name that begins so. */
export function nameTest(pattern: string): NameTest {
  if (!pattern.endsWith('*')) return (name) => name === pattern;
  const beginning = pattern.slice(0, -1);
  return (name) => name.startsWith(beginning);
}
