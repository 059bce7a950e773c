import type { Stats } from 'node:fs';

/**
 * Throws if another user could have chosen the content of a file or directory. Root is trusted, and so are the groups
 * of this process, because volumes are shared that way (`fsGroup`).
 */
export function assertTrusted(path: string, stats: Stats): void {
  if (!process.getuid) return;
  if (stats.uid !== 0 && stats.uid !== process.getuid())
    throw new Error(`${path} belongs to another user (UID ${stats.uid})`);
  const strangers = process.getgroups?.().includes(stats.gid) === true ? 0o002 : 0o022;
  // The mode of a link has no meaning.
  if (!stats.isSymbolicLink() && (stats.mode & strangers) !== 0)
    throw new Error(`other users can write to ${path}`);
}
