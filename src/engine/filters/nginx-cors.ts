import type { Cors } from '../../shared/ir/http-filter.js';
import type { RequestStep, ResponseStep, Exchange } from '../exchange/exchange.js';
import { CONTINUE, RESPONDED } from '../exchange/contracts/step-outcome.js';
import { FieldBlock, FieldList } from '../exchange/message/fields.js';
import { PlainResponseHead } from '../exchange/message/heads.js';
import { type OriginTest, compileOrigins } from './origin-pattern.js';

const ALLOW_ORIGIN = 'access-control-allow-origin';

/**
 * CORS as ingress-nginx sends it. For an allowed origin, every `OPTIONS` request gets 204 and every response gets all
 * CORS headers. `*` allows requests without `Origin` too. For other origins the backend's own CORS headers stay.
 */
export class NginxCors {
  readonly #permits: OriginTest | undefined;
  readonly #names: readonly string[];
  readonly #fixed: FieldBlock;

  constructor({
    allowOrigins,
    allowCredentials,
    allowMethods,
    allowHeaders,
    exposeHeaders,
    maxAgeSeconds,
  }: Cors) {
    const isForAll = allowOrigins.includes('*');
    this.#permits = isForAll ? undefined : compileOrigins(allowOrigins);
    const headers = Object.entries({
      [ALLOW_ORIGIN]: isForAll ? '*' : '',
      'access-control-allow-credentials': allowCredentials ? 'true' : '',
      'access-control-allow-methods': allowMethods.join(', '),
      'access-control-allow-headers': allowHeaders.join(','),
      'access-control-expose-headers': exposeHeaders.join(','),
      'access-control-max-age': String(maxAgeSeconds),
    }).filter(([, value]) => value !== '');
    this.#names = headers.map(([name]) => name);
    this.#fixed = new FieldBlock(headers.flat());
  }

  readonly requestStep: RequestStep = {
    run: (exchange) => {
      if (exchange.request.method !== 'OPTIONS' || this.#allowedOrigin(exchange) === undefined)
        return CONTINUE;
      // The response step adds the headers.
      exchange.sendResponse(new PlainResponseHead(204, new FieldList(), 0));
      return RESPONDED;
    },
  };

  readonly responseStep: ResponseStep = {
    run: (exchange, { fields }) => {
      const origin = this.#allowedOrigin(exchange);
      // ingress-nginx omits this, which lets a shared cache give one origin the response of another.
      if (this.#permits && !/\borigin\b|\*/i.test(fields.getAll('vary').join())) fields.add('vary', 'Origin');
      if (origin === undefined) return;
      for (const name of this.#names) fields.remove(name);
      if (this.#permits) fields.set(ALLOW_ORIGIN, origin);
      fields.addBlock(this.#fixed);
    },
  };

  #allowedOrigin({ request }: Exchange): string | undefined {
    if (!this.#permits) return '*';
    const origin = request.fields.get('origin');
    return origin !== undefined && this.#permits(origin) ? origin : undefined;
  }
}
