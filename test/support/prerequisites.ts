/** Skips tests that this machine cannot run. The summary of `make test` lists each with what it needs; in CI, a skip fails. */

/** Returns a `describe` for suites with a prerequisite. */
export function describeNeeding(
  prerequisite: string,
  isMet: () => boolean,
): (title: string, define: (this: Mocha.Suite) => void) => void {
  return (title, define) => {
    if (isMet()) describe(title, define);
    else reportSkipped(title, prerequisite);
  };
}

/** Stands in for tests that were not defined. */
export function reportSkipped(title: string, prerequisite: string): void {
  it(`${title} (needs ${prerequisite})`);
}

/** Skips the running test or, in a `before` hook, its suite. */
export function skipWithout(context: Mocha.Context, prerequisite: string): never {
  const running = context.runnable();
  const skipped = 'type' in running && running.type === 'hook' ? running.parent : running;
  if (skipped) skipped.title += ` (needs ${prerequisite})`;
  return context.skip();
}
