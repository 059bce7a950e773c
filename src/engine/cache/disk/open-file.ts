/** Reads a file of the disk tier without ever blocking the worker: from the page cache at once, from the disk on the thread pool. */
import { close, read, readSync } from 'node:fs';

import { hasEpoll } from '../../transport/epoll/system-calls.js';
import { loadKoffi } from '../../transport/load-koffi.js';

/** The most that one look at the page cache covers. */
export const WINDOW_BYTES = 4 * 1024 * 1024;
/** The thread pool also compresses and resolves names, so a worker's reads from a slow disk must not fill it. */
const MAX_DISK_READS = 2;
const MIN_MAPPED_BYTES = 64 * 1024 * 1024;
/**
 * Pages that are found in the page cache are sent next, which makes them the last that the kernel evicts. For this long, only
 * the last page of such a range is checked again. That reveals a truncated file, and one that was dropped from the cache.
 */
const CONFIRMED_MS = 1_000;
const CONFIRMATION_BITS = 15;
/** A confirmation consists of the file's serial number, the offset, the length and the time. */
const CONFIRMATION_CELLS = 4;
const GOLDEN_RATIO = 0x9e3779b1;
const PROT_NONE = 0;
const MAP_SHARED = 1;

type NativeFunction = (...values: readonly number[]) => number;

/** Files are mapped only to find out which pages are cached. The mappings allow no access, so a truncated file raises no signal. */
interface PageCache {
  readonly map: NativeFunction;
  readonly unmap: NativeFunction;
  readonly mincore: NativeFunction;
  readonly pageBytes: number;
  /** One byte for each page of a window, which `mincore` fills. */
  readonly pages: Buffer;
  readonly pagesAddress: number;
  /** Ranges that were recently found to be cached, by a hash of where they start. */
  readonly confirmations: Float64Array;
}

let pageCache: PageCache | null | undefined;

/** Null where the system cannot tell. All reads use the thread pool then. */
function loadPageCache(): PageCache | null {
  if (!hasEpoll()) return null;
  try {
    const koffi = loadKoffi();
    const library = koffi.load(null);
    const native = (prototype: string): NativeFunction => library.func(prototype) as NativeFunction;
    const pageBytes = native('int getpagesize()')();
    const pages = Buffer.allocUnsafeSlow(WINDOW_BYTES / pageBytes + 1);
    return {
      map: native('intptr_t mmap(uintptr_t, size_t, int, int, int, long)'),
      unmap: native('int munmap(uintptr_t, size_t)'),
      mincore: native('int mincore(uintptr_t, size_t, uintptr_t)'),
      pageBytes,
      pages,
      pagesAddress: Number(koffi.address(pages)),
      confirmations: new Float64Array(CONFIRMATION_CELLS << CONFIRMATION_BITS),
    };
  } catch {
    return null;
  }
}

let openedFiles = 0;
let diskReads = 0;
/** At most one entry for each response. */
const waitingReads: (() => void)[] = [];

export class OpenFile {
  readonly fd: number;
  readonly #serial = ++openedFiles;
  #address = 0;
  #mapped = 0;

  constructor(fd: number) {
    this.fd = fd;
  }

  /** The number of bytes from `offset` on, up to `length` and {@link WINDOW_BYTES}, that can be read without the disk. */
  cachedBytes(offset: number, length: number, nowMs: number): number {
    if (pageCache === undefined) pageCache = loadPageCache();
    const wanted = Math.min(length, WINDOW_BYTES);
    if (!pageCache || !this.#map(pageCache, offset + wanted)) return 0;
    const known = pageCache.confirmations;
    const hash = Math.imul(offset + Math.imul(this.#serial, GOLDEN_RATIO), GOLDEN_RATIO);
    const at = (hash >>> (32 - CONFIRMATION_BITS)) * CONFIRMATION_CELLS;
    const isSame = known[at] === this.#serial && known[at + 1] === offset && known[at + 2] === wanted;
    const isRecent = isSame && nowMs - (known[at + 3] ?? 0) < CONFIRMED_MS;
    if (isRecent && this.#countCached(pageCache, offset + wanted - 1, 1) === 1) return wanted;
    const cached = this.#countCached(pageCache, offset, wanted);
    known[at] = this.#serial;
    known[at + 1] = offset;
    known[at + 2] = cached;
    known[at + 3] = nowMs;
    return cached;
  }

  #countCached(
    { mincore, pageBytes, pages, pagesAddress }: PageCache,
    offset: number,
    wanted: number,
  ): number {
    const before = offset % pageBytes;
    if (mincore(this.#address + offset - before, before + wanted, pagesAddress) !== 0) return 0;
    let cached = 0;
    while (cached * pageBytes < before + wanted && ((pages[cached] ?? 0) & 1) === 1) cached++;
    return Math.max(0, Math.min(wanted, cached * pageBytes - before));
  }

  /** For bytes in the page cache. Returns their number, or 0 after an error. */
  readCached(buffer: Buffer, offset: number, length: number): number {
    try {
      return readSync(this.fd, buffer, 0, length, offset);
    } catch {
      return 0;
    }
  }

  /** Resolves with the number of bytes, or 0 after an error. The file must stay open until then. */
  read(buffer: Buffer, offset: number, length: number): Promise<number> {
    return new Promise((resolve) => {
      const start = (): void => {
        diskReads++;
        read(this.fd, buffer, 0, length, offset, (error, bytes) => {
          diskReads--;
          waitingReads.shift()?.();
          resolve(error ? 0 : bytes);
        });
      };
      if (diskReads < MAX_DISK_READS) start();
      else waitingReads.push(start);
    });
  }

  /** Closing a deleted file frees its blocks, which takes time, so it runs on the thread pool too. */
  close(done: () => void): void {
    if (this.#mapped > 0) pageCache?.unmap(this.#address, this.#mapped);
    this.#mapped = 0;
    close(this.fd, done);
  }

  #map({ map, unmap }: PageCache, end: number): boolean {
    if (end <= this.#mapped) return true;
    const bytes = Math.max(MIN_MAPPED_BYTES, 2 * end);
    const address = map(0, bytes, PROT_NONE, MAP_SHARED, this.fd, 0);
    if (address <= 0) return false;
    if (this.#mapped > 0) unmap(this.#address, this.#mapped);
    this.#address = address;
    this.#mapped = bytes;
    return true;
  }
}
