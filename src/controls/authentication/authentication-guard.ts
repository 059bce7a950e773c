import { messageOf } from '../../shared/util/errors.js';
import { joinCallers } from '../../engine/pipeline/exchange/client/caller.js';
import type { StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import { FieldList } from '../../engine/pipeline/exchange/message/fields.js';
import { isGrpc } from '../../engine/pipeline/exchange/responses/grpc-response.js';
import type { ResponseHead } from '../../engine/pipeline/exchange/message/heads.js';
import {
  RESPONDED,
  CONTINUE,
  type StepOutcome,
  SUSPENDED,
} from '../../engine/pipeline/exchange/contracts/step-outcome.js';
import type { CompiledControl } from '../../engine/pipeline/access/compiled-control.js';
import type { Admission, Authenticator, Denial, Verdict } from './authenticator.js';
import type { IdentityFields } from '../../engine/pipeline/exchange/message/identity-fields.js';
import type { CredentialSource } from '../../engine/pipeline/exchange/client/credentials.js';
import { addSessionCookies } from '../../engine/pipeline/exchange/responses/response-steps.js';
import { CpuLimitExceeded } from '../../shared/util/cpu-meter.js';
import { deny } from '../../engine/pipeline/filters/external-auth/authorization-outcome.js';

/** Allows a request if its authenticator does, and passes the caller's identity to the backend. */
export class AuthenticationGuard implements CompiledControl {
  readonly identityFields: IdentityFields;
  readonly credentials: CredentialSource | undefined;
  readonly #authenticator: Authenticator;
  readonly #isObserver: boolean;
  readonly #responseFields = new WeakMap<StepExchange, FieldList>();

  /** An observer identifies the caller but denies no request. */
  constructor(authenticator: Authenticator, isObserver = false) {
    this.identityFields = authenticator.identityFields;
    this.credentials = (authenticator.strip ?? authenticator.hideInUrl) && authenticator;
    this.#authenticator = authenticator;
    this.#isObserver = isObserver;
  }

  admit(exchange: StepExchange): StepOutcome {
    const verdict = this.#authenticator.authenticate(exchange);
    if (!(verdict instanceof Promise)) return this.#settle(exchange, verdict) ? CONTINUE : RESPONDED;
    verdict
      .then((later) => {
        if (!exchange.closed && this.#settle(exchange, later)) exchange.proceed();
      })
      .catch((fault: unknown) => {
        exchange.refuse(
          fault instanceof CpuLimitExceeded ? 503 : 500,
          `authentication failed: ${messageOf(fault)}`,
        );
      });
    return SUSPENDED;
  }

  respond(exchange: StepExchange, head: ResponseHead): void {
    this.#responseFields.get(exchange)?.forEach((name, value) => {
      if (name !== 'set-cookie') head.fields.add(name, value);
    });
  }

  close(): void {
    this.#authenticator.close?.();
  }

  /** Returns whether the request may continue. */
  #settle(exchange: StepExchange, verdict: Verdict): boolean {
    if (!verdict.allowed && !this.#isObserver) {
      refuse(exchange, verdict);
      return false;
    }
    // Not earlier, because the identity headers may replace the credentials themselves.
    this.identityFields.removeFrom(exchange.request.fields);
    if (verdict.allowed) this.#introduce(exchange, verdict);
    return true;
  }

  #introduce(exchange: StepExchange, admission: Admission): void {
    const { identity, response = NOTHING } = admission;
    addAll(exchange.request.fields, identity);
    if (admission.authorization !== undefined)
      exchange.request.fields.set('authorization', admission.authorization);
    exchange.caller = joinCallers(exchange.caller, admission);
    if (response.length === 0) return;
    const fields = new FieldList([...response]);
    this.#responseFields.set(exchange, fields);
    addSessionCookies(exchange, this, fields.getAll('set-cookie'));
  }
}

const NOTHING: readonly string[] = [];

function addAll(fields: Pick<FieldList, 'add'>, flat: readonly string[]): void {
  for (let i = 0; i + 1 < flat.length; i += 2) fields.add(flat[i] ?? '', flat[i + 1] ?? '');
}

function refuse(exchange: StepExchange, { status, detail, challenges, response: reply }: Denial): void {
  // A gRPC client can neither sign in nor read a non-gRPC response.
  if (reply && !isGrpc(exchange.request)) {
    deny(exchange, status, reply.fields, reply.body);
    return;
  }
  exchange.refuse(
    status < 400 ? 401 : status,
    detail,
    challenges.flatMap((challenge) => ['www-authenticate', challenge]),
  );
}
