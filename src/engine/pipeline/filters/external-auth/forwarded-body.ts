import type { StepExchange } from '../../exchange/exchange.js';
import { RESPONDED, SUSPENDED, type StepOutcome } from '../../exchange/contracts/step-outcome.js';

const TOO_LARGE = 'external authorization: the body is larger than forwardBody.maxSize';

/**
 * Runs the check with the whole request body, or with undefined for none. A body that is too large to check
 * as a whole is rejected (HTTPExternalAuthFilter.forwardBody). Otherwise the service would check only a part
 * of what the backend gets.
 */
export function checkWithBody(
  exchange: StepExchange,
  limit: number,
  callService: (body: Buffer | undefined) => StepOutcome,
): StepOutcome {
  const { contentLength } = exchange.request;
  if (limit === 0 || contentLength === 0) return callService(undefined);
  if (contentLength > limit) {
    exchange.refuse(413, TOO_LARGE);
    return RESPONDED;
  }
  exchange.collectBody(limit, (body) => {
    if (exchange.closed) return;
    if (body) callService(body);
    else if (exchange.requestBytes > limit) exchange.refuse(413, TOO_LARGE);
    else exchange.refuse(503, 'external authorization: the memory budget is used up');
  });
  return SUSPENDED;
}
