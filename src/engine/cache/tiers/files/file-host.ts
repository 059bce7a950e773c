import { setTimeout as pause } from 'node:timers/promises';

import type { ThreadChannel } from '../../../base/threads/thread-channel.js';
import type { StoredResponse } from '../../stored-response.js';
import { type CacheKey, cacheKeyOf } from '../../stores/cache-key.js';
import type { StoredObject } from '../../stores/cache-store.js';
import type { SharedStore } from '../../stores/shared/shared-store.js';
import type { TierAddress } from '../lower-tier.js';
import {
  CLOSE_FILE,
  type ConnectionCounts,
  FINISH_FILE,
  OPEN_FILE,
  type Reservation,
  RESERVE_FILE,
  type ReservedFile,
  WITHDRAW_FILE,
} from '../tier-protocol.js';
import {
  type BodyLocation,
  BodyReference,
  type BodyState,
  BROKEN,
  COMPLETE,
  GROWING,
  REFERENCE_BYTES,
} from './body-reference.js';
import { FileVerifier, isUnreadable, type UnverifiedFile } from './checksums.js';
import type { FileUsers } from './data-files.js';
import type { DiskStore, FileObject, NewObject } from './disk-store.js';

/** Smaller bodies are cheaper to send from memory. */
const MIN_FILE_BODY_BYTES = 32 * 1024;
/** No byte of a large file is served until this many are verified, so that damage to most files is a plain miss. */
const VERIFIED_FIRST_BYTES = 128 * 1024 * 1024;
const CHECK_MS = 500;
/** A reservation waits this often and this long for workers to close evicted files. */
const RESERVE_ATTEMPTS = 5;
const RESERVE_PAUSE_MS = 50;

interface Worker {
  readonly channel: ThreadChannel;
  readonly counts: ConnectionCounts;
  /** The reference counts of this worker's open files. */
  readonly open: Map<number, number>;
}

/** Access to the disk store, with the handling of its failures. */
interface GuardedStore {
  users: Omit<FileUsers, 'isInUse'>;
  readonly isOpen: boolean;
  use<T>(work: (store: DiskStore) => T): Promise<T | undefined>;
  append(object: NewObject): Promise<void>;
  change(addresses: readonly TierAddress[], work: (store: DiskStore) => void): Promise<void>;
}

export interface FileHostOptions {
  readonly tier: GuardedStore;
  readonly memory: SharedStore;
  /** Resolves when the object in memory has been persisted. */
  readonly keep: (address: TierAddress) => Promise<void>;
}

const ignore = (): undefined => undefined;

/** Lets workers read and write the files of the disk tier themselves. It runs in the tier's thread. */
export class FileHost {
  readonly #tier: GuardedStore;
  readonly #memory: SharedStore;
  readonly #keep: FileHostOptions['keep'];
  readonly #workers = new Set<Worker>();
  /** The sizes of the open files. Unlike the index, they outlast the deletion of the directory. */
  readonly #sizes = new Map<number, number>();
  readonly #verifier = new FileVerifier();
  readonly #reference = new BodyReference();
  readonly #timer = setInterval(() => {
    this.#check();
  }, CHECK_MS).unref();

  constructor({ tier, memory, keep }: FileHostOptions) {
    this.#tier = tier;
    this.#memory = memory;
    this.#keep = keep;
    tier.users = {
      isOpen: (file) => [...this.#workers].some(({ open }) => open.has(file)),
      openSizes: () => this.#sizes,
      withdraw: (file, keys) => {
        this.#withdraw(file, keys);
      },
    };
  }

  /** Returns the function to call when the worker is gone. */
  attach(channel: ThreadChannel, counts: ConnectionCounts): () => void {
    const worker = { channel, counts, open: new Map<number, number>() };
    this.#workers.add(worker);
    counts.hasFiles = this.#tier.isOpen;
    channel.respond(OPEN_FILE, (file) =>
      this.#tier.use(({ files, index }) => {
        if (!files.inspect(file)) return undefined;
        count(worker, file, 1);
        this.#sizes.set(file, index.file(file)?.bytes ?? 0);
        index.use(file);
        return files.pathOf(file);
      }),
    );
    channel.respond(CLOSE_FILE, (file) => {
      count(worker, file, -1);
      return undefined;
    });
    channel.respond(RESERVE_FILE, (reservation) => this.#reserve(worker, reservation));
    channel.respond(FINISH_FILE, async ({ address, file, checksums }) => {
      await this.#tier.use(({ files }) => {
        files.finish(file, checksums);
      });
      await this.#keep(address);
      return undefined;
    });
    return () => this.#workers.delete(worker);
  }

  close(): void {
    clearInterval(this.#timer);
    for (const { counts } of this.#workers) counts.hasFiles = false;
  }

  find(address: TierAddress): Promise<FileObject | Buffer | undefined> {
    return this.#tier.use((store) => store.find(address));
  }

  /** Puts a reference to the body into memory. Returns whether there was room. */
  load(key: CacheKey, { response, location, unverified }: FileObject, since: number): boolean {
    const reference = unverified
      ? this.#referenceTo(location, 0, GROWING)
      : this.#referenceTo(location, response.length, COMPLETE);
    const writer = this.#memory.begin(key, {
      length: REFERENCE_BYTES,
      since,
      placement: 'disk',
      isCold: true,
    });
    const object = writer?.write(reference) === true ? writer.commit(response) : undefined;
    if (object && unverified) void this.#verify(object, unverified);
    return object !== undefined;
  }

  /** Whether workers should send this object from its file. */
  servesFromFile({ placement, response }: StoredObject): boolean {
    return placement === 'either' && response.length >= MIN_FILE_BODY_BYTES;
  }

  /**
   * The page cache has the body afterwards, so memory keeps only a reference to it. Returns undefined if the object is evicted
   * already.
   */
  writeBody(address: TierAddress, object: StoredObject, response: StoredResponse): Promise<void> | undefined {
    const bytes = this.#memory.hold(object);
    if (!bytes) return undefined;
    let isHeld = true;
    const release = (): void => {
      if (isHeld) this.#memory.release(object);
      isHeld = false;
    };
    const onWritten = (location: BodyLocation): void => {
      release();
      this.#memory.moveToDisk(object, this.#referenceTo(location, bytes.length, COMPLETE));
    };
    return this.#tier.append({ address, bytes, response, onWritten }).finally(release);
  }

  /** Persists the description of an object whose body is on disk already. */
  link(address: TierAddress, object: StoredObject, response: StoredResponse): Promise<void> {
    const location = this.#locationOf(object);
    return this.#tier.change([address], (store) => {
      if (location) store.link(address, response, location);
      else store.remove(address);
    });
  }

  /** The bytes are reused by the next call, so the caller copies them at once. */
  #referenceTo(location: BodyLocation, available: number, state: BodyState): Buffer {
    this.#reference.locate(location);
    this.#reference.update(available, state);
    return this.#reference.bytes;
  }

  async #reserve(
    worker: Worker,
    { length, file: known, announced }: Reservation,
  ): Promise<ReservedFile | undefined> {
    for (let attempt = 0; attempt < RESERVE_ATTEMPTS; attempt++) {
      if (attempt > 0) await pause(RESERVE_PAUSE_MS);
      const reserved = await this.#tier.use((store) => {
        const file = store.files.reserve(length, known, announced);
        if (file !== undefined && known === undefined) count(worker, file, 1);
        if (file !== undefined) this.#sizes.set(file, length);
        store.appendSpared();
        return file === undefined ? undefined : { file, path: store.files.pathOf(file) };
      });
      if (reserved) return reserved;
    }
    return undefined;
  }

  /** Readers follow the verification as they would follow a download. */
  async #verify(object: StoredObject, file: UnverifiedFile): Promise<void> {
    const bytes = this.#memory.hold(object);
    if (!bytes) return;
    const reference = new BodyReference(bytes);
    const { file: id } = reference;
    // `undefined` means that the file could not be checked. It is not served now, but neither is it discarded.
    const isIntact = await this.#verifier
      .verify(file, (verified) => {
        reference.update(verified < VERIFIED_FIRST_BYTES ? 0 : verified, GROWING);
      })
      .catch((error: unknown) => (isUnreadable(error) ? false : undefined));
    await this.#tier
      .use(({ index, files }) => {
        if (isIntact === true) index.stamp(id, index.file(id)?.stamp ?? 0, files.verifier);
        else if (isIntact === false) index.empty(id);
      })
      .catch(ignore);
    if (isIntact === true) reference.update(file.length, COMPLETE);
    else reference.update(reference.available, BROKEN);
    this.#memory.release(object);
  }

  #withdraw(file: number, keys: readonly string[]): void {
    for (const key of keys) {
      const [object] = this.#memory.peek(cacheKeyOf(key));
      if (object && this.#locationOf(object)?.file === file) this.#memory.remove(object);
    }
    for (const { channel, open } of this.#workers)
      if (open.has(file)) channel.call(WITHDRAW_FILE, file).catch(ignore);
  }

  #locationOf(object: StoredObject): BodyLocation | undefined {
    const bytes = object.placement === 'disk' ? this.#memory.hold(object) : undefined;
    if (!bytes) return undefined;
    const { file, offset } = new BodyReference(bytes);
    this.#memory.release(object);
    return { file, offset };
  }

  #check(): void {
    const open = new Set<number>();
    for (const worker of this.#workers) {
      worker.counts.hasFiles = this.#tier.isOpen;
      for (const file of worker.open.keys()) open.add(file);
    }
    for (const file of this.#sizes.keys()) if (!open.has(file)) this.#sizes.delete(file);
    this.#tier
      .use(({ files, index }) => {
        for (const file of open) if (files.inspect(file)) index.use(file);
      })
      .catch(ignore);
  }
}

function count({ open }: Worker, file: number, change: number): void {
  const times = (open.get(file) ?? 0) + change;
  if (times > 0) open.set(file, times);
  else open.delete(file);
}
