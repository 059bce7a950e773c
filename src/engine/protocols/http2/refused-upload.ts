import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';

/** The upload is stopped after a period without data, or after the last period. */
const PERIOD_MS = 2_000;
const PERIODS = 3;

interface Upload {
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
  #periods = 0;

  constructor(upload: Upload, wheel: TimerWheel) {
    super();
    this.#upload = upload;
    this.#wheel = wheel;
    this.#receivedLength = upload.receivedLength;
    wheel.arm(this, PERIOD_MS);
  }

  cancel(): void {
    this.#wheel.remove(this);
  }

  override expire(): void {
    const { receivedLength } = this.#upload;
    if (receivedLength === this.#receivedLength || ++this.#periods === PERIODS) this.#upload.stopUpload();
    else this.#wheel.arm(this, PERIOD_MS);
    this.#receivedLength = receivedLength;
  }
}
