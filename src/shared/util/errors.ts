/**
 * The stable codes of the errors that the operator throws deliberately. The accompanying message is for
 * humans.
 */
export type ErrorCode =
  | 'ERR_CONFIG_INVALID'
  | 'ERR_USAGE'
  | 'ERR_ENVIRONMENT'
  | 'ERR_WATCH_EXPIRED'
  | 'ERR_WATCH_BROKEN'
  | 'ERR_API'
  | 'ERR_CONFLICT'
  | 'ERR_LISTENER_BIND'
  | 'ERR_CONFIG_REJECTED'
  | 'ERR_WIRE_UNAVAILABLE'
  | 'ERR_WORKER_TIMEOUT'
  | 'ERR_WORKER_LOST';

/** Base of every error the operator throws on purpose. Faults of users are Conditions and are never thrown. */
export class OperatorError extends Error {
  constructor(
    readonly code: ErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.name = new.target.name;
  }
}

/** The text of anything that was caught. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Whether a caught value is a system error with this code, such as `EEXIST`. */
export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
