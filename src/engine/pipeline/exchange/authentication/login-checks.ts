/**
 * A snippet's `rewrite` can send a request to another rule that has the same login. That login checks the request again
 * only if its input has changed.
 */
import type { Fields } from '../message/fields.js';
import { PlainRequestHead, type RequestHead } from '../message/heads.js';
import { Slot } from '../slot.js';
import { changedHeaders } from '../steps/request-edits.js';
import type { StepExchange } from '../exchange.js';

/** The identity that the request had when it left its last rule. Unset unless a snippet follows a login. */
const FORMER_IDENTITY = new Slot<readonly string[]>();

/** Makes the logins of this request keep their results. */
export function expectReroute(exchange: StepExchange): void {
  if (!FORMER_IDENTITY.get(exchange)) FORMER_IDENTITY.set(exchange, []);
}

export function keepFormerIdentity(exchange: StepExchange): void {
  if (FORMER_IDENTITY.get(exchange)) FORMER_IDENTITY.set(exchange, exchange.caller?.identity ?? []);
}

interface Check<Result> {
  readonly input: RequestHead;
  readonly result: Result;
}

/** The checks of one login. */
export class LoginChecks<Result> {
  readonly #checks = new Slot<readonly Check<Result>[]>();
  readonly #targetOf: (input: RequestHead) => string;

  /** @param targetOf the part of the URL that the login reads. */
  constructor(targetOf = ({ path }: RequestHead): string => path) {
    this.#targetOf = targetOf;
  }

  /**
   * Calls `check`, unless this request already has a result for the same input.
   *
   * @param inputOf returns the request that the login checks, or sends to its service.
   */
  once(exchange: StepExchange, inputOf: () => RequestHead, check: () => Result): Result {
    const former = FORMER_IDENTITY.get(exchange);
    if (!former) return check();
    const input = inputOf();
    const checks = this.#checks.get(exchange) ?? [];
    const current = exchange.caller?.identity.slice(former.length) ?? [];
    // The former rule's logins wrote this header, and this rule's logins have yet to replace it.
    const isOldIdentity = (name: string): boolean =>
      exchange.rule?.guards?.isIdentityHeader(name) === true &&
      hasValuesOf(former, input.fields, name) &&
      valuesOf(current, name).length === 0;
    // `CDN-Loop` is written when a request is sent.
    const isNoInput = (name: string): boolean => name === 'cdn-loop' || isOldIdentity(name);
    const known = checks.find(
      (one) =>
        this.#targetOf(one.input) === this.#targetOf(input) &&
        one.input.method === input.method &&
        one.input.authority === input.authority &&
        changedHeaders(one.input.fields, input.fields).every(isNoInput),
    );
    if (known) return known.result;
    const result = check();
    // A check may remove unverified tokens, so its result is valid only for the request as the check has left it.
    const keep = (): void => {
      if (!exchange.closed)
        this.#checks.set(exchange, [...checks, { input: PlainRequestHead.of(input), result }]);
    };
    if (result instanceof Promise) result.then(keep, () => undefined);
    else keep();
    return result;
  }
}

function hasValuesOf(identity: readonly string[], fields: Fields, name: string): boolean {
  return fields.has(name) && fields.getAll(name).every((value) => valuesOf(identity, name).includes(value));
}

function valuesOf(identity: readonly string[], name: string): readonly string[] {
  return identity.filter((_, index) => index % 2 === 1 && identity[index - 1] === name);
}
