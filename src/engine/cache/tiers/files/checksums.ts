import { type FileHandle, open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';

const BLOCK_BYTES = 1024 * 1024;
const CHECKSUM_BYTES = 4;

/** Computes the CRC-32 of each block of a large body, so that its start can be served before its end is verified. */
export class BlockChecksums {
  readonly #checksums: number[] = [];
  #current = 0;
  #filled = 0;

  add(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const part = bytes.subarray(at, at + BLOCK_BYTES - this.#filled);
      this.#current = crc32(part, this.#current);
      this.#filled += part.length;
      at += part.length;
      if (this.#filled === BLOCK_BYTES) this.#endBlock();
    }
  }

  finish(): Uint8Array {
    if (this.#filled > 0) this.#endBlock();
    const bytes = Buffer.alloc(this.#checksums.length * CHECKSUM_BYTES);
    this.#checksums.forEach((checksum, index) => bytes.writeUInt32LE(checksum, index * CHECKSUM_BYTES));
    return bytes;
  }

  #endBlock(): void {
    this.#checksums.push(this.#current);
    this.#current = this.#filled = 0;
  }
}

export interface UnverifiedFile {
  readonly path: string;
  readonly length: number;
  readonly checksums: Buffer;
}

/** Verifies files through one buffer. Concurrent files take turns, block by block. */
export class FileVerifier {
  #buffer: Buffer | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  /** Resolves with whether the file is intact. Rejects if it cannot be read. */
  async verify(file: UnverifiedFile, onProgress: (verified: number) => void): Promise<boolean> {
    const { path, length, checksums } = file;
    if (checksums.length !== Math.ceil(length / BLOCK_BYTES) * CHECKSUM_BYTES) return false;
    const handle = await open(path, 'r');
    try {
      if ((await handle.stat()).size !== length) return false;
      for (let at = 0; at < length; at += BLOCK_BYTES) {
        const checksum = this.#turn.then(() => this.#checksumAt(handle, at));
        this.#turn = checksum.catch(() => undefined);
        if ((await checksum) !== checksums.readUInt32LE((at / BLOCK_BYTES) * CHECKSUM_BYTES)) return false;
        onProgress(Math.min(length, at + BLOCK_BYTES));
      }
      return true;
    } finally {
      await handle.close();
    }
  }

  async #checksumAt(handle: FileHandle, at: number): Promise<number> {
    const buffer = (this.#buffer ??= Buffer.allocUnsafeSlow(BLOCK_BYTES));
    const { bytesRead } = await handle.read(buffer, 0, BLOCK_BYTES, at);
    return crc32(buffer.subarray(0, bytesRead));
  }
}

/** Whether the error concerns the file itself, so that another attempt would fail too. */
export function isUnreadable(error: unknown): boolean {
  return error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'EIO');
}
