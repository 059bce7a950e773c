import { statfsSync, statSync, watch, type FSWatcher } from 'node:fs';
import { join } from 'node:path';

/** The Linux file system types whose changes all pass through this kernel: ext4, XFS, Btrfs, ZFS, tmpfs, overlay. */
const LOCAL_FILE_SYSTEMS = new Set([0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0x01021994, 0x794c7630]);

interface Watch {
  readonly identity: string;
  readonly watcher: FSWatcher;
  readonly isLocal: boolean;
}

/** Keeps one watch for each directory, because Node's recursive watches miss changes in new directories. */
export class DirectoryWatches {
  readonly #watchers = new Map<string, Watch>();
  readonly #notify: (path: string | undefined) => void;
  #closed = false;

  constructor(notify: (path: string | undefined) => void) {
    this.#notify = notify;
  }

  open(directory: string): void {
    if (this.#closed) return;
    try {
      const identity = identityOf(directory);
      if (this.#watchers.get(directory)?.identity === identity) return;
      this.#drop(directory);
      const isLocal = LOCAL_FILE_SYSTEMS.has(statfsSync(directory).type);
      const watcher = watch(directory, (_event, name) => {
        this.#notify(name === null ? undefined : join(directory, name));
      });
      watcher.on('error', () => {
        this.#drop(directory);
        this.#notify(undefined);
      });
      this.#watchers.set(directory, { identity, watcher, isLocal });
    } catch {
      // The directory is already gone, or the system has no watches left. Polling detects the changes instead.
    }
  }

  /**
   * Watches the directories, and returns whether every change in them will be notified. Network file systems do not
   * report changes from other machines.
   */
  cover(directories: ReadonlySet<string>): boolean {
    return [...directories].every((directory) => this.#watchers.get(directory)?.isLocal === true);
  }

  keep(directories: ReadonlySet<string>): void {
    for (const directory of this.#watchers.keys()) if (!directories.has(directory)) this.#drop(directory);
  }

  close(): void {
    this.#closed = true;
    for (const directory of this.#watchers.keys()) this.#drop(directory);
  }

  #drop(directory: string): void {
    this.#watchers.get(directory)?.watcher.close();
    this.#watchers.delete(directory);
  }
}

/** A directory that was removed and made again needs a new watch, although its name is the same. */
function identityOf(directory: string): string {
  const stats = statSync(directory, { throwIfNoEntry: false });
  return `${String(stats?.ino)} ${String(stats?.birthtimeMs)}`;
}
