/** One test of the suite: `required` and `optimal` ones pass or not, a `check` only asks what a cache does. */
export interface TestResult {
  readonly id: string;
  readonly name: string;
  readonly kind: 'required' | 'optimal';
  /** About CDN-Cache-Control (RFC 9213); published results count these apart. */
  readonly isTargeted: boolean;
  readonly passed: boolean;
  /** Why not, in the suite's words. */
  readonly detail: string;
}

export interface SuiteResult {
  readonly workers: number;
  readonly tests: readonly TestResult[];
}

export function summaryOf({ tests }: SuiteResult): string {
  const count = (word: string, isCounted: (test: TestResult) => boolean): string => {
    const counted = tests.filter(isCounted);
    return `${counted.filter(({ passed }) => passed).length} of ${counted.length} ${word}`;
  };
  const required = count('required', ({ kind, isTargeted }) => kind === 'required' && !isTargeted);
  const optimal = count('optimal', ({ kind, isTargeted }) => kind === 'optimal' && !isTargeted);
  return `passed ${required}, ${optimal}, ${count('of CDN-Cache-Control', ({ isTargeted }) => isTargeted)}`;
}

/** Each test that did not pass. */
export function resultLines({ tests }: SuiteResult): readonly string[] {
  return tests
    .filter(({ passed }) => !passed)
    .map(({ id, kind, name, detail }) => `  ${kind} ${id}: ${name}\n    ${detail}`);
}

/** Tests that did not pass and that the text does not name in backquotes. */
export function unexplained({ workers, tests }: SuiteResult, text: string): readonly string[] {
  return tests
    .filter(({ id, passed }) => !passed && !text.includes(`\`${id}\``))
    .map(
      ({ id }) =>
        `${id} did not pass with workers=${workers}, and docs/reference/cache-tests.md does not say why`,
    );
}

/** Tests whose result depends on the number of workers. */
export function differences(runs: readonly SuiteResult[]): readonly string[] {
  const [first, ...others] = runs;
  const passedFirst = new Set(first?.tests.filter(({ passed }) => passed).map(({ id }) => id));
  return others.flatMap(({ workers, tests }) =>
    tests
      .filter(({ id, passed }) => passed !== passedFirst.has(id))
      .map(({ id }) => `${id} is another result with workers=${workers} than with ${first?.workers ?? 0}`),
  );
}
