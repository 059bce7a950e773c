import { open } from 'node:fs';
import { promisify } from 'node:util';

import { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { ThreadChannel } from '../../base/threads/thread-channel.js';
import { MAX_FILL_SHARE } from '../stores/limits.js';
import type { TierLink } from '../tiers/tier-link.js';
import type { FilesOptions } from '../tiers/tier-options.js';
import { CLOSE_FILE, OPEN_FILE, WITHDRAW_FILE } from '../tiers/tier-protocol.js';
import { OpenFile } from './open-file.js';

/** A file that no response has used for this long is closed, at the latest after twice that time. */
const IDLE_MS = 5_000;
/** The number of open files above which a worker keeps no idle one. */
const MAX_OPEN_FILES = 256;
/** The most that waits in memory while a body is written to disk. The backend pauses then. */
export const MAX_QUEUED_BYTES = 1024 * 1024;
/** A body of unknown length may be endless, and must not evict everything. */
const UNKNOWN_LENGTH_SHARE = 0.5;

const openDescriptor = promisify(open);
const ignore = (): undefined => undefined;

/** The responses of one worker share a file's descriptor. */
export interface FileUse {
  readonly id: number;
  /** Undefined while it is being opened, and if that has failed. */
  file: OpenFile | undefined;
  opened: Promise<OpenFile | undefined>;
  readonly channel: ThreadChannel | undefined;
  users: number;
  isRecent: boolean;
}

/** The files of a disk tier as one worker sees them. The tier's thread deletes none while a worker has it open. */
export class DiskFiles {
  readonly readTimeoutMs: number;
  readonly #link: TierLink;
  readonly #options: FilesOptions;
  readonly #uses = new Map<number, FileUse>();
  #timer: NodeJS.Timeout | undefined;

  constructor(link: TierLink, options: FilesOptions) {
    this.#link = link;
    this.#options = options;
    this.readTimeoutMs = options.readTimeoutMs;
  }

  /** Undefined while the tier's thread restarts. */
  get channel(): ThreadChannel | undefined {
    return this.#link.connection?.channel;
  }

  /** The size limit for a body. `length` is undefined if it is not known in advance. */
  maxBytesFor(length: number | undefined): number {
    const { maxSizeBytes, maxObjectBytes = Infinity } = this.#options;
    return Math.min(
      maxObjectBytes,
      maxSizeBytes * (length === undefined ? UNKNOWN_LENGTH_SHARE : MAX_FILL_SHARE),
    );
  }

  /** Returns the memory for writing a body to disk, or undefined if the body cannot be written now. */
  admit(namespace: string): MemoryLease | undefined {
    if (this.#link.connection?.counts.hasFiles !== true) return undefined;
    const memory = new MemoryLease('cache-fill', namespace);
    return memory.grow(MAX_QUEUED_BYTES) ? memory : undefined;
  }

  /** The caller must release the file, also if it cannot be opened. */
  acquire(id: number): FileUse {
    const use = this.#uses.get(id) ?? this.#add(id);
    use.users++;
    use.isRecent = true;
    return use;
  }

  release(use: FileUse): void {
    if (--use.users > 0) return;
    if (this.#uses.get(use.id) !== use || this.#uses.size > MAX_OPEN_FILES) this.#close(use);
  }

  /** Later responses open the file again, which lets the tier check it. */
  withdraw(id: number): void {
    const use = this.#uses.get(id);
    this.#uses.delete(id);
    if (use?.users === 0) this.#close(use);
  }

  #add(id: number): FileUse {
    const { channel } = this;
    const use: FileUse = {
      id,
      file: undefined,
      opened: Promise.resolve(undefined),
      channel,
      users: 0,
      isRecent: true,
    };
    this.#uses.set(id, use);
    use.opened = this.#open(use).catch(ignore);
    this.#timer ??= setInterval(() => {
      this.#closeIdle();
    }, IDLE_MS).unref();
    return use;
  }

  async #open(use: FileUse): Promise<OpenFile | undefined> {
    const { channel, id } = use;
    channel?.respond(WITHDRAW_FILE, (file) => {
      this.withdraw(file);
      return undefined;
    });
    const path = await channel?.call(OPEN_FILE, id).catch(ignore);
    const fd = path === undefined ? undefined : await openDescriptor(path, 'r').catch(ignore);
    if (fd !== undefined) return (use.file = new OpenFile(fd));
    if (this.#uses.get(id) === use) this.#uses.delete(id);
    if (path !== undefined) await channel?.call(CLOSE_FILE, id);
    return undefined;
  }

  #closeIdle(): void {
    for (const use of this.#uses.values()) {
      if (use.users === 0 && !use.isRecent) this.#close(use);
      use.isRecent = false;
    }
    if (this.#uses.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #close(use: FileUse): void {
    if (this.#uses.get(use.id) === use) this.#uses.delete(use.id);
    void use.opened.then((file) => {
      file?.close(() => void use.channel?.call(CLOSE_FILE, use.id).catch(ignore));
    });
  }
}
