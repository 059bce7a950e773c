/** As `engines` of package.json says it. */
export const OLDEST_NODE = 24;

/** What to tell somebody whose Node cannot run this; undefined when it can. */
export function nodeVersionProblem(version: string): string | undefined {
  if (Number.parseInt(version, 10) >= OLDEST_NODE) return undefined;
  return `trickster-gateway needs Node.js ${String(OLDEST_NODE)} or later; this is ${version}`;
}
