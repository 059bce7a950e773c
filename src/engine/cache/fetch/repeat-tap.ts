import { SWALLOW, type TapVerdict } from '../../pipeline/exchange/contracts/step-outcome.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { FetchTap } from './fetch-tap.js';
import type { Confirmed, Fetch, FetchServices } from './fetch.js';

/**
 * Receives the response to a request that is repeated because its 304 lacked a header. A backend refuses the repeat if the
 * credentials are valid only once. The client then gets the body that the 304 has confirmed.
 */
export class RepeatTap extends FetchTap {
  #confirmed: Confirmed | undefined;

  constructor(fetch: Fetch, services: FetchServices, confirmed: Confirmed) {
    super(fetch, services);
    this.#confirmed = confirmed;
  }

  override onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    if (head.status >= 400 && this.#serveConfirmed()) return SWALLOW;
    this.#take()?.release();
    return super.onHead(exchange, head);
  }

  override onFailure(exchange: Exchange, status: number): boolean {
    return this.#serveConfirmed() || super.onFailure(exchange, status);
  }

  override onAbort(): void {
    this.#take()?.release();
    super.onAbort();
  }

  #serveConfirmed(): boolean {
    return this.#take()?.serve() === true;
  }

  #take(): Confirmed | undefined {
    const confirmed = this.#confirmed;
    this.#confirmed = undefined;
    return confirmed;
  }
}
