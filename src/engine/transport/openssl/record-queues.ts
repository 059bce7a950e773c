import type { OpenSsl } from './library.js';

/** The maximum plaintext size of one record (RFC 8446 section 5.1). */
export const RECORD_BYTES = 16 * 1024;
/** The amount of plaintext that is encrypted at a time. Each chunk is one system call, which may wake the peer. */
export const CHUNK_BYTES = 8 * RECORD_BYTES;
const OUTPUT_BYTES = CHUNK_BYTES + 1024;

/**
 * The two queues through which the sessions of a thread read and write their records. They are shared, so an
 * idle connection has none. This is safe because a session leaves both empty whenever one of its methods
 * returns.
 */
export class RecordQueues {
  /** The result of `collect`. To retain it beyond the next call, call `giveAway`. */
  output = Buffer.allocUnsafeSlow(OUTPUT_BYTES);
  /** The buffer in which short writes are joined into one record. */
  readonly joined = Buffer.allocUnsafeSlow(RECORD_BYTES);
  readonly #openssl: OpenSsl;
  readonly #incoming: number;
  readonly #outgoing: number;
  /** Usually the transport's own read buffer. */
  #source: Buffer | undefined = undefined;
  #sourceAddress = 0;

  constructor(openssl: OpenSsl) {
    this.#openssl = openssl;
    this.#incoming = openssl.createBio();
    this.#outgoing = openssl.createBio();
  }

  attach(session: number): void {
    const { c } = this.#openssl;
    c.BIO_up_ref(this.#incoming);
    c.BIO_up_ref(this.#outgoing);
    c.SSL_set_bio(session, this.#incoming, this.#outgoing);
  }

  offer(bytes: Buffer, start: number, end: number): void {
    if (!(start >= 0 && start <= end && end <= bytes.length))
      throw new RangeError('the bytes are not within the buffer');
    if (start === end) return;
    if (bytes !== this.#source) {
      this.#source = bytes;
      this.#sourceAddress = this.#openssl.addressOf(bytes);
    }
    if (this.#openssl.c.BIO_write_at(this.#incoming, this.#sourceAddress + start, end - start) <= 0)
      throw this.#openssl.failure('memory');
  }

  /** The number of offered bytes that OpenSSL has not read. */
  get unread(): number {
    return this.#openssl.pending(this.#incoming);
  }

  withdrawOffer(): void {
    this.#openssl.clear(this.#incoming);
  }

  /** Moves everything that OpenSSL has written to the start of `output`, and returns its length. */
  collect(): number {
    const { output } = this;
    const length = this.#openssl.c.BIO_read(this.#outgoing, output, output.length);
    if (length < output.length) return Math.max(length, 0);
    // The output is larger than usual, because of a long list of CAs or a client that requests small records.
    this.output = Buffer.concat([output, this.#openssl.takeAll(this.#outgoing)]);
    return this.output.length;
  }

  giveAway(): void {
    this.output = Buffer.allocUnsafeSlow(OUTPUT_BYTES);
  }
}
