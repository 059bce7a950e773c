import { rmSync, statSync } from 'node:fs';

import { fnv1a } from '../../../../shared/util/hash.js';
import type { Purge } from '../../stores/purge.js';
import type { TierAddress } from '../lower-tier.js';
import { blobOf, Database } from './database.js';

/** A purge finds an object through the index by URL. An object that a damaged index does not list may have escaped one. */
const LISTED = `EXISTS (SELECT 1 FROM objects AS listed INDEXED BY objects_by_uri
  WHERE listed.uri = objects.uri AND listed.id = objects.id)`;

/** A cache file of format 1, which holds whole records in SQLite. It is read until its records have moved to format 2. */
export class Format1File {
  objects: number;
  readonly bytes: number;
  readonly #database: Database;

  /** Throws if the file is damaged, or if a process of an earlier release still uses it. */
  constructor(path: string) {
    this.#database = new Database(path, { settings: 'PRAGMA synchronous = OFF;', tables: '' });
    try {
      this.objects = this.#database.number('SELECT count(*) FROM objects');
      this.bytes = statSync(path).size;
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

  /** The key that was used least recently. Moving those first keeps the order of eviction. */
  oldestKey(): string | undefined {
    const row = this.#database.get('SELECT key FROM objects ORDER BY used LIMIT 1');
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

  close(): void {
    this.#database.close();
  }
}
