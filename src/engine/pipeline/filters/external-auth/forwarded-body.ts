import type { AuthExchange } from '../../exchange/exchange.js';
import { CLIENT_LEFT, type Verdict } from '../../exchange/authentication/authenticator.js';
import { failed } from './authorization-outcome.js';

const TOO_LARGE = failed({ status: 413, detail: 'the body is larger than forwardBody.maxSize' });
const NO_MEMORY = failed({ status: 503, detail: 'the memory budget is used up' });

/**
 * Runs the check with the whole request body, or with undefined for none. A body that is too large to check
 * as a whole is rejected (HTTPExternalAuthFilter.forwardBody). Otherwise the service would check only a part
 * of what the backend gets.
 */
export function checkWithBody(
  exchange: AuthExchange,
  limit: number,
  callService: (body: Buffer | undefined) => Promise<Verdict>,
): Verdict | Promise<Verdict> {
  const { contentLength } = exchange.request;
  if (limit === 0 || contentLength === 0) return callService(undefined);
  if (contentLength > limit) return TOO_LARGE;
  return new Promise((resolve) => {
    exchange.collectBody(limit, (body) => {
      if (exchange.closed) resolve(CLIENT_LEFT);
      else if (body) resolve(callService(body));
      else resolve(exchange.requestBytes > limit ? TOO_LARGE : NO_MEMORY);
    });
  });
}
