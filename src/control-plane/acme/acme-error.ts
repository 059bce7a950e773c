import { isRecord } from '../../shared/util/is-record.js';

const ERROR_NAMESPACE = 'urn:ietf:params:acme:error:';
const MAX_DETAIL = 400;

/**
 * Why a certificate was not obtained. `type` is an ACME error type without its namespace (RFC 8555 section 6.7), or one
 * of `local:unreachable`, `local:untrusted`, `local:protocol`, `local:settings` and `local:storage`.
 */
export class AcmeError extends Error {
  constructor(
    readonly type: string,
    message: string,
    /** The delay that `Retry-After` asked for. */
    readonly retryAfterMs?: number,
  ) {
    super(printable(message));
  }

  /** From a problem document (RFC 9457). `otherwise` is the message if there is none. */
  static of(problem: unknown, otherwise: string, retryAfterMs?: number): AcmeError {
    const { type, detail, subproblems } = isRecord(problem) ? problem : {};
    if (typeof type !== 'string' || !type.startsWith(ERROR_NAMESPACE))
      return new AcmeError('local:protocol', otherwise, retryAfterMs);
    const name = type.slice(ERROR_NAMESPACE.length);
    const first: unknown = Array.isArray(subproblems) ? subproblems[0] : undefined;
    const details = [detail, isRecord(first) && first['detail']].filter((one) => typeof one === 'string');
    return new AcmeError(name, `the CA reported ${[name, ...details].join(': ')}`, retryAfterMs);
  }
}

/** The text of a server reaches terminals and logs. */
function printable(text: string): string {
  const line = text.slice(0, MAX_DETAIL).replaceAll(/[\p{Cc}\p{Cf}]+/gu, ' ');
  return text.length > MAX_DETAIL ? `${line}…` : line;
}
