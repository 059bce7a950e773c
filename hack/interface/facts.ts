/** The public interface as flat facts: a name, such as `flag run --workers`, and a value. */
export type Facts = ReadonlyMap<string, string>;
export type Fact = readonly [name: string, value: string];

/** A CRD constraint: removing it or loosening it is compatible, adding it is not. */
const CONSTRAINT = /^(crd \S+ \S+) (required|enum|pattern|min\w+|max\w+)$/;

/** Describes each change that is not an addition. */
export function findBreaks(promised: Facts, current: Facts): readonly string[] {
  const changed = [...promised].flatMap(([name, before]) => {
    const now = current.get(name);
    if (now === undefined) return CONSTRAINT.test(name) ? [] : [`${name} was removed`];
    return isCompatible(name, before, now) ? [] : [`${name} changed from ${before} to ${now}`];
  });
  const constrained = [...current.keys()].filter(
    (name) => !promised.has(name) && promised.has(CONSTRAINT.exec(name)?.[1] ?? ''),
  );
  return [...changed, ...constrained.map((name) => `${name} is a new constraint on an existing field`)];
}

function isCompatible(name: string, before: string, now: string): boolean {
  const constraint = CONSTRAINT.exec(name)?.[2] ?? '';
  if (constraint.startsWith('max')) return Number(now) >= Number(before);
  if (constraint.startsWith('min')) return Number(now) <= Number(before);
  if (constraint === 'required') return isSubset(now, before);
  if (constraint === 'enum' || name.endsWith(' labels')) return isSubset(before, now);
  return now === before;
}

function isSubset(part: string, whole: string): boolean {
  const members = new Set(whole.split(','));
  return part === '' || part.split(',').every((member) => members.has(member));
}

export function printFacts(facts: Facts): string {
  return [...facts]
    .map(([name, value]) => `${name}${value === '' ? '' : `\t${value}`}\n`)
    .sort()
    .join('');
}

export function parseFacts(text: string): Facts {
  const lines = text.split(/\r?\n/).filter((line) => line !== '');
  return new Map(
    lines.map((line): Fact => {
      const [name = '', value = ''] = line.split('\t');
      return [name, value];
    }),
  );
}
