/**
 * The index of the disk tier: which file holds each object, and the list of purges. It lives on disk, so the tier opens at
 * once and needs no memory per object.
 *
 * The tables are a stable format, like the records. A change to them must raise the version, which is part of the
 * directory's name.
 */
import { chmodSync, statSync } from 'node:fs';

import { compareText } from '../../../../shared/util/collections/collections.js';
import { fnv1a } from '../../../../shared/util/hash.js';
import type { Purge } from '../../stores/purge.js';
import { MAIN_LOG, positionAfter, positionOf } from '../log-position.js';
import type { TierAddress } from '../lower-tier.js';
import { PurgeList } from '../purge-list.js';
import type { BodyLocation } from './body-reference.js';
import { blobOf, Database, type Row, rowKeyOf } from './database.js';

export const FILE_VERSION = 2;

export const PAGE_BYTES = 4096;
/**
 * The sizes of the write-ahead log at which it is moved into the file. That syncs both, which can take a second on a busy
 * disk, so a large tier has a long log.
 */
const USUAL_LOG_PAGES = 1_000;
const MAX_LOG_PAGES = 8_000;
/** The table of purges is compacted when it has doubled, and has grown by at least this many rows. */
const MIN_ADDED_PURGES = 256;
/** Larger transactions would let the log outgrow its share of the size limit. */
const ROWS_AT_ONCE = 32;

/**
 * `objects.head` is null if the file holds a whole record, and otherwise a record whose body is a locator.
 * `files.checksums` is null for a segment. `files.stamp` is the modification time after the last write, and
 * `files.verifier` identifies the process that has verified the file since.
 */
const TABLES = `
  CREATE TABLE IF NOT EXISTS files (id INTEGER PRIMARY KEY, bytes INTEGER, used INTEGER, objects INTEGER,
    stamp REAL, verifier INTEGER, checksums BLOB) STRICT;
  CREATE INDEX IF NOT EXISTS files_by_use ON files (used, objects, bytes);
  CREATE INDEX IF NOT EXISTS empty_files ON files (id) WHERE objects = 0;
  CREATE TABLE IF NOT EXISTS objects (id INTEGER PRIMARY KEY, key TEXT UNIQUE, uri INTEGER, file INTEGER,
    at INTEGER, length INTEGER, head BLOB) STRICT;
  CREATE INDEX IF NOT EXISTS objects_by_uri ON objects (uri);
  CREATE INDEX IF NOT EXISTS objects_by_file ON objects (file);
  CREATE TRIGGER IF NOT EXISTS count_added AFTER INSERT ON objects
    BEGIN UPDATE files SET objects = objects + 1 WHERE id = new.file; END;
  CREATE TRIGGER IF NOT EXISTS count_deleted AFTER DELETE ON objects
    BEGIN UPDATE files SET objects = objects - 1 WHERE id = old.file; END;
  CREATE TABLE IF NOT EXISTS purges (meant TEXT PRIMARY KEY, at INTEGER, purge TEXT) STRICT;`;

export interface IndexedObject extends BodyLocation {
  readonly key: string;
  readonly uriHash: number;
  readonly length: number;
  readonly head: Buffer | undefined;
}

export interface IndexedFile {
  readonly bytes: number;
  readonly objects: number;
  readonly stamp: number;
  readonly verifier: number;
  /** The file holds one large body. Otherwise it is a segment, or unfinished. */
  readonly isWhole: boolean;
}

export class DiskIndex {
  objects: number;
  /** The total size of all files, including the room that is reserved for them to grow. */
  fileBytes: number;
  /** A power loss could bring back an object that `remove` has removed, and with it undo a later purge of its URL. */
  hasUnsyncedRemoval = false;
  /** The position of the latest ordered purge, whose row is never deleted. Valid after `compactPurges`. */
  position = positionOf(MAIN_LOG, 0);
  readonly #database: Database;
  readonly #path: string;
  readonly #inode: bigint;
  readonly #logBytes: number;
  #untilCompaction = MIN_ADDED_PURGES;

  /** Throws if the file cannot be opened. */
  constructor(path: string, maxBytes: number) {
    const logPages = logPagesOf(maxBytes / PAGE_BYTES);
    this.#path = path;
    // The log passes its threshold by one transaction.
    this.#logBytes = 3 * logPages * PAGE_BYTES;
    // With NORMAL, a power loss may undo the last changes, but neither damages the file nor undoes a checkpoint.
    const settings = `PRAGMA page_size = ${PAGE_BYTES}; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL;
      PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = ${logPages};
      PRAGMA journal_size_limit = ${logPages * PAGE_BYTES};`;
    this.#database = new Database(path, { settings, tables: TABLES });
    try {
      // The group also gets access, because a volume may be handed from one user to another.
      if (statSync(path).uid === process.getuid?.()) chmodSync(path, 0o660);
      this.#inode = statSync(path, { bigint: true }).ino;
      const totals = this.#database.get('SELECT total(objects) AS objects, total(bytes) AS bytes FROM files');
      this.objects = Number(totals?.['objects']);
      this.fileBytes = Number(totals?.['bytes']);
    } catch (error) {
      this.close();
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

  /** The size of the index, with the largest size of its log. */
  get bytes(): number {
    return this.#database.number('PRAGMA page_count') * PAGE_BYTES + this.#logBytes;
  }

  /** Set while a cache file of format 1 is being migrated. */
  get isMigrating(): boolean {
    return this.#database.number('PRAGMA user_version') === 1;
  }

  set isMigrating(isMigrating: boolean) {
    this.#database.exec(`PRAGMA user_version = ${Number(isMigrating)}`);
  }

  find(key: string): IndexedObject | undefined {
    // A purge finds an object through the index by URL. An object that a damaged index does not list may have escaped one.
    // Without the unary plus, SQLite plans this query again for each key, which costs several times as much as the search.
    const row = this.#database.get(
      `SELECT * FROM objects WHERE key = +? AND EXISTS (SELECT 1 FROM objects AS listed INDEXED BY objects_by_uri
       WHERE listed.uri = objects.uri AND listed.id = objects.id)`,
      key,
    );
    return row && objectOf(row);
  }

  put(objects: readonly IndexedObject[]): void {
    const sql = 'INSERT INTO objects (key, uri, file, at, length, head) VALUES (?, ?, ?, ?, ?, ?)';
    let replaced = 0;
    this.#database.transaction(() => {
      for (const { key, uriHash, file, offset, length, head } of objects) {
        replaced += this.#database.run('DELETE FROM objects WHERE key = ?', key);
        this.#database.run(sql, key, uriHash, file, offset, length, head ?? null);
      }
    });
    this.objects += objects.length - replaced;
  }

  remove(key: string): void {
    const removed = this.#database.run('DELETE FROM objects WHERE key = ?', key);
    this.objects -= removed;
    this.hasUnsyncedRemoval ||= removed > 0;
  }

  objectsOf({ uri }: Pick<TierAddress, 'uri'>): readonly IndexedObject[] {
    return this.#database.all('SELECT * FROM objects WHERE uri = ?', fnv1a(uri)).map(objectOf);
  }

  /** The object with the next key. */
  after(key: string): IndexedObject | undefined {
    const row = this.#database.get('SELECT * FROM objects WHERE key > ? ORDER BY key LIMIT 1', key);
    return row && objectOf(row);
  }

  objectsIn(file: number): readonly IndexedObject[] {
    return this.#database.all('SELECT * FROM objects WHERE file = ?', file).map(objectOf);
  }

  /** Removes all objects of a file, and returns the pages that they took to the file system. */
  empty(file: number): void {
    const sql = 'DELETE FROM objects WHERE id IN (SELECT id FROM objects WHERE file = ? LIMIT ?)';
    for (let deleted = 1; deleted > 0; this.objects -= deleted) {
      deleted = this.#database.run(sql, file, ROWS_AT_ONCE);
      this.#database.exec(`PRAGMA incremental_vacuum(${ROWS_AT_ONCE})`);
    }
    this.#database.run('UPDATE files SET objects = 0 WHERE id = ?', file);
  }

  file(id: number): IndexedFile | undefined {
    const sql = 'SELECT bytes, objects, stamp, verifier, checksums NOT NULL AS whole FROM files WHERE id = ?';
    const row = this.#database.get(sql, id);
    if (!row) return undefined;
    const { bytes, objects, stamp, verifier, whole } = row;
    const counts = { bytes: Number(bytes), objects: Number(objects) };
    return { ...counts, stamp: Number(stamp), verifier: Number(verifier), isWhole: whole === 1 };
  }

  /** Adds a file, or changes the room that it has. */
  size(id: number, bytes: number): void {
    const before = this.file(id)?.bytes ?? 0;
    this.#database.run(
      `INSERT INTO files (id, bytes, used, objects, stamp, verifier) VALUES (?, ?, ?, 0, 0, 0)
       ON CONFLICT (id) DO UPDATE SET bytes = excluded.bytes, used = excluded.used`,
      ...[id, bytes, Date.now()],
    );
    this.fileBytes += bytes - before;
  }

  stamp(id: number, stamp: number, verifier: number): void {
    this.#database.run('UPDATE files SET stamp = ?, verifier = ? WHERE id = ?', stamp, verifier, id);
  }

  setChecksums(id: number, checksums: Uint8Array): void {
    this.#database.run('UPDATE files SET checksums = ? WHERE id = ?', checksums, id);
  }

  checksumsOf(id: number): Buffer | undefined {
    return blobOf(this.#database.get('SELECT checksums FROM files WHERE id = ?', id)?.['checksums']);
  }

  /** Moves a large file to the end of the eviction order, at most once a second. Segments leave in the order of writing. */
  use(id: number): void {
    const sql = 'UPDATE files SET used = ?1 WHERE id = ?2 AND used < ?1 - 1000 AND checksums NOT NULL';
    this.#database.run(sql, Date.now(), id);
  }

  /** Files with objects, the next to be evicted first. */
  oldestFiles(count: number): readonly number[] {
    const sql = 'SELECT id FROM files WHERE objects > 0 ORDER BY used LIMIT ?';
    return this.#database.all(sql, count).map(({ id }) => Number(id));
  }

  emptyFiles(): readonly number[] {
    return this.#database.all('SELECT id FROM files WHERE objects = 0').map(({ id }) => Number(id));
  }

  removeFile(id: number): void {
    this.fileBytes -= this.#database.number('DELETE FROM files WHERE id = ? RETURNING bytes', id);
  }

  /**
   * Deletes the purges that later ones have replaced, applies the limits of {@link PurgeList}, and returns the rest.
   * @throws DamagedPurges
   */
  compactPurges(): readonly Purge[] {
    const stored = this.#database
      .purges()
      .toSorted((a, b) => compareText(a.position ?? '', b.position ?? ''));
    this.position = stored.at(-1)?.position ?? this.position;
    const list = new PurgeList();
    for (const purge of stored) list.add(purge);
    const kept = list.all();
    const before = new Set(stored);
    const after = new Set(kept);
    const added = kept.filter((purge) => !before.has(purge));
    for (const purge of added) this.#database.addPurge(purge);
    // An added purge may have updated the row of a stored one.
    const updated = new Set(added.map(rowKeyOf));
    this.removePurges(stored.filter((purge) => !after.has(purge) && !updated.has(rowKeyOf(purge))));
    this.#untilCompaction = Math.max(MIN_ADDED_PURGES, kept.length);
    return kept;
  }

  /** Returns the purge as it is stored, with a position if it is ordered. */
  addPurge(purge: Purge): Purge {
    const stored = purge.isOrdered ? { ...purge, position: positionAfter(this.position) } : purge;
    this.#database.addPurge(stored);
    this.position = stored.position ?? this.position;
    if (--this.#untilCompaction === 0) this.compactPurges();
    return stored;
  }

  removePurges(purges: readonly Purge[]): void {
    const removed = purges.filter(({ position }) => position !== this.position);
    for (let at = 0; at < removed.length; at += ROWS_AT_ONCE)
      this.#database.transaction(() => {
        for (const purge of removed.slice(at, at + ROWS_AT_ONCE)) this.#database.removePurge(purge);
      });
  }

  /** Makes all changes so far survive a power loss. */
  sync(): void {
    this.#database.checkpoint();
    this.hasUnsyncedRemoval = false;
  }

  close(): void {
    this.#database.close();
  }
}

function logPagesOf(tierPages: number): number {
  const wanted = Math.min(MAX_LOG_PAGES, Math.max(USUAL_LOG_PAGES, tierPages / 256));
  return Math.floor(Math.min(wanted, tierPages / 32));
}

function objectOf({ key, uri, file, at, length, head }: Row): IndexedObject {
  const location = { file: Number(file), offset: Number(at), length: Number(length) };
  return { key: String(key), uriHash: Number(uri), ...location, head: blobOf(head) };
}
