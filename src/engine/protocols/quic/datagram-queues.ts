import { ADDRESS_BYTES } from '../../transport/epoll/socket-addresses.js';
import { NativeMemory, type QuicLibrary } from './library.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/** OpenSSL sends no larger datagram: it does not probe the path. Also the least size of a client's first one. */
export const DATAGRAM_BYTES = 1200;
/** OpenSSL reads no larger datagram. */
export const MAX_RECEIVED_BYTES = 1500;
/** Datagrams taken out with one call. Together they fit into one UDP send with segmentation. */
const BATCH = 48;
/** `BIO_MSG`, in 64-bit words. */
const MESSAGE = { data: 0, length: 1, peer: 2, local: 3, words: 5 } as const;
const MESSAGE_BYTES = MESSAGE.words * 8;
/** Room for a `BIO_ADDR`, which begins with a `sockaddr`. */
const BIO_ADDR_BYTES = 128;
const SET_LOCAL_ADDRESS_ENABLE = 84;
const SET_CAPABILITIES = 87;
const ALL_ADDRESSES = 0xf;

/** `bytes` are datagrams of `size` bytes, the last of which may be shorter. Both buffers are valid during the call. */
export type Send = (bytes: Buffer, size: number, address: Buffer) => void;

/** Moves datagrams, with their addresses, into and out of OpenSSL's memory queues. OpenSSL never sees a socket. */
export class DatagramQueues {
  readonly #library: QuicLibrary;
  readonly #messages: NativeMemory;
  readonly #data: NativeMemory;
  readonly #addresses: NativeMemory;
  readonly #addressViews: readonly Buffer[];

  constructor(library: QuicLibrary) {
    const { openssl } = library;
    this.#library = library;
    this.#messages = new NativeMemory(openssl, BATCH * MESSAGE_BYTES);
    this.#data = new NativeMemory(openssl, BATCH * DATAGRAM_BYTES);
    this.#addresses = new NativeMemory(openssl, BATCH * BIO_ADDR_BYTES);
    this.#addressViews = Array.from({ length: BATCH }, (_, index) =>
      this.#addresses.bytes.subarray(index * BIO_ADDR_BYTES, index * BIO_ADDR_BYTES + ADDRESS_BYTES),
    );
    for (let index = 0; index < BATCH; index++) {
      const at = index * MESSAGE.words;
      this.#messages.set(at + MESSAGE.data, this.#data.address + index * DATAGRAM_BYTES);
      // The local address of a writer is the peer address for the reader, and the other way round.
      this.#messages.set(at + MESSAGE.local, this.#addresses.address + index * BIO_ADDR_BYTES);
    }
  }

  /** Returns a `BIO`, which the caller must free. */
  create(): number {
    const { openssl, q } = this.#library;
    const queue = openssl.c.BIO_new(q.BIO_s_dgram_mem());
    if (queue === 0) throw openssl.failure('datagram queue');
    openssl.c.BIO_ctrl(queue, SET_CAPABILITIES, ALL_ADDRESSES, 0);
    openssl.c.BIO_ctrl(queue, SET_LOCAL_ADDRESS_ENABLE, 1, 0);
    return queue;
  }

  put(queue: number, datagram: Buffer, from: Buffer): void {
    const { openssl, q, scratch } = this.#library;
    if (datagram.length === 0 || datagram.length > MAX_RECEIVED_BYTES) return;
    this.#data.bytes.set(datagram);
    this.#addresses.bytes.set(from);
    this.#messages.set(MESSAGE.length, datagram.length);
    if (q.BIO_sendmmsg(queue, this.#messages.address, MESSAGE_BYTES, 1, 0, scratch.address) !== 1)
      openssl.c.ERR_clear_error();
  }

  /** Empties the queue. */
  take(queue: number, send: Send): void {
    const { openssl, q, scratch } = this.#library;
    const messages = this.#messages;
    for (let count = BATCH; count === BATCH && openssl.pending(queue) > 0;) {
      for (let index = 0; index < BATCH; index++)
        messages.set(index * MESSAGE.words + MESSAGE.length, DATAGRAM_BYTES);
      if (q.BIO_recvmmsg(queue, messages.address, MESSAGE_BYTES, BATCH, 0, scratch.address) !== 1) {
        openssl.c.ERR_clear_error();
        return;
      }
      count = scratch.get(0);
      this.#sendRuns(count, send);
    }
  }

  /** Datagrams of one size for one address leave together, with at most one shorter one at their end. */
  #sendRuns(count: number, send: Send): void {
    const { bytes } = this.#data;
    for (let next = 0; next < count;) {
      const first = next++;
      const size = this.#lengthOf(first);
      const start = first * DATAGRAM_BYTES;
      let end = start + size;
      for (let length = size; length === size && next < count; next++) {
        length = this.#lengthOf(next);
        if (length > size || !this.#isSameAddress(first, next)) break;
        // Full datagrams are often a few bytes shorter than their slots.
        copyBytes(bytes, bytes, end, next * DATAGRAM_BYTES, next * DATAGRAM_BYTES + length);
        end += length;
      }
      const address = this.#addressViews[first];
      if (address) send(bytes.subarray(start, end), size, address);
    }
  }

  #lengthOf(index: number): number {
    return this.#messages.get(index * MESSAGE.words + MESSAGE.length);
  }

  #isSameAddress(a: number, b: number): boolean {
    const { bytes } = this.#addresses;
    for (let at = 0; at < ADDRESS_BYTES; at += 4)
      if (bytes.readInt32LE(a * BIO_ADDR_BYTES + at) !== bytes.readInt32LE(b * BIO_ADDR_BYTES + at))
        return false;
    return true;
  }
}
