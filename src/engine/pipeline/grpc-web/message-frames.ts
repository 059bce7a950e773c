/** A message begins with one byte of flags and its length in four bytes (gRPC over HTTP/2, Length-Prefixed-Message). */
const PREFIX_BYTES = 5;
/** The only flag of a message. gRPC-Web marks the trailers of a response with 0x80. */
const COMPRESSED = 0x01;

/** Follows the boundaries of the messages in a body, without keeping any of its bytes. */
export class MessageFrames {
  /** A frame had other flags than a message can have. */
  hasUnknownFlags = false;
  /** How much of the current prefix has been read. */
  #prefixBytes = 0;
  /** While the prefix is read, the length so far. Afterwards, the bytes of the message that are still to come. */
  #length = 0;

  get isAtBoundary(): boolean {
    return this.#prefixBytes === 0;
  }

  read(buffer: Buffer, start: number, end: number): void {
    for (let at = start; at < end;) {
      if (this.#prefixBytes < PREFIX_BYTES) this.#readPrefix(buffer[at++] ?? 0);
      else {
        const skipped = Math.min(this.#length, end - at);
        this.#length -= skipped;
        at += skipped;
      }
      if (this.#prefixBytes === PREFIX_BYTES && this.#length === 0) this.#prefixBytes = 0;
    }
  }

  #readPrefix(byte: number): void {
    if (this.#prefixBytes++ > 0) this.#length = this.#length * 256 + byte;
    else if (byte > COMPRESSED) this.hasUnknownFlags = true;
  }
}
