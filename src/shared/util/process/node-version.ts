/** Must match `engines` in package.json. */
export const OLDEST_NODE = 26;

/** The error message if this Node version is unsupported, otherwise undefined. */
export function nodeVersionProblem(version: string): string | undefined {
  if (Number.parseInt(version, 10) >= OLDEST_NODE) return undefined;
  return `trickster-gateway needs Node.js ${String(OLDEST_NODE)} or later; this is ${version}`;
}
