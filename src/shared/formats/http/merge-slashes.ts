/** Merges repeated slashes in a path without its query. */
export function mergeSlashes(path: string): string {
  return path.replace(/\/{2,}/g, '/');
}
