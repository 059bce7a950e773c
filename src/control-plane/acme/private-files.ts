/** Files that only their owner can read, and that other processes may use at the same time. */
import { randomUUID } from 'node:crypto';
import {
  chmod,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';

import { hasCode } from '../../shared/util/errors.js';
import { assertTrusted } from '../../shared/util/file-trust.js';

const MAX_FILE_BYTES = 1024 * 1024;
const HEARTBEAT_MS = 2_000;
/** A lock without a heartbeat for this long belongs to a process that has died. */
const STALE_LOCK_MS = 10_000;
const ABANDONED_MS = 3_600_000;
const TEMPORARY = '.tmp-';

/**
 * Throws unless each directory below `base`, down to `folder`, is no link and is out of the reach of other users.
 * Missing directories are created, or end the check.
 */
export async function checkFolder(base: string, folder: string, missing: 'create' | 'allow'): Promise<void> {
  let path = base;
  if (missing === 'create') await mkdir(base, { recursive: true, mode: 0o700 });
  for (const name of relative(base, folder).split(sep)) {
    path = join(path, name);
    if (missing === 'create') await mkdir(path, { mode: 0o700 }).catch(unlessExisting);
    const stats = await lstat(path).catch((error: unknown) => {
      if (!hasCode(error, 'ENOENT')) throw error;
    });
    if (!stats) return;
    if (!stats.isDirectory()) throw new Error(`${path} is a link or a file, not a directory`);
    assertTrusted(path, stats);
  }
}

/** Returns whether it removed the access of others. A file of a trusted group, or on a read-only mount, stays as it is. */
export async function makePrivate(path: string): Promise<boolean> {
  if (!process.getuid || ((await stat(path)).mode & 0o077) === 0) return false;
  try {
    await chmod(path, 0o600);
    return true;
  } catch (error) {
    if (hasCode(error, 'EPERM') || hasCode(error, 'EROFS')) return false;
    throw error;
  }
}

/** Undefined if the file does not exist. Throws if another user controls it. */
export async function readIfPresent(path: string): Promise<string | undefined> {
  try {
    const stats = await stat(path);
    if (!stats.isFile() || stats.size > MAX_FILE_BYTES)
      throw new Error(`${path} is not a file of at most 1 MiB`);
    assertTrusted(path, stats);
    return await readFile(path, 'utf8');
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return undefined;
    throw error;
  }
}

/** A reader, also after a crash, sees the whole file or its previous state. With `keep`, an existing file wins. */
export async function writeAtomically(
  path: string,
  text: string,
  existing: 'replace' | 'keep' = 'replace',
): Promise<void> {
  const folder = dirname(path);
  const temporary = join(folder, TEMPORARY + randomUUID());
  try {
    await writeFile(temporary, text, { mode: 0o600, flag: 'wx', flush: true });
    if (existing === 'replace') await rename(temporary, path);
    else await link(temporary, path).catch(unlessExisting);
  } finally {
    await rm(temporary, { force: true });
  }
  const handle = await open(folder);
  // Some network file systems cannot sync a directory.
  await handle.sync().catch(() => undefined);
  await handle.close();
}

/** Removes what a killed process left in a folder: temporary files, or those that `isLeftover` selects. */
export async function removeLeftovers(
  folder: string,
  isLeftover = (name: string) => name.startsWith(TEMPORARY),
): Promise<void> {
  for (const name of (await namesIn(folder)).filter(isLeftover))
    if ((await ageOf(join(folder, name))) > ABANDONED_MS) await rm(join(folder, name), { force: true });
}

/** Empty if the folder cannot be listed. Writing to it reports the reason. */
export function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch(() => []);
}

/**
 * Runs `work` unless another process holds the lock, and returns whether it ran. Two processes can take over a stale
 * lock at the same moment, so the lock may only prevent duplicate work.
 */
export async function tryLocked(path: string, work: () => Promise<void>): Promise<boolean> {
  if ((await ageOf(path)) > STALE_LOCK_MS) await rm(path, { force: true });
  try {
    // The content makes a full disk fail here, before the work.
    await writeFile(path, `${process.pid}\n`, { mode: 0o600, flag: 'wx' });
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    await rm(path, { force: true });
    throw error;
  }
  const heartbeat = setInterval(() => {
    utimes(path, new Date(), new Date()).catch(() => undefined); // the lock then goes stale
  }, HEARTBEAT_MS);
  try {
    await work();
    return true;
  } finally {
    clearInterval(heartbeat);
    await rm(path, { force: true }).catch(() => undefined); // likewise
  }
}

/** Also positive for a time in the future, which a clock step leaves behind. 0 if the file is gone. */
function ageOf(path: string): Promise<number> {
  return stat(path).then(
    ({ mtimeMs }) => Math.abs(Date.now() - mtimeMs),
    () => 0,
  );
}

function unlessExisting(error: unknown): void {
  if (!hasCode(error, 'EEXIST')) throw error;
}
