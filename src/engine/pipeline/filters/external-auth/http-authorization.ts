import type { ExternalAuth } from '../../../../shared/ir/http-filter.js';
import type { AuthExchange } from '../../exchange/exchange.js';
import { FieldList, type Fields } from '../../exchange/message/fields.js';
import { PlainRequestHead } from '../../exchange/message/heads.js';
import { REQUEST_ID } from '../../exchange/message/request-id.js';
import type { TimerWheel } from '../../../base/time/timer-wheel.js';
import type { UpstreamTarget } from '../../exchange/backend/upstream.js';
import { authorized, denied, failed } from './authorization-outcome.js';
import { checkWithBody } from './forwarded-body.js';
import { forwardableNames } from './forwardable-fields.js';
import { callAuthService, guardCheckedHeaders } from '../../exchange/authentication/auth-service.js';
import type { Authenticator, Verdict } from '../../exchange/authentication/authenticator.js';
import { IdentityFields } from '../../exchange/message/identity-fields.js';
import { fieldsForService } from '../../exchange/authentication/credentials.js';
import { correctDescription } from '../../exchange/authentication/request-description.js';

/** Calls an HTTP service. 200 allows the request, and any other response goes to the client. */
export class HttpAuthorization implements Authenticator {
  readonly identityFields: IdentityFields;
  readonly #filter: ExternalAuth;
  readonly #upstream: UpstreamTarget;
  readonly #wheel: TimerWheel;
  readonly #requestHeaders: readonly string[];
  readonly #responseHeaders: readonly string[];

  constructor(filter: ExternalAuth, upstream: UpstreamTarget, wheel: TimerWheel) {
    this.#filter = filter;
    this.#upstream = upstream;
    this.#wheel = wheel;
    this.#requestHeaders = forwardableNames(['authorization', ...filter.allowedRequestHeaders]);
    this.#responseHeaders = forwardableNames(filter.allowedResponseHeaders);
    this.identityFields = new IdentityFields(this.#responseHeaders);
  }

  authenticate(exchange: AuthExchange): Verdict | Promise<Verdict> {
    return checkWithBody(exchange, this.#filter.forwardBodyBytes, (body) =>
      this.#callService(exchange, body),
    );
  }

  async #callService(exchange: AuthExchange, body: Buffer | undefined): Promise<Verdict> {
    const { request } = exchange;
    const head = new PlainRequestHead({
      method: request.method,
      scheme: request.scheme,
      authority: request.authority,
      path: this.#filter.path.replace(/\/$/, '') + request.path,
      fields: this.#fieldsFor(exchange, fieldsForService(request, exchange.credentials), body),
      contentLength: body?.length ?? 0,
    });
    const outcome = await callAuthService(exchange, {
      upstream: this.#upstream,
      wheel: this.#wheel,
      head,
      body,
      needsBody: (status) => status !== 200,
    });
    if ('detail' in outcome) return failed(outcome);
    return outcome.status === 200
      ? authorized(outcome.fields, this.#responseHeaders)
      : denied({ ...outcome, status: denialStatus(outcome.status) });
  }

  #fieldsFor(exchange: AuthExchange, request: Fields, body: Buffer | undefined): FieldList {
    const fields = new FieldList();
    guardCheckedHeaders(exchange.request.fields, this.#requestHeaders);
    for (const name of this.#requestHeaders)
      for (const value of request.getAll(name)) fields.add(name, value);
    const id = request.get(REQUEST_ID);
    if (id !== undefined && !fields.has(REQUEST_ID)) fields.add(REQUEST_ID, id);
    correctDescription(fields, exchange);
    if (body) fields.add('content-length', String(body.length));
    return fields;
  }
}

/** A status that is not valid as a standalone response becomes a plain denial. */
function denialStatus(status: number): number {
  return status >= 300 && status !== 304 ? status : 403;
}
