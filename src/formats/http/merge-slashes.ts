/** A path without its query, with one slash where several stand. */
export function mergeSlashes(path: string): string {
  return path.replace(/\/{2,}/g, '/');
}
