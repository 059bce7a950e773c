/** File system calls for paths that may vanish at any time. */
import { lstatSync, realpathSync, statSync, type Stats } from 'node:fs';

import { hasCode } from '../../shared/util/errors.js';

/** Returns the stats of a link's target, or undefined if it is missing or inaccessible. */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** Returns the stats of the link itself, or undefined if it is missing. */
export function entryOf(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** Returns why a symbolic link cannot be followed. Undefined if it can, or if the path is no link. */
export function linkErrorOf(path: string): unknown {
  try {
    if (entryOf(path)?.isSymbolicLink()) statSync(path);
    return undefined;
  } catch (error) {
    return error;
  }
}

/** Undefined for a directory that has gone meanwhile. */
export function realPathOf(directory: string): string | undefined {
  try {
    return realpathSync(directory);
  } catch {
    return undefined;
  }
}

export function isNotFound(error: unknown): boolean {
  return hasCode(error, 'ENOENT') || hasCode(error, 'ENOTDIR');
}
