import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';

import type { Purge } from '../../stores/purge.js';

export type Row = Readonly<Record<string, unknown>>;

/** A purge in the file cannot be trusted, so neither can the objects that it may have covered. */
export class DamagedPurges extends Error {}

/**
 * A SQLite file of the disk tier, in any format. It is locked while it is open, so one process uses it at a time, and the
 * kernel releases the lock however that process ends. Every call blocks, so only the tier's thread uses it.
 */
export class Database {
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  /** Throws if the file cannot be opened or locked. */
  constructor(path: string, { settings, tables }: { readonly settings: string; readonly tables: string }) {
    this.#database = new DatabaseSync(path, { timeout: 0 });
    try {
      this.exec(`PRAGMA locking_mode = EXCLUSIVE; PRAGMA temp_store = MEMORY; ${settings}
        BEGIN IMMEDIATE; ${tables} COMMIT;`);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  exec(sql: string): void {
    this.#database.exec(sql);
  }

  /** Returns the number of changed rows. */
  run(sql: string, ...values: SQLInputValue[]): number {
    return Number(this.#statement(sql).run(...values).changes);
  }

  get(sql: string, ...values: SQLInputValue[]): Row | undefined {
    return this.#statement(sql).get(...values);
  }

  all(sql: string, ...values: SQLInputValue[]): readonly Row[] {
    return this.#statement(sql).all(...values);
  }

  /** The first column of the first row, or 0. */
  number(sql: string, ...values: SQLInputValue[]): number {
    return Number(Object.values(this.get(sql, ...values) ?? {})[0] ?? 0);
  }

  transaction(work: () => void): void {
    this.run('BEGIN');
    try {
      work();
      this.run('COMMIT');
    } catch (error) {
      if (this.#database.isTransaction) this.exec('ROLLBACK');
      throw error;
    }
  }

  /** Moves the log into the file. SQLite silently drops the end of a damaged log, which would undo a purge. */
  checkpoint(): void {
    this.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }

  /** @throws DamagedPurges */
  purges(): readonly Purge[] {
    if (this.get('PRAGMA integrity_check(purges)')?.['integrity_check'] !== 'ok')
      throw new DamagedPurges('the list of purges is damaged');
    return this.all('SELECT meant, at, purge FROM purges ORDER BY at').map(purgeOf);
  }

  addPurge(purge: Purge): void {
    this.run(
      `INSERT INTO purges (meant, at, purge) VALUES (?, ?, ?)
       ON CONFLICT (meant) DO UPDATE SET at = excluded.at, purge = excluded.purge WHERE excluded.at > at`,
      ...rowOf(purge),
    );
  }

  removePurge(purge: Purge): void {
    this.run('DELETE FROM purges WHERE meant = ? AND at = ?', rowKeyOf(purge), purge.atMs);
  }

  close(): void {
    this.#database.close();
  }

  #statement(sql: string): StatementSync {
    let statement = this.#statements.get(sql);
    if (!statement) this.#statements.set(sql, (statement = this.#database.prepare(sql)));
    return statement;
  }
}

export function rowKeyOf(purge: Purge): string {
  return rowOf(purge)[0];
}

/** A row holds its purge twice: whole, and as target and time. */
function rowOf(purge: Purge): readonly [meant: string, at: number, purge: string] {
  const { atMs, ...meant } = purge;
  return [JSON.stringify(meant), atMs, JSON.stringify(purge)];
}

/** @throws DamagedPurges if the two copies differ. */
function purgeOf({ meant, at, purge: text }: Row): Purge {
  try {
    // The comparison below shows that `rowOf` wrote it.
    const purge = JSON.parse(String(text)) as Purge;
    const [expected, expectedAt] = rowOf(purge);
    if (meant === expected && at === expectedAt) return purge;
  } catch {
    // Reported below.
  }
  throw new DamagedPurges('a stored purge is damaged');
}

export function blobOf(value: unknown): Buffer | undefined {
  return value instanceof Uint8Array
    ? Buffer.from(value.buffer, value.byteOffset, value.byteLength)
    : undefined;
}

/**
 * Creates a folder and its parents. Node's recursive `mkdir` loops forever if the system refuses to create a folder
 * inside an existing one, as in /proc and under automounts.
 */
export function makeFolder(path: string, mode = 0o700): void {
  if (existsSync(path)) return;
  if (dirname(path) !== path) makeFolder(dirname(path));
  mkdirSync(path, { mode });
}
