import { MAX_TRANSFERS, NOT_DONE, type Transfers, WRITE } from './transfers.js';

/** The size limit for one write. Any part that the kernel does not accept is copied. */
export const JOINT_BYTES = 4096;
/** Fewer sends than this are cheaper to make individually. */
const MIN_SENDS = 3;

export interface JointSender {
  readonly fd: number;
  /** Called with the result of the transfer if the kernel did not accept all of `buffer[start, end)`. */
  sentShort(result: number, buffer: Buffer, start: number, end: number): void;
}

/** Submits the last write of each socket in a batch together. */
export class JointSends {
  readonly #transfers: Transfers;
  readonly #senders: (JointSender | undefined)[] = [];
  readonly #buffers: (Buffer | undefined)[] = [];
  readonly #starts = new Int32Array(MAX_TRANSFERS);
  readonly #ends = new Int32Array(MAX_TRANSFERS);
  #count = 0;

  constructor(transfers: Transfers) {
    this.#transfers = transfers;
  }

  /** The socket must stay open, and the bytes unchanged, until `flush`. */
  add(sender: JointSender, buffer: Buffer, start: number, end: number): void {
    if (this.#count === MAX_TRANSFERS) this.flush();
    const position = this.#count++;
    this.#senders[position] = sender;
    this.#buffers[position] = buffer;
    this.#starts[position] = start;
    this.#ends[position] = end;
  }

  flush(): void {
    const results = this.#submit();
    for (let position = 0; position < this.#count; position++) {
      const buffer = this.#buffers[position];
      const start = this.#starts[position] ?? 0;
      const end = this.#ends[position] ?? 0;
      const result = results?.[position] ?? NOT_DONE;
      if (buffer && result !== end - start) this.#senders[position]?.sentShort(result, buffer, start, end);
      this.#senders[position] = this.#buffers[position] = undefined;
    }
    this.#count = 0;
  }

  #submit(): Int32Array | undefined {
    const transfers = this.#transfers;
    if (this.#count < MIN_SENDS || !transfers.isAvailable) return undefined;
    for (let position = 0; position < this.#count; position++) {
      const sender = this.#senders[position];
      const buffer = this.#buffers[position];
      if (sender && buffer)
        transfers.add(sender.fd, buffer, this.#starts[position] ?? 0, this.#ends[position] ?? 0);
    }
    return transfers.submit(WRITE);
  }
}
