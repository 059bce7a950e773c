/** The number of cases, and the end of the title, for a slow property: a fifth in `make test`, and all in `make test-all`. */
export function shortAndLong(numRuns: number): readonly (readonly [numRuns: number, marker: string])[] {
  return [
    [Math.ceil(numRuns / 5), ''],
    [numRuns, ' [extended]'],
  ];
}
