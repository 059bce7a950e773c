import { endianness } from 'node:os';

/** Where a body lies on disk. */
export interface BodyLocation {
  /** Identifies the file. No number is used twice, also across processes. */
  readonly file: number;
  readonly offset: number;
}

interface FinalReference extends BodyLocation {
  readonly available: number;
}

export const COMPLETE = 0;
/** The file is still being written or verified. */
export const GROWING = 1;
/** No more bytes will become available. */
export const BROKEN = 2;
export type BodyState = typeof COMPLETE | typeof GROWING | typeof BROKEN;

/** How often the producer of a growing body shows that it is alive, in ms. */
export const HEARTBEAT_MS = 1_000;
/** After this long without a heartbeat, the producer's thread is dead or its disk hangs. */
const MAX_SILENCE_MS = 10_000;

const IS_LITTLE_ENDIAN = endianness() === 'LE';

export const REFERENCE_BYTES = 40;
const FLOAT_BYTES = Float64Array.BYTES_PER_ELEMENT;
/** Positions of 64-bit floats. */
const FILE = 0;
const OFFSET = 1;
const AVAILABLE = 2;
const HEARTBEAT = 3;
/** Positions of 32-bit integers. */
const STATE = 8;
const CHANGES = 9;

/**
 * What shared memory holds instead of a body that is served from disk. Lookups, variants and purges treat its object like any
 * other. One producer updates it in place while the file grows, so readers in all threads can read along.
 */
export class BodyReference implements BodyLocation {
  readonly bytes: Buffer;
  /** Creating the views is slow. A complete body needs none, because its reference no longer changes. */
  #doubles: Float64Array | undefined;
  #integers: Int32Array | undefined;
  /** A copy of a complete reference. */
  #final: FinalReference | undefined;

  /** `bytes` must be aligned to 8 bytes, as all bodies in shared memory are. */
  constructor(bytes: Buffer = Buffer.from(new SharedArrayBuffer(REFERENCE_BYTES))) {
    this.bytes = bytes;
  }

  static of(location: BodyLocation, available: number, state: BodyState): BodyReference {
    const reference = new BodyReference();
    reference.locate(location);
    reference.update(available, state);
    return reference;
  }

  get file(): number {
    return this.#complete()?.file ?? this.#floats[FILE] ?? 0;
  }

  get offset(): number {
    return this.#complete()?.offset ?? this.#floats[OFFSET] ?? 0;
  }

  /** The number of bytes that may be read. It is final if `state` was not `GROWING` before it is read. */
  get available(): number {
    return this.#complete()?.available ?? this.#floats[AVAILABLE] ?? 0;
  }

  get state(): BodyState {
    if (this.#complete()) return COMPLETE;
    const state = Atomics.load(this.#cells, STATE);
    if (state === COMPLETE) return COMPLETE;
    const isAlive = Date.now() - (this.#floats[HEARTBEAT] ?? 0) < MAX_SILENCE_MS;
    return state === GROWING && isAlive ? GROWING : BROKEN;
  }

  locate({ file, offset }: BodyLocation): void {
    this.#final = undefined;
    this.#floats[FILE] = file;
    this.#floats[OFFSET] = offset;
  }

  /** Also counts as a heartbeat. */
  update(available: number, state: BodyState): void {
    this.#final = undefined;
    this.#floats[AVAILABLE] = available;
    this.#floats[HEARTBEAT] = Date.now();
    Atomics.store(this.#cells, STATE, state);
    Atomics.add(this.#cells, CHANGES, 1);
    Atomics.notify(this.#cells, CHANGES);
  }

  /** Resolves when the byte at `offset` may have become available, and at the latest after a heartbeat's time. */
  async grown(offset: number): Promise<void> {
    const changes = Atomics.load(this.#cells, CHANGES);
    if (this.state !== GROWING || this.available > offset) return;
    await Atomics.waitAsync(this.#cells, CHANGES, changes, HEARTBEAT_MS).value;
  }

  #complete(): FinalReference | undefined {
    const { bytes } = this;
    if (this.#final || !IS_LITTLE_ENDIAN || Atomics.load(bytes, STATE * 4) !== COMPLETE) return this.#final;
    return (this.#final = {
      file: bytes.readDoubleLE(FILE * FLOAT_BYTES),
      offset: bytes.readDoubleLE(OFFSET * FLOAT_BYTES),
      available: bytes.readDoubleLE(AVAILABLE * FLOAT_BYTES),
    });
  }

  get #floats(): Float64Array {
    return (this.#doubles ??= new Float64Array(this.bytes.buffer, this.bytes.byteOffset, HEARTBEAT + 1));
  }

  get #cells(): Int32Array {
    return (this.#integers ??= new Int32Array(this.bytes.buffer, this.bytes.byteOffset, CHANGES + 1));
  }
}
