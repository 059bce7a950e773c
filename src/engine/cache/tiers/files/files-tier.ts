import { accessSync, constants, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { Logger } from '../../../../telemetry/logger.js';
import { messageOf } from '../../../../util/errors.js';
import type { Purge } from '../../stores/purge.js';
import type { TierAddress } from '../lower-tier.js';
import { MissedPurges } from '../missed-purges.js';
import { ProblemLog } from '../problem-log.js';
import type { BackingEvents, TierBacking, TierRecord, TierUsage } from '../tier-backing.js';
import { FILE_VERSION, ObjectFile } from './object-file.js';

export interface FilesTierOptions {
  readonly folder: string;
  readonly cache: string;
  readonly maxSizeBytes: number;
  readonly logger: Logger;
  /** How long until a folder is tried again that could not be had, in ms. */
  readonly retryMs?: number;
}

const RETRY_MS = 1_000;

/** Result codes of SQLite. */
const LOCKED = 5;
const FULL = 13;
const BROKEN: ReadonlySet<number> = new Set([11, 26]);

/** Keeps records in a folder. What is wrong there is said once, and looked at again until it is right. */
export class FilesTier implements TierBacking {
  readonly #options: FilesTierOptions;
  readonly #events: BackingEvents;
  readonly #path: string;
  #file: ObjectFile | undefined;
  #evictions = 0;
  readonly #missed = new MissedPurges();
  readonly #log: ProblemLog;
  #retry: NodeJS.Timeout | undefined;

  constructor(options: FilesTierOptions, events: BackingEvents) {
    this.#options = options;
    this.#events = events;
    this.#path = join(options.folder, `${encodeURIComponent(options.cache)}.v${String(FILE_VERSION)}.db`);
    this.#log = new ProblemLog(options.logger.child({ file: this.#path }));
    this.#open();
  }

  get usage(): TierUsage {
    return {
      objects: this.#file?.objects ?? 0,
      bytes: this.#file?.bytes ?? 0,
      maxBytes: this.#options.maxSizeBytes,
      evictions: this.#evictions + (this.#file?.evictions ?? 0),
    };
  }

  read(address: TierAddress): Promise<Buffer | undefined> {
    return this.#use((file) => file.read(address, Date.now()));
  }

  async write(address: TierAddress, { bytes }: TierRecord): Promise<void> {
    await this.#use((file) => {
      if (bytes.length > file.maxRecordBytes) file.remove(address);
      else file.write(address, bytes, Date.now());
    });
    if (this.#file) this.#log.settle('files take new objects again');
  }

  async remove(address: TierAddress): Promise<void> {
    await this.#use((file) => {
      file.remove(address);
    }, true);
  }

  async purge(purge: Purge): Promise<void> {
    if (!this.#file) this.#missed.add(purge);
    await this.#use((file) => {
      file.purge(purge);
    }, true);
  }

  close(): Promise<void> {
    clearTimeout(this.#retry);
    this.#close();
    return Promise.resolve();
  }

  /** `isForgetting`: what cannot be forgotten alone goes with all the rest, for it must not come back. */
  #use<T>(work: (file: ObjectFile) => T, isForgetting = false): Promise<T | undefined> {
    if (!this.#file) return Promise.resolve(undefined);
    try {
      return Promise.resolve(work(this.#file));
    } catch (error) {
      const code = codeOf(error);
      if (code === FULL && !isForgetting) {
        this.#report('no space left on the disk, files take nothing new', error);
      } else {
        this.#report('stored files cannot be used, starting with none', error);
        this.#startOver();
        if (isForgetting) return Promise.resolve(undefined);
      }
      return Promise.reject(error instanceof Error ? error : new Error(String(error)));
    }
  }

  #open(): void {
    const { maxSizeBytes: maxBytes, logger } = this.#options;
    const { isInMemory } = this.#events;
    try {
      const file = new ObjectFile({ path: this.#path, maxBytes, isInMemory });
      this.#file = file;
      this.#catchUp(file);
      this.#log.settle('stored files can be used again');
      logger.info({ file: this.#path, objects: file.objects }, 'stored files are in use');
    } catch (error) {
      this.#close();
      const code = codeOf(error);
      if (code === LOCKED) this.#report('another process uses these files, going on without them', error);
      else if (BROKEN.has(code)) {
        this.#report('stored files are damaged, starting with none', error);
        this.#delete();
      } else this.#report('stored files cannot be used, going on without them', error);
      this.#openLater();
    }
  }

  /** What was purged by others before, and by this process since. */
  #catchUp(file: ObjectFile): void {
    for (const purge of this.#missed.take()) file.purge(purge);
    for (const purge of file.purges()) this.#events.purged(purge, false);
  }

  #openLater(): void {
    this.#retry = setTimeout(() => {
      this.#open();
    }, this.#options.retryMs ?? RETRY_MS);
  }

  #startOver(): void {
    this.#close();
    this.#delete();
    this.#openLater();
  }

  #close(): void {
    this.#evictions += this.#file?.evictions ?? 0;
    try {
      this.#file?.close();
    } catch {
      // It is of no more use, whatever is wrong with it.
    }
    this.#file = undefined;
  }

  #delete(): void {
    try {
      for (const suffix of ['', '-wal', '-journal']) rmSync(this.#path + suffix, { force: true });
    } catch (error) {
      // What is in them must not come back.
      this.#missed.add({ by: 'everything', isSoft: false, atMs: Date.now() });
      this.#report('stored files cannot be deleted', error);
    }
  }

  #report(problem: string, error: unknown): void {
    this.#log.report(problem, this.#reasonOf(error));
  }

  /** SQLite does not say that a folder is read-only, or somebody else's. */
  #reasonOf(error: unknown): string {
    try {
      accessSync(dirname(this.#path), constants.R_OK | constants.W_OK);
      return messageOf(error);
    } catch (denied) {
      return messageOf(denied);
    }
  }
}

/** The primary result code; 0: it is none of SQLite's. */
function codeOf(error: unknown): number {
  return error instanceof Error && 'errcode' in error ? Number(error.errcode) & 0xff : 0;
}
