import { accessSync, constants, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { Logger } from '../../../../shared/telemetry/logger.js';
import { messageOf } from '../../../../shared/util/errors.js';
import type { Purge } from '../../stores/purge.js';
import type { TierAddress } from '../lower-tier.js';
import { MissedPurges } from '../missed-purges.js';
import { OutdatedRecords } from '../outdated-records.js';
import { ProblemLog } from '../problem-log.js';
import type { BackingEvents, TierBacking, TierRecord, TierUsage } from '../tier-backing.js';
import { FILE_VERSION, ObjectFile } from './object-file.js';
import { DamagedPurges } from './purge-rows.js';

export interface FilesTierOptions {
  readonly folder: string;
  readonly cache: string;
  readonly maxSizeBytes: number;
  readonly logger: Logger;
  /** How often the file is checked, or opened again after a failure, in ms. */
  readonly retryMs?: number;
}

const RETRY_MS = 1_000;
/** On a full disk small writes succeed between large ones that fail. The disk counts as full for this long, in ms. */
const QUIET_MS = 10_000;

/** Result codes of SQLite. */
const LOCKED = 5;
const FULL = 13;
const DAMAGED: ReadonlySet<number> = new Set([11, 26]);

/** Keeps records in a folder. A problem is logged once, and the file is tried again until it works. */
export class FilesTier implements TierBacking {
  readonly #options: FilesTierOptions;
  readonly #events: BackingEvents;
  readonly #path: string;
  readonly #log: ProblemLog;
  readonly #timer: NodeJS.Timeout;
  /** The purges that arrived while the file was closed. */
  readonly #missed = new MissedPurges();
  readonly #outdated = new OutdatedRecords();
  #file: ObjectFile | undefined;
  #evictions = 0;

  constructor(options: FilesTierOptions, events: BackingEvents) {
    this.#options = options;
    this.#events = events;
    this.#path = join(options.folder, `${encodeURIComponent(options.cache)}.v${String(FILE_VERSION)}.db`);
    this.#log = new ProblemLog(options.logger.child({ file: this.#path }));
    this.#open();
    this.#timer = setInterval(() => {
      this.#check();
    }, options.retryMs ?? RETRY_MS).unref();
  }

  get usage(): TierUsage {
    return {
      objects: this.#file?.objects ?? 0,
      bytes: this.#file?.bytes ?? 0,
      maxBytes: this.#options.maxSizeBytes,
      evictions: this.#evictions + (this.#file?.evictions ?? 0),
    };
  }

  get problem(): string | undefined {
    return this.#log.problem;
  }

  read(address: TierAddress): Promise<Buffer | undefined> {
    return this.#use((file) => file.read(address, Date.now()));
  }

  async write(address: TierAddress, { bytes }: TierRecord): Promise<void> {
    if (!this.#file || bytes.length > this.#file.maxRecordBytes) return this.remove(address);
    await this.#use(
      (file) => {
        file.write(address, bytes, Date.now());
      },
      // Clients have seen the new version, so the old one must not come back.
      () => void this.remove(address),
    );
    this.#log.settle('the cache file accepts new objects again', QUIET_MS);
  }

  remove(address: TierAddress): Promise<void> {
    if (!this.#file && !this.#outdated.add(address)) this.#invalidateAll();
    return this.#erase((file) => {
      file.remove(address);
    });
  }

  purge(purge: Purge): Promise<void> {
    if (!this.#file) this.#missed.add(purge);
    return this.#erase((file) => {
      file.purge(purge);
    });
  }

  close(): Promise<void> {
    clearInterval(this.#timer);
    this.#close();
    return Promise.resolve();
  }

  #use<T>(work: (file: ObjectFile) => T, onDiskFull?: () => void): Promise<T | undefined> {
    try {
      return Promise.resolve(this.#file && work(this.#file));
    } catch (error) {
      if (codeOf(error) === FULL) {
        this.#report('no space left on the disk, new objects are not written to the cache file', error);
        onDiskFull?.();
      } else this.#startOver(error);
      return Promise.reject(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /** If the records cannot be deleted from the file, the whole file is deleted. */
  #erase(work: (file: ObjectFile) => void): Promise<void> {
    try {
      if (this.#file) work(this.#file);
    } catch (error) {
      this.#startOver(error);
    }
    return Promise.resolve();
  }

  /** An open file that was deleted still works, but nothing in it would survive a restart. */
  #check(): void {
    if (this.#file?.isDeleted === true) {
      this.#log.report(
        'the cache file was deleted, creating it again',
        'the file is no longer in the directory',
      );
      this.#close();
    }
    if (!this.#file) this.#open();
  }

  #open(): void {
    const { maxSizeBytes: maxBytes, logger } = this.#options;
    const { isInMemory } = this.#events;
    try {
      const file = new ObjectFile({ path: this.#path, maxBytes, isInMemory });
      this.#file = file;
      this.#catchUp(file);
      this.#log.settle('the cache file can be used again');
      logger.info({ file: this.#path, objects: file.objects }, 'the cache file was opened');
    } catch (error) {
      const wasOpen = this.#file !== undefined;
      this.#close();
      const code = codeOf(error);
      if (code === LOCKED) this.#report('another process uses the cache file, continuing without it', error);
      else if (DAMAGED.has(code) || error instanceof DamagedPurges) {
        this.#report('the cache file is damaged, starting with an empty one', error);
        this.#delete();
      } else if (wasOpen) this.#startOver(error);
      else this.#report('the cache file cannot be opened, continuing without it', error);
    }
  }

  #catchUp(file: ObjectFile): void {
    for (const purge of file.purges()) this.#events.purged(purge, false);
    const outdated = this.#outdated.first(Infinity);
    file.removeAll(outdated);
    for (const address of outdated) this.#outdated.delete(address);
    for (const purge of this.#missed.take()) {
      file.purge(purge);
      this.#events.purged(purge, false);
    }
  }

  #startOver(error: unknown): void {
    this.#report('the cache file cannot be used, starting with an empty one', error);
    this.#close();
    this.#delete();
  }

  #close(): void {
    this.#evictions += this.#file?.evictions ?? 0;
    try {
      this.#file?.close();
    } catch {
      // The file is being abandoned, so the error does not matter.
    }
    this.#file = undefined;
  }

  #delete(): void {
    try {
      for (const suffix of ['', '-wal', '-journal']) rmSync(this.#path + suffix, { force: true });
    } catch (error) {
      this.#invalidateAll();
      this.#report('the cache file cannot be deleted', error);
    }
  }

  /** Takes effect when the file is opened, and replaces the purges that wait for that. */
  #invalidateAll(): void {
    const atMs = Math.max(Date.now(), ...this.#missed.take().map((purge) => purge.atMs));
    this.#missed.add({ by: 'everything', isSoft: false, atMs });
  }

  #report(problem: string, error: unknown): void {
    this.#log.report(problem, this.#reasonOf(error));
  }

  /** SQLite's errors do not reveal that a folder is read-only or belongs to another user. */
  #reasonOf(error: unknown): string {
    try {
      accessSync(dirname(this.#path), constants.R_OK | constants.W_OK);
      return messageOf(error);
    } catch (denied) {
      return messageOf(denied);
    }
  }
}

/** The primary result code, or 0 if the error is not from SQLite. */
function codeOf(error: unknown): number {
  return error instanceof Error && 'errcode' in error ? Number(error.errcode) & 0xff : 0;
}
