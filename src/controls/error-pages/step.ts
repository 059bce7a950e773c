import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { PipelineExchange } from '../../engine/pipeline/exchange/exchange.js';
import {
  ErrorPages,
  type GivenPage,
  ERROR_PAGES,
} from '../../engine/pipeline/exchange/gateway-responses/error-pages.js';
import type { ErrorPageSet } from './config.js';
import { ErrorPageService, type PageServices } from './error-page-service.js';

/**
 * Sets the error pages of an exchange. More general page sets ran earlier, and their pages remain for other
 * statuses.
 */
export class ErrorPageStep implements CompiledControl {
  readonly #given: readonly GivenPage[];
  /** The more general page sets are usually the same from request to request. */
  #above: ErrorPages | undefined = undefined;
  #pages: ErrorPages;

  constructor({ pages }: ErrorPageSet, services: PageServices) {
    this.#given = pages.map(({ service, ...page }) => ({
      ...page,
      service: service && new ErrorPageService(service, services),
    }));
    this.#pages = new ErrorPages(this.#given);
  }

  admit(exchange: PipelineExchange): StepOutcome {
    const above = ERROR_PAGES.get(exchange);
    if (above !== this.#above) {
      this.#above = above;
      this.#pages = new ErrorPages(this.#given, above);
    }
    ERROR_PAGES.set(exchange, this.#pages);
    return CONTINUE;
  }
}

export const errorPagesStep: ControlStep<ErrorPageSet> = {
  compile: (control, services) => new ErrorPageStep(control, services),
};
