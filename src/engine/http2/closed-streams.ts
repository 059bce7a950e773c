const REMEMBERED = 128;

/** The peer reset the stream. */
export const RESET_BY_PEER = 1;
/** This side reset the stream. Frames that were already in transit are ignored (RFC 9113 §5.4.2). */
export const RESET_BY_US = 2;
/** Both sides ended the stream, or it closed too long ago to be remembered. */
export const ENDED = 0;

/**
 * The most recently reset streams. RFC 9113 §5.1 handles a frame on a closed stream according to how it
 * closed.
 */
export class ClosedStreams {
  readonly #ids = new Uint32Array(REMEMBERED);
  readonly #how = new Uint8Array(REMEMBERED);
  #next = 0;

  add(id: number, how: typeof RESET_BY_PEER | typeof RESET_BY_US): void {
    this.#ids[this.#next] = id;
    this.#how[this.#next] = how;
    this.#next = (this.#next + 1) % REMEMBERED;
  }

  /** @returns how the stream closed. */
  find(id: number): number {
    const at = this.#ids.lastIndexOf(id);
    return at < 0 ? ENDED : (this.#how[at] ?? ENDED);
  }
}
