import type { ExternalAuth } from '../../../../shared/ir/http-filter.js';
import type { StepExchange, RequestStep } from '../../exchange/exchange.js';
import { removeEverySpelling } from '../../exchange/message/field-spellings.js';
import { FieldList, type Fields } from '../../exchange/message/fields.js';
import { PlainRequestHead } from '../../exchange/message/heads.js';
import type { StepOutcome } from '../../exchange/contracts/step-outcome.js';
import type { TimerWheel } from '../../../runtime/time/timer-wheel.js';
import type { UpstreamTarget } from '../../exchange/contracts/upstream.js';
import {
  BufferedCall,
  type ServiceResponse,
  type ServiceFault,
} from '../../exchange/attempts/service-call.js';
import {
  AUTHORIZATION_TIMEOUT_MS,
  deny,
  recordAuthorized,
  refuse,
  suspendFor,
} from './authorization-outcome.js';
import { checkWithBody } from './forwarded-body.js';
import { forwardableNames } from './forwardable-fields.js';
import { writeCdnLoop } from '../../exchange/message/cdn-loop.js';

/** The maximum size of a denial's body that is sent to the client. */
const MAX_DENIAL_BYTES = 64 * 1024;

/** Calls an HTTP service. 200 allows the request, and any other response goes to the client. */
export class HttpAuthorization implements RequestStep {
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
  }

  run(exchange: StepExchange): StepOutcome {
    return checkWithBody(exchange, this.#filter.forwardBodyBytes, (body) =>
      this.#callService(exchange, body),
    );
  }

  #callService(exchange: StepExchange, body: Buffer | undefined): StepOutcome {
    const { request } = exchange;
    const head = new PlainRequestHead({
      method: request.method,
      scheme: request.scheme,
      authority: request.authority,
      path: this.#filter.path.replace(/\/$/, '') + request.path,
      fields: this.#fieldsFor(request.fields, body),
      contentLength: body?.length ?? 0,
    });
    writeCdnLoop(head.fields, exchange.cdnLoop);
    // The backend trusts these headers as coming from the service, so the client must not supply them.
    for (const name of this.#responseHeaders) removeEverySpelling(request.fields, name);
    const call = new BufferedCall({
      wheel: this.#wheel,
      timeoutMs: AUTHORIZATION_TIMEOUT_MS,
      namespace: exchange.rule?.namespace,
      maxBytes: MAX_DENIAL_BYTES,
      needsBody: (status) => status !== 200,
      done: (outcome) => {
        if (!exchange.closed) settle(exchange, outcome, this.#responseHeaders);
      },
    });
    return suspendFor(exchange, call.begin({ upstream: this.#upstream, headFor: () => head, body }));
  }

  #fieldsFor(request: Fields, body: Buffer | undefined): FieldList {
    const fields = new FieldList();
    for (const name of this.#requestHeaders)
      for (const value of request.getAll(name)) fields.add(name, value);
    if (body) fields.add('content-length', String(body.length));
    return fields;
  }
}

function settle(
  exchange: StepExchange,
  outcome: ServiceResponse | ServiceFault,
  names: readonly string[],
): void {
  if ('detail' in outcome) {
    refuse(exchange, outcome.status, outcome.detail);
    return;
  }
  const { status, fields, body } = outcome;
  if (status !== 200) {
    deny(exchange, denialStatus(status), fields, body);
    return;
  }
  const { request } = exchange;
  for (const name of names) {
    removeEverySpelling(request.fields, name);
    for (const value of fields.getAll(name)) request.fields.add(name, value);
  }
  recordAuthorized(exchange, names);
  exchange.proceed();
}

/** A status that is not valid as a standalone response becomes a plain denial. */
function denialStatus(status: number): number {
  return status >= 300 && status !== 304 ? status : 403;
}
