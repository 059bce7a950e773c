import type { Caller } from '../../exchange/client/caller.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { FieldList } from '../../exchange/message/fields.js';
import type { RequestHead } from '../../exchange/message/heads.js';
import type { IdentityFields } from './identity-fields.js';

/** An authentication method. It keeps no per-request state. */
export interface Authenticator {
  /**
   * The request headers that carry the caller's identity. Values that the client sends under these names are
   * removed first.
   */
  readonly identityFields: IdentityFields;
  /**
   * Does not modify the request. Returns a promise only if the verdict is not known at once. The promise never rejects.
   */
  authenticate(exchange: Exchange): Verdict | Promise<Verdict>;
  /** Removes the credentials once no method needs them any more. If absent, the backend receives them. */
  readonly strip?: ((request: RequestHead) => void) | undefined;
}

export type Verdict = Admission | Denial;

export interface Admission extends Caller {
  readonly allowed: true;
  /** Headers to add to the client's response, as alternating names and values. */
  readonly response?: readonly string[];
  /** Replaces the request's `Authorization` header. */
  readonly authorization?: string | undefined;
}

export interface Denial {
  readonly allowed: false;
  readonly status: number;
  /** Used for the log and `grpc-message`. It must not help an attacker to guess credentials. */
  readonly detail: string;
  /** `WWW-Authenticate`, with 401. */
  readonly challenges: readonly string[];
  /** With several methods, this response wins over the other denials. */
  readonly isFinal?: boolean;
  /** The complete response, if an external service produced it. */
  readonly response?: { readonly fields: FieldList; readonly body: Buffer };
}

/** Allowed without an identity. */
export const ANONYMOUS: Admission = { allowed: true, user: '', identity: [] };

export function denial(status: number, detail: string, ...challenges: readonly string[]): Denial {
  return { allowed: false, status, detail, challenges };
}

/** A text as `quoted-string` (RFC 9110 section 5.6.4). */
export function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}
