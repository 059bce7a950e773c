import { reportCause } from '../../../shared/causes/report-cause.js';
import { LINGER_PERIOD_MS, lingerPeriods } from '../../base/time/lingering.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { DownstreamContext } from '../../pipeline/exchange/contracts/downstream.js';

interface Upload {
  readonly context: DownstreamContext;
  /** Of the response. */
  readonly status: number;
  readonly receivedLength: number;
  stopUpload(): void;
}

/**
 * Limits how long the rest of an upload is discarded after its response is complete. RFC 9113 §8.1 allows a reset
 * at once, but the client of Java 17 then never reports the response.
 */
export class RefusedUpload extends Timer {
  readonly #upload: Upload;
  readonly #wheel: TimerWheel;
  #receivedLength: number;
  #periodsLeft: number;

  constructor(upload: Upload, wheel: TimerWheel) {
    super();
    this.#upload = upload;
    this.#wheel = wheel;
    this.#receivedLength = upload.receivedLength;
    this.#periodsLeft = lingerPeriods(upload.status);
    wheel.arm(this, LINGER_PERIOD_MS);
  }

  cancel(): void {
    this.#wheel.remove(this);
  }

  override expire(): void {
    const { receivedLength, context } = this.#upload;
    if (receivedLength !== this.#receivedLength && --this.#periodsLeft > 0) {
      this.#receivedLength = receivedLength;
      this.#wheel.arm(this, LINGER_PERIOD_MS);
      return;
    }
    reportCause('lingering-timeout', context);
    this.#upload.stopUpload();
  }
}
