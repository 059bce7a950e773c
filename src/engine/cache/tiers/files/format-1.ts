import { closeSync, fstatSync, openSync, readSync, rmSync } from 'node:fs';

import { fnv1a } from '../../../../shared/util/hash.js';
import { hasEpoll } from '../../../transport/epoll/system-calls.js';
import { loadKoffi } from '../../../transport/load-koffi.js';
import type { Purge } from '../../stores/purge.js';
import type { TierAddress } from '../lower-tier.js';
import { blobOf, Database } from './database.js';

/** A purge finds an object through the index by URL. An object that a damaged index does not list may have escaped one. */
const LISTED = `EXISTS (SELECT 1 FROM objects AS listed INDEXED BY objects_by_uri
  WHERE listed.uri = objects.uri AND listed.id = objects.id)`;

const PAGE_BYTES = 16 * 1024;
/** The size of the write-ahead log at which it is moved into the file. It passes that by one transaction. */
const LOG_PAGES = 16;
const LOG_BYTES = 2 * LOG_PAGES * PAGE_BYTES;
/** Where the header of a SQLite file names the first trunk page of the freelist. */
const FREELIST_AT = 32;
/** `FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE`. */
const PUNCH_HOLE = 3;

type Fallocate = (fd: number, mode: number, offset: number, length: number) => number;

function loadFallocate(): Fallocate | undefined {
  try {
    return hasEpoll()
      ? (loadKoffi().load(null).func('int fallocate(int, int, long, long)') as Fallocate)
      : undefined;
  } catch {
    return undefined;
  }
}

/**
 * A cache file of format 1, which holds whole records in SQLite. It is read until its records have moved to format 2.
 *
 * Both formats share the size limit. SQLite can shrink this file only by copying it, so holes are punched into its free pages
 * instead. The file stays valid, because SQLite never reads a free page.
 */
export class Format1File {
  objects: number;
  /** The room that the file takes on the disk, with the largest size of its log. */
  bytes = 0;
  readonly #database: Database;
  readonly #fallocate = loadFallocate();
  /** It stays open as long as the database, because closing any descriptor of a file releases the locks on it. */
  readonly #fd: number | undefined;
  /** The trunk page at which the freelist began when it was last released. */
  #releasedTrunk = 0;

  /** Throws if the file is damaged, or if a process of an earlier release still uses it. */
  constructor(path: string) {
    const settings = `PRAGMA synchronous = OFF; PRAGMA secure_delete = OFF; PRAGMA wal_autocheckpoint = ${LOG_PAGES};`;
    this.#database = new Database(path, { settings, tables: '' });
    try {
      this.objects = this.#database.number('SELECT count(*) FROM objects');
      this.#fd = openSync(path, 'r+');
      this.releaseFreePages();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  static delete(path: string): void {
    for (const suffix of ['', '-wal', '-journal']) rmSync(path + suffix, { force: true });
  }

  /** @throws DamagedPurges */
  purges(): readonly Purge[] {
    return this.#database.purges();
  }

  read(key: string): Buffer | undefined {
    const sql = `SELECT record FROM objects JOIN records USING (id) WHERE key = ? AND ${LISTED}`;
    return blobOf(this.#database.get(sql, key)?.['record']);
  }

  /** The key that was stored first. Neighbouring records share pages, which become free only in this order. */
  oldestKey(): string | undefined {
    const row = this.#database.get('SELECT key FROM objects ORDER BY id LIMIT 1');
    return row && String(row['key']);
  }

  /** Returns whether the key existed. */
  remove({ key }: Pick<TierAddress, 'key'>): boolean {
    const deleted = this.#database.run('DELETE FROM objects WHERE key = ?', key);
    this.objects -= deleted;
    return deleted > 0;
  }

  purge(purge: Purge): void {
    if (purge.by === 'uri') {
      const deleted = this.#database.run('DELETE FROM objects WHERE uri = ?', fnv1a(purge.value));
      this.objects -= deleted;
      if (deleted === 0) return;
    } else this.#database.addPurge(purge);
    this.#database.checkpoint();
  }

  /** Returns the pages of deleted records to the file system, if it supports holes. */
  releaseFreePages(): void {
    const fd = this.#fd;
    if (fd === undefined) return;
    this.#database.checkpoint();
    const page = Buffer.alloc(PAGE_BYTES);
    readSync(fd, page, 0, PAGE_BYTES, 0);
    const first = page.readUInt32BE(FREELIST_AT);
    const seen = new Set([0]);
    // A trunk holds the number of the next trunk, a count, and the numbers of that many free pages. New trunks come first.
    for (let trunk = first; this.#fallocate && !seen.has(trunk); trunk = page.readUInt32BE(0)) {
      seen.add(trunk);
      readSync(fd, page, 0, PAGE_BYTES, (trunk - 1) * PAGE_BYTES);
      for (const [start, pages] of runsIn(page))
        this.#fallocate(fd, PUNCH_HOLE, (start - 1) * PAGE_BYTES, pages * PAGE_BYTES);
      if (trunk === this.#releasedTrunk) break;
    }
    this.#releasedTrunk = first;
    this.bytes = fstatSync(fd).blocks * 512 + LOG_BYTES;
  }

  close(): void {
    try {
      this.#database.close();
    } finally {
      if (this.#fd !== undefined) closeSync(this.#fd);
    }
  }
}

/** The runs of adjacent free pages that a trunk lists. */
function runsIn(trunk: Buffer): readonly (readonly [start: number, pages: number])[] {
  const length = Math.min(trunk.readUInt32BE(4), trunk.length / 4 - 2);
  const pages = Uint32Array.from({ length }, (_, index) => trunk.readUInt32BE(8 + 4 * index)).sort();
  const runs: [start: number, pages: number][] = [];
  for (const page of pages) {
    const last = runs.at(-1);
    if (last && last[0] + last[1] === page) last[1]++;
    else if (page > 1) runs.push([page, 1]);
  }
  return runs;
}
