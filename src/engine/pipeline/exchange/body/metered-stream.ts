import {
  type CpuAccount,
  CpuLimitExceeded,
  cpuMeter,
  creditBodyBytes,
} from '../../../../shared/util/cpu-meter.js';
import { FAILED, WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import type { DownstreamStream } from '../downstream/downstream.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import type { BodyChunk } from './body-chunk.js';
import { StreamWrapper } from './stream-wrapper.js';

/**
 * Charges the work of an exchange's body filters to its CPU limit, and aborts the response past that limit.
 */
export class MeteredStream extends StreamWrapper {
  isOverLimit = false;
  readonly #account: CpuAccount;

  constructor(stream: DownstreamStream, account: CpuAccount) {
    super(stream);
    this.#account = account;
  }

  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    return this.#metered(chunk.length, () => this.stream.sendHead(head, chunk));
  }

  override sendData(chunk: BodyChunk): WriteOutcome {
    return this.#metered(chunk.length, () => this.stream.sendData(chunk));
  }

  override sendTrailers(fields: Fields): void {
    this.#metered(0, () => {
      this.stream.sendTrailers(fields);
      return WRITTEN;
    });
  }

  #metered(bytes: number, write: () => WriteOutcome): WriteOutcome {
    creditBodyBytes(this.#account, bytes);
    try {
      return cpuMeter.run(this.#account, write);
    } catch (error) {
      if (!(error instanceof CpuLimitExceeded)) throw error;
      this.isOverLimit = true;
      this.stream.abort();
      return FAILED;
    }
  }
}
