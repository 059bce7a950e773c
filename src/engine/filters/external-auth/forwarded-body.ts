import type { Exchange } from '../../exchange/exchange.js';
import { RESPONDED, SUSPENDED, type StepOutcome } from '../../exchange/contracts/route-entry.js';

const TOO_LARGE = 'external authorization: the body is larger than forwardBody.maxSize';

/**
 * Asks with the whole body of the request; undefined: without one. What is too large to be judged as a whole is refused
 * (HTTPExternalAuthFilter.forwardBody): else the service would judge a part of it and the backend get all.
 */
export function checkWithBody(
  exchange: Exchange,
  limit: number,
  ask: (body: Buffer | undefined) => StepOutcome,
): StepOutcome {
  const { contentLength } = exchange.request;
  if (limit === 0 || contentLength === 0) return ask(undefined);
  if (contentLength > limit) {
    exchange.refuse(413, TOO_LARGE);
    return RESPONDED;
  }
  exchange.collectBody(limit, (body) => {
    if (exchange.closed) return;
    if (body) ask(body);
    else if (exchange.requestBytes > limit) exchange.refuse(413, TOO_LARGE);
    else exchange.refuse(503, 'external authorization: the memory budget is used up');
  });
  return SUSPENDED;
}
