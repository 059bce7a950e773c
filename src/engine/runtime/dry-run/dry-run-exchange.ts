import type { CauseId, RefusalId } from '../../../shared/causes/causes.js';
import { ERROR_PAGES } from '../../pipeline/exchange/gateway-responses/error-pages.js';
import type { Failure } from '../../pipeline/exchange/gateway-responses/failure.js';
import { HttpExchange } from '../../pipeline/exchange/http-exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';

/** RFC 5737. It stands for a client whose address is unknown. */
export const SOME_ADDRESS = '192.0.2.1';

/** A response that the gateway would send itself. */
export interface DryRunResponse {
  /** 0 if the gateway closes the connection. */
  readonly status: number;
  readonly cause: CauseId | undefined;
  readonly location?: string | undefined;
  /** The key of the access control that responds, if one does. */
  control?: string;
}

/** An exchange that records how it would end, and neither responds nor calls a backend. */
export class DryRunExchange extends HttpExchange {
  /** Without it, the address is a placeholder. */
  isClientKnown = false;
  seesClient: ((control: string) => boolean) | undefined = undefined;
  /** The backend that a rule selects, by its position. */
  backendIndex = 0;
  own: DryRunResponse | undefined = undefined;
  isForwarded = false;
  /** The steps that were assumed to let the request pass. */
  readonly unchecked = new Set<string>();

  #isPassedOver = false;

  /** Whether the last step has refused the request in a way after which the run continues. */
  wasPassedOver(): boolean {
    const isPassedOver = this.#isPassedOver;
    this.#isPassedOver = false;
    return isPassedOver;
  }

  /** Runs an access control, with the placeholder for the address unless the control may see it. */
  runControl<T>(key: string, run: () => T): T {
    if (this.seesClient?.(key) !== false) return run();
    const { client, isClientKnown: wasKnown } = this;
    this.client = { ...client, address: SOME_ADDRESS };
    this.isClientKnown = false;
    const outcome = run();
    this.client = client;
    this.isClientKnown = wasKnown;
    return outcome;
  }

  assumePassed(step: string): void {
    if (!this.own) this.unchecked.add(step);
  }

  override forward(): void {
    this.isForwarded = true;
  }

  override addMirror(): void {
    // A mirror does not change the outcome.
  }

  override fail({ status, cause }: Failure): void {
    if (cause === 'ip-denied' && !this.isClientKnown) {
      this.assumePassed('address list of a snippet (needs the client IP)');
      this.#isPassedOver = true;
      return;
    }
    const isUnavailable = this.response.isUnavailable || cause === 'no-endpoint';
    const page = ERROR_PAGES.get(this)?.pageFor({ status, isUnavailable });
    if (page?.service && page.keepsStatus !== true) this.assumePassed('Service of an error page');
    this.own ??= { status, cause };
    // The run goes on to find the backend that a client with credentials would reach.
    if (cause === 'unauthenticated') this.#isPassedOver = true;
    else this.response.responded = true;
  }

  override sendResponse(head: ResponseHead, _body?: Buffer, _isError?: boolean, cause?: RefusalId): void {
    this.own ??= { status: head.status, cause, location: head.fields.get('location') };
    this.response.responded = true;
  }

  override drop(cause: CauseId): void {
    this.own ??= { status: 0, cause };
    this.response.responded = true;
  }
}

/** Records that a step cannot decide without what a dry run lacks, such as a service or counters. */
export function assumePassed(exchange: object, step: string): void {
  if (exchange instanceof DryRunExchange) exchange.assumePassed(step);
}

export function isClientKnown(exchange: object): boolean {
  return exchange instanceof DryRunExchange && exchange.isClientKnown;
}
