import {
  type CpuAccount,
  CpuLimitExceeded,
  cpuMeter,
  creditBodyBytes,
} from '../../../../shared/util/cpu-meter.js';
import { FAILED, WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import type { DownstreamContext, DownstreamStream } from '../contracts/downstream.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import type { BodyChunk } from './body-chunk.js';

/** Runs the body filters of an exchange under its CPU meter, and aborts the response past the limit. */
export class MeteredStream implements DownstreamStream {
  readonly context: DownstreamContext;
  isOverLimit = false;
  readonly #stream: DownstreamStream;
  readonly #account: CpuAccount;

  constructor(stream: DownstreamStream, account: CpuAccount) {
    this.context = stream.context;
    this.#stream = stream;
    this.#account = account;
  }

  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    return this.#metered(chunk.length, () => this.#stream.sendHead(head, chunk));
  }

  sendData(chunk: BodyChunk): WriteOutcome {
    return this.#metered(chunk.length, () => this.#stream.sendData(chunk));
  }

  sendTrailers(fields: Fields): void {
    this.#metered(0, () => {
      this.#stream.sendTrailers(fields);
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
      this.#stream.abort();
      return FAILED;
    }
  }

  sendInformational(head: ResponseHead): void {
    this.#stream.sendInformational(head);
  }

  abort(errorTrailers?: Fields): void {
    this.#stream.abort(errorTrailers);
  }

  resumeBody(): void {
    this.#stream.resumeBody();
  }

  pauseBody(): void {
    this.#stream.pauseBody();
  }

  tunnelEnd(): undefined {
    return undefined;
  }

  release(): void {
    this.#stream.release();
  }
}
