import { crc32 } from 'node:zlib';

import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import type { BodyChunk } from '../exchange/body/body-chunk.js';
import type { ResponseTap, Exchange } from '../exchange/exchange.js';
import { RELAY, type TapVerdict } from '../exchange/contracts/tap-verdict.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import { type RequestFacts, requestFacts } from './request-facts.js';
import { type ResponseFacts, responseFacts } from './response-facts.js';

export type Selection = Pick<
  TrafficSample,
  'route' | 'urlLot' | 'requestLot' | 'url' | 'tracking' | 'trackingNames'
>;

/** The checksum covers the start of a body, and its length. */
const MAX_DIGESTED_BYTES = 256 * 1024;
const FAILED: ResponseFacts = {
  refusal: 'status',
  lifetimeMs: undefined,
  setsCookie: false,
  isStatic: false,
  encodingVariant: 0,
  varyNames: '',
  variant: 0,
};

/** Turns one backend response into a sample. It changes and delays nothing. */
export class SampleTap implements ResponseTap {
  readonly #selection: Selection;
  readonly #seed: number;
  readonly #done: (sample: TrafficSample) => void;
  readonly #request: RequestFacts;
  readonly #startedAt = performance.now();
  #response = FAILED;
  #hasBody = false;
  #digest: number;
  #bytes = 0;

  constructor(exchange: Exchange, selection: Selection, seed: number, done: (sample: TrafficSample) => void) {
    this.#selection = selection;
    this.#seed = seed;
    this.#digest = seed;
    this.#done = done;
    this.#request = requestFacts(exchange, seed);
  }

  onHead({ request }: Exchange, head: ResponseHead): TapVerdict {
    this.#response = responseFacts(head, request.fields, this.#seed);
    this.#hasBody = head.status !== 304;
    // Two redirects differ in their Location.
    this.#digest = crc32(`${head.status} ${head.fields.get('location') ?? ''}`, this.#digest);
    return RELAY;
  }

  onData(chunk: BodyChunk): void {
    const room = MAX_DIGESTED_BYTES - this.#bytes;
    if (room > 0 && this.#response.refusal === '')
      this.#digest = crc32(chunk.view().subarray(0, room), this.#digest);
    this.#bytes += chunk.length;
  }

  onEnd(): void {
    const [request, response] = [this.#request, this.#response];
    this.#done({
      ...this.#selection,
      ...request,
      ...response,
      refusal: request.refusal || response.refusal,
      atMs: Date.now(),
      digest: this.#hasBody ? crc32(String(this.#bytes), this.#digest) : 0,
      bytes: this.#bytes,
      backendMs: performance.now() - this.#startedAt,
    });
  }

  onAbort(): void {
    this.#response = FAILED;
    this.onEnd();
  }

  onFailure(): boolean {
    return false;
  }

  wantsRest(): boolean {
    return false;
  }
}
