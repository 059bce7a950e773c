/**
 * Records in one SQLite file. The file is locked while it is open, so one process uses it at a time, and the
 * kernel releases the lock however that process ends. Everything here is synchronous, because it runs in a
 * thread that serves no clients.
 *
 * One file per record would be cheaper to write, and to read for large records. However, the size budget, the
 * LRU order and purges by URL would then need an index in memory, rebuilt from all files at every start.
 *
 * The tables are a stable format, like the records. A change to them must raise the version, which is part of
 * the file name.
 */
import { chmodSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';

import { fnv1a } from '../../../../shared/util/hash.js';
import type { Purge } from '../../stores/purge.js';
import type { TierAddress } from '../lower-tier.js';
import { makeFolder } from './make-folder.js';
import { DamagedPurges, purgeOf, rowOf } from './purge-rows.js';

export const FILE_VERSION = 1;

const PAGE_BYTES = 16 * 1024;
/** The maximum size of the write-ahead log, unless an eighth of the budget is smaller. */
const MAX_LOG_PAGES = 1_000;
/** Pages reserved for indexes and for the B-tree nodes above a record. */
const SPARE_PAGES = 16;
const VICTIMS_AT_ONCE = 32;
/**
 * Objects that are in memory are spared, but only up to this number, because memory may be larger than the
 * file.
 */
const MAX_SPARED = 256;
const MAX_PURGES = 20_000;
/** The last-use time of an object is updated only after it has changed by this much. */
const USE_MS = 10 * 60_000;

const TABLES = `
  CREATE TABLE IF NOT EXISTS objects (id INTEGER PRIMARY KEY, key TEXT UNIQUE, uri INTEGER, used INTEGER) STRICT;
  CREATE INDEX IF NOT EXISTS objects_by_uri ON objects (uri);
  CREATE INDEX IF NOT EXISTS objects_by_use ON objects (used);
  CREATE TABLE IF NOT EXISTS records (id INTEGER PRIMARY KEY, record BLOB) STRICT;
  CREATE TRIGGER IF NOT EXISTS no_record_without_object AFTER DELETE ON objects
    BEGIN DELETE FROM records WHERE id = old.id; END;
  CREATE TABLE IF NOT EXISTS purges (meant TEXT PRIMARY KEY, at INTEGER, purge TEXT) STRICT;`;

const STATEMENTS = {
  pages: 'SELECT page_count - freelist_count AS pages FROM pragma_page_count, pragma_freelist_count',
  count: 'SELECT count(*) AS objects FROM objects',
  has: 'SELECT id FROM objects WHERE key = ?',
  // A purge finds an object through the index by URL. An object that a damaged index does not list may have escaped one.
  find: `SELECT objects.id, used, record FROM objects JOIN records USING (id) WHERE key = ? AND EXISTS
    (SELECT 1 FROM objects AS listed INDEXED BY objects_by_uri WHERE listed.uri = objects.uri AND listed.id = objects.id)`,
  use: 'UPDATE objects SET used = ? WHERE id = ?',
  put: `INSERT INTO objects (key, uri, used) VALUES (?, ?, ?)
    ON CONFLICT (key) DO UPDATE SET uri = excluded.uri, used = excluded.used RETURNING id`,
  fill: 'INSERT OR REPLACE INTO records (id, record) VALUES (?, ?)',
  oldest: 'SELECT id, key FROM objects ORDER BY used LIMIT ?',
  delete: 'DELETE FROM objects WHERE id = ?',
  deleteKey: 'DELETE FROM objects WHERE key = ?',
  deleteUri: 'DELETE FROM objects WHERE uri = ?',
  purge: `INSERT INTO purges (meant, at, purge) VALUES (?, ?, ?)
    ON CONFLICT (meant) DO UPDATE SET at = excluded.at, purge = excluded.purge WHERE excluded.at > at`,
  purges: 'SELECT meant, at, purge FROM purges ORDER BY at',
  checkPurges: 'PRAGMA integrity_check(purges)',
  surplus: 'SELECT at FROM purges ORDER BY at DESC LIMIT 1 OFFSET ?',
  forget: 'DELETE FROM purges WHERE at <= ?',
} as const;

export interface ObjectFileOptions {
  readonly path: string;
  /** The size limit for the file and its log together. */
  readonly maxBytes: number;
  readonly isInMemory: (key: string) => boolean;
}

export class ObjectFile {
  evictions = 0;
  objects: number;
  readonly #isInMemory: (key: string) => boolean;
  readonly #database: DatabaseSync;
  readonly #path: string;
  readonly #inode: bigint;
  readonly #maxPages: number;
  readonly #statements = new Map<string, StatementSync>();
  #purgesRecorded = 0;

  /** Throws if the file cannot be opened. */
  constructor({ path, maxBytes, isInMemory }: ObjectFileOptions) {
    this.#isInMemory = isInMemory;
    this.#path = path;
    const logPages = Math.min(MAX_LOG_PAGES, Math.floor(maxBytes / PAGE_BYTES / 8));
    // A single change may be as large as the log that precedes it.
    this.#maxPages = Math.floor(maxBytes / PAGE_BYTES) - 2 * logPages;
    makeFolder(dirname(path));
    this.#database = new DatabaseSync(path, { timeout: 0 });
    try {
      this.#database.exec(`
        PRAGMA locking_mode = EXCLUSIVE;
        PRAGMA page_size = ${String(PAGE_BYTES)};
        PRAGMA journal_mode = WAL;
        PRAGMA synchronous = OFF;
        PRAGMA temp_store = MEMORY;
        PRAGMA wal_autocheckpoint = ${String(logPages)};
        PRAGMA max_page_count = ${String(this.#maxPages)};
        BEGIN IMMEDIATE; ${TABLES} COMMIT;`);
      // The group also gets access, because a volume may be handed from one user to another.
      chmodSync(path, 0o660);
      this.#inode = statSync(path, { bigint: true }).ino;
      this.objects = Number(this.#get('count')?.['objects']);
      this.#makeRoom(0);
      this.#forgetPurges();
    } catch (error) {
      this.#database.close();
      throw error;
    }
  }

  /** Whether the path no longer leads to this file. */
  get isDeleted(): boolean {
    try {
      return statSync(this.#path, { bigint: true, throwIfNoEntry: false })?.ino !== this.#inode;
    } catch {
      // The folder cannot be read at the moment, so a new file could not be created either.
      return false;
    }
  }

  get bytes(): number {
    return Number(this.#get('pages')?.['pages']) * PAGE_BYTES;
  }

  /** The maximum size of a record in bytes. */
  get maxRecordBytes(): number {
    return (this.#maxPages * PAGE_BYTES) / 4;
  }

  read({ key }: TierAddress, nowMs: number): Buffer | undefined {
    const row = this.#get('find', key);
    const record = row?.['record'];
    if (!(record instanceof Uint8Array)) return undefined;
    if (nowMs - Number(row?.['used']) > USE_MS) this.#run('use', nowMs, Number(row?.['id']));
    return Buffer.from(record.buffer, record.byteOffset, record.byteLength);
  }

  write({ key, uri }: TierAddress, record: Buffer, nowMs: number): void {
    this.#makeRoom(Math.ceil(record.length / PAGE_BYTES));
    const isNew = !this.#get('has', key);
    this.#atOnce(() => {
      const id = Number(this.#get('put', key, fnv1a(uri), nowMs)?.['id']);
      this.#run('fill', id, record);
    });
    if (isNew) this.objects++;
  }

  remove({ key }: TierAddress): void {
    this.objects -= this.#run('deleteKey', key);
  }

  removeAll(addresses: readonly TierAddress[]): void {
    this.#atOnce(() => {
      for (const address of addresses) this.remove(address);
    });
  }

  /** @throws DamagedPurges */
  purges(): readonly Purge[] {
    if (this.#get('checkPurges')?.['integrity_check'] !== 'ok')
      throw new DamagedPurges('the list of purges is damaged');
    return this.#statement('purges').all().map(purgeOf);
  }

  /** A purge by `uri` deletes its objects, so it need not be remembered. */
  purge(purge: Purge): void {
    if (purge.by === 'uri') {
      const deleted = this.#run('deleteUri', fnv1a(purge.value));
      this.objects -= deleted;
      if (deleted === 0) return;
    } else {
      this.#makeRoom(1);
      this.#record(purge);
      if (++this.#purgesRecorded % MAX_PURGES === 0) this.#forgetPurges();
    }
    // SQLite silently drops the end of a damaged log, which would undo the purge.
    this.#database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }

  #record(purge: Purge): void {
    this.#run('purge', ...rowOf(purge));
  }

  /** Drops the oldest purges. The objects that they covered must not return, so everything older is invalidated. */
  #forgetPurges(): void {
    const at = this.#get('surplus', MAX_PURGES)?.['at'];
    if (at === undefined) return;
    this.#atOnce(() => {
      this.#run('forget', Number(at));
      this.#record({ by: 'everything', isSoft: false, atMs: Number(at) });
    });
  }

  close(): void {
    this.#database.close();
  }

  /**
   * Evicts before the budget is exceeded. Objects that are also in memory are in use, so they are evicted
   * last, although they are not read here.
   */
  #makeRoom(pages: number): void {
    let spared = 0;
    while (this.bytes / PAGE_BYTES + pages + SPARE_PAGES > this.#maxPages) {
      const victims = this.#statement('oldest').all(VICTIMS_AT_ONCE);
      if (victims.length === 0) return;
      this.#atOnce(() => {
        for (const { id, key } of victims) {
          if (spared < MAX_SPARED && this.#isInMemory(String(key))) {
            spared++;
            this.#run('use', Date.now(), Number(id));
          } else {
            this.objects -= this.#run('delete', Number(id));
            this.evictions++;
          }
        }
      });
    }
  }

  #atOnce(work: () => void): void {
    this.#database.exec('BEGIN');
    try {
      work();
      this.#database.exec('COMMIT');
    } catch (error) {
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK');
      throw error;
    }
  }

  #run(name: keyof typeof STATEMENTS, ...values: SQLInputValue[]): number {
    return Number(this.#statement(name).run(...values).changes);
  }

  #get(
    name: keyof typeof STATEMENTS,
    ...values: SQLInputValue[]
  ): Readonly<Record<string, unknown>> | undefined {
    return this.#statement(name).get(...values);
  }

  #statement(name: keyof typeof STATEMENTS): StatementSync {
    let statement = this.#statements.get(name);
    if (!statement) {
      statement = this.#database.prepare(STATEMENTS[name]);
      this.#statements.set(name, statement);
    }
    return statement;
  }
}
