import { reportCause } from '../../../shared/causes/report-cause.js';
import { LINGER_PERIOD_MS, lingerPeriods } from '../../base/time/lingering.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';

/** How long a browser may keep uploading after the response, so that a short upload ends without a reset. */
const BROWSER_LINGER_MS = 1_000;

interface Upload {
  readonly context: DownstreamContext;
  /** The response status. */
  readonly status: number;
  readonly receivedLength: number;
  stopUpload(): void;
}

/**
 * Limits how long the rest of an upload is discarded after its response is complete. RFC 9113 §8.1 allows an
 * immediate reset, but Java 17's HttpClient then never reports the response. Chromium, in contrast, reports
 * the response only after a reset or the whole upload, so browsers get the reset sooner. Browsers are
 * recognized by `Sec-Fetch-Dest`, because other clients often send a browser's `User-Agent`.
 */
export class RefusedUpload extends Timer {
  readonly #upload: Upload;
  readonly #wheel: TimerWheel;
  readonly #isBrowser: boolean;
  #receivedLength: number;
  #periodsLeft: number;

  constructor(upload: Upload, { fields }: RequestHead, wheel: TimerWheel) {
    super();
    this.#upload = upload;
    this.#wheel = wheel;
    this.#receivedLength = upload.receivedLength;
    this.#isBrowser = fields.get('sec-fetch-dest') !== undefined;
    this.#periodsLeft = this.#isBrowser ? 1 : lingerPeriods(upload.status);
    wheel.arm(this, this.#isBrowser ? BROWSER_LINGER_MS : LINGER_PERIOD_MS);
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
    if (!this.#isBrowser) reportCause('lingering-timeout', context);
    this.#upload.stopUpload();
  }
}
