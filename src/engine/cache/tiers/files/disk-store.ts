import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';

import type { StoredResponse } from '../../stored-response.js';
import { fnv1a } from '../../../../shared/util/hash.js';
import { expiredAt, isMeant, type Purge } from '../../stores/purge.js';
import type { TierAddress } from '../lower-tier.js';
import { decodeRecord, encodeRecord, type StoredRecord } from '../record.js';
import type { BodyLocation } from './body-reference.js';
import type { UnverifiedFile } from './checksums.js';
import { DataFiles, type FileUsers } from './data-files.js';
import { makeFolder } from './database.js';
import { DiskIndex, FILE_VERSION, type IndexedObject } from './disk-index.js';
import { Format1File } from './format-1.js';

const INDEX = 'index.db';

export interface DiskStoreOptions {
  /** The path of the cache without its version: `/var/cache/default`. */
  readonly base: string;
  readonly maxBytes: number;
  readonly users: FileUsers;
}

/** An object whose body workers read from its file. */
export interface FileObject {
  readonly response: StoredResponse;
  readonly location: BodyLocation;
  /** Set if the body has yet to be verified. */
  readonly unverified?: UnverifiedFile;
}

export function folderOf(base: string): string {
  return `${base}.v${FILE_VERSION}`;
}

/**
 * The objects of one cache on disk. Nothing is synced except purges: every record, head and body has a checksum instead, so
 * what a crash has damaged is a miss. All methods block, and throw if the disk fails.
 */
export class DiskStore {
  readonly index: DiskIndex;
  readonly files: DataFiles;
  readonly #maxBytes: number;
  readonly #oldPath: string;
  #old: Format1File | undefined;
  /** The size of the records that have left the old file since its free pages were released. */
  #movedBytes = 0;

  constructor({ base, maxBytes, users }: DiskStoreOptions) {
    const folder = folderOf(base);
    this.#maxBytes = maxBytes;
    this.#oldPath = `${base}.v1.db`;
    // Its lock also shows whether a process of an earlier release is still running.
    this.#old = existsSync(this.#oldPath) ? new Format1File(this.#oldPath) : undefined;
    try {
      makeFolder(folder, 0o770);
      this.index = new DiskIndex(join(folder, INDEX), maxBytes);
    } catch (error) {
      this.#old?.close();
      throw error;
    }
    this.files = new DataFiles({
      folder,
      maxBytes,
      otherBytes: () => this.#old?.bytes ?? 0,
      index: this.index,
      users,
    });
  }

  /** Deletes the files of all formats. The index goes last, because its lock protects the others. */
  static delete(base: string): void {
    const folder = folderOf(base);
    Format1File.delete(`${base}.v1.db`);
    for (const name of existsSync(folder) ? readdirSync(folder) : [])
      if (name !== INDEX) rmSync(join(folder, name), { force: true, recursive: true });
    rmSync(join(folder, INDEX), { force: true });
  }

  get objects(): number {
    return this.index.objects + (this.#old?.objects ?? 0);
  }

  get bytes(): number {
    return this.index.fileBytes + this.index.bytes + (this.#old?.bytes ?? 0);
  }

  get isMigrating(): boolean {
    return this.#old !== undefined;
  }

  /**
   * Must be called before any other method. Returns the stored purges.
   * @throws DamagedPurges
   */
  start(): readonly Purge[] {
    const { index, files } = this;
    if (this.#old && !index.isMigrating) {
      // An earlier release has run since these files were written, and its purges by URL have not reached them.
      for (const file of index.oldestFiles(Number.MAX_SAFE_INTEGER)) index.empty(file);
    }
    for (const purge of this.#old?.purges() ?? []) index.addPurge(purge);
    if (index.isMigrating !== this.isMigrating) index.isMigrating = this.isMigrating;
    files.sweep();
    files.makeRoom(0);
    files.spared.length = 0;
    return index.purges();
  }

  /** Returns a whole record. */
  read({ key }: TierAddress): Buffer | undefined {
    const object = this.index.find(key);
    if (!object) return this.#old?.read(key);
    return object.head ? undefined : this.files.read(object, object.length);
  }

  /** Returns an object that was stored by `writeBody` or `link`. A body in a segment is verified here. */
  find({ key }: TierAddress): FileObject | undefined {
    const object = this.index.find(key);
    if (!object?.head) return undefined;
    this.files.inspect(object.file);
    const found = this.#verified(object);
    if (found) this.index.use(object.file);
    else this.index.remove(key);
    return found;
  }

  write(address: TierAddress, record: Buffer): void {
    this.#append({ key: address.key, uriHash: fnv1a(address.uri) }, record, undefined);
    this.#changed(address);
  }

  /** Stores the body by itself, so that workers can send it from the file. */
  writeBody(address: TierAddress, record: StoredRecord): BodyLocation | undefined {
    const head = encodeHead(address.key, record.response, crc32(record.body));
    this.#append({ key: address.key, uriHash: fnv1a(address.uri) }, record.body, head);
    this.#changed(address);
    // Making room may have evicted it again.
    return this.index.find(address.key);
  }

  /** Stores a description for a body that is on disk. If that body is unfinished or gone, the key is removed instead. */
  link(address: TierAddress, response: StoredResponse, { file, offset }: BodyLocation): void {
    const { key, uri } = address;
    const known = this.index.find(key);
    const before = known?.file === file && known.offset === offset ? decodeHead(known) : undefined;
    const isLinkable = before !== undefined || this.index.file(file)?.isWhole === true;
    const head = encodeHead(key, response, before?.checksum ?? file % 2 ** 32);
    if (isLinkable && response.length >= 0) {
      this.index.put({ key, uriHash: fnv1a(uri), file, offset, length: response.length, head });
      this.files.makeRoom(0);
    } else this.index.remove(key);
    this.#changed(address);
  }

  remove(address: TierAddress): void {
    this.index.remove(address.key);
    this.#old?.remove(address);
  }

  /** A purge by `uri` is applied to its objects at once, so it need not be remembered. */
  purge(purge: Purge): void {
    this.#old?.purge(purge);
    if (purge.by === 'uri') {
      const objects = this.index.objectsOf({ uri: purge.value });
      if (objects.length === 0 && !this.index.hasUnsyncedRemoval) return;
      for (const object of objects) this.#purgeObject(object, purge);
    } else {
      this.index.addPurge(purge);
      this.files.makeRoom(0);
      this.appendSpared();
    }
    this.index.sync();
  }

  /** Moves one record of format 1, or deletes that file when it is empty. A record for which there is no room is evicted. */
  migrate(): void {
    const old = this.#old;
    const key = old?.oldestKey();
    if (!old || key === undefined) {
      this.endMigration();
      return;
    }
    const bytes = old.read(key);
    const uri = bytes && decodeRecord(key, bytes)?.response.uri;
    // A key that cannot be deleted is one of a damaged index, and would come up again.
    if (!old.remove({ key })) {
      this.endMigration();
      return;
    }
    if (!bytes) return;
    this.#release(old, bytes.length);
    if (uri !== undefined && !this.index.find(key)) this.write({ key, uri }, bytes);
  }

  #release(old: Format1File, movedBytes: number): void {
    this.#movedBytes += movedBytes;
    if (this.#movedBytes < this.files.segmentBytes / 4) return;
    this.#movedBytes = 0;
    old.releaseFreePages();
  }

  /** Deletes the file of format 1 with the records that it still has. */
  endMigration(): void {
    if (!this.#old) return;
    this.#old.close();
    this.#old = undefined;
    Format1File.delete(this.#oldPath);
    this.index.isMigrating = false;
  }

  close(): void {
    try {
      this.files.close();
    } finally {
      this.index.close();
      this.#old?.close();
    }
  }

  #verified(object: IndexedObject): FileObject | undefined {
    const { file, offset, length } = object;
    const head = decodeHead(object);
    const known = this.index.file(file);
    if (!known || head?.response.length !== length) return undefined;
    const found = { response: head.response, location: { file, offset } };
    if (!known.isWhole) {
      const body = this.files.read(object, length);
      return body && crc32(body) === head.checksum ? found : undefined;
    }
    if (offset !== 0 || head.checksum !== file % 2 ** 32) return undefined;
    const checksums = known.verifier === this.files.verifier ? undefined : this.index.checksumsOf(file);
    return checksums ? { ...found, unverified: { path: this.files.pathOf(file), length, checksums } } : found;
  }

  /** A body that memory may still refer to stays, unless the purge removes that reference too. */
  #purgeObject(object: IndexedObject, purge: Purge): void {
    const head = decodeHead(object);
    if (head && !isMeant(head.response, purge)) return;
    if (head && purge.isSoft) {
      const response = expiredAt(head.response, purge.atMs) ?? head.response;
      this.index.put({ ...object, head: encodeHead(object.key, response, head.checksum) });
    } else this.index.remove(object.key);
  }

  /** Without room, the older version is removed, because clients have seen the newer one. */
  #append(
    { key, uriHash }: Pick<IndexedObject, 'key' | 'uriHash'>,
    bytes: Buffer,
    head: Buffer | undefined,
  ): void {
    const rowBytes = 2 * key.length + (head?.length ?? 0);
    const location = bytes.length <= this.#maxBytes / 4 ? this.files.append(bytes, rowBytes) : undefined;
    if (location) this.index.put({ key, uriHash, ...location, length: bytes.length, head });
    else this.index.remove(key);
  }

  #changed(address: TierAddress): void {
    this.#old?.remove(address);
    this.appendSpared(address.key);
  }

  /** Call after making room. `changed` has a newer version. Objects that are spared while this makes room are evicted after all. */
  appendSpared(changed?: string): void {
    const { spared } = this.files;
    try {
      for (const object of [...spared])
        if (object.key !== changed) this.#append(object, object.bytes, object.head);
    } finally {
      spared.length = 0;
    }
  }
}

/** A head is a record whose body ties it to the real one: the CRC-32 of a body in a segment, or the number of its own file. */
function encodeHead(key: string, response: StoredResponse, checksum: number): Buffer {
  const body = Buffer.alloc(4);
  body.writeUInt32LE(checksum);
  return encodeRecord(key, { response, body });
}

function decodeHead({
  key,
  head,
}: IndexedObject): { response: StoredResponse; checksum: number } | undefined {
  const record = head && decodeRecord(key, head);
  return record && { response: record.response, checksum: record.body.readUInt32LE() };
}
