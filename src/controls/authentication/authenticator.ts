import type { ControlServices } from '../../engine/pipeline/access/compiled-control.js';
import type { Caller } from '../../engine/pipeline/exchange/client/caller.js';
import type { StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import type { FieldList } from '../../engine/pipeline/exchange/message/fields.js';
import type { Revealed } from '../../shared/util/revealed.js';
import type { IpAcl } from '../ip-acl/config.js';
import type { Identification } from './config.js';
import type { IdentityFields } from '../../engine/pipeline/exchange/message/identity-fields.js';
import type { CredentialSource } from '../../engine/pipeline/exchange/client/credentials.js';

/** An authentication method. It keeps no per-request state. */
export interface Authenticator extends CredentialSource {
  /**
   * The request headers that carry the caller's identity. Values that the client sends under these names are
   * removed first.
   */
  readonly identityFields: IdentityFields;
  /**
   * Does not modify the request. Returns a promise only if the verdict is not known at once. The promise never rejects.
   */
  authenticate(exchange: StepExchange): Verdict | Promise<Verdict>;
  /** Called when the authenticator is no longer used. */
  close?(): void;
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

/** How workers run one authentication method. */
export interface MethodStep<M extends Identification | IpAcl> {
  /**
   * The method checks credentials inside the gateway and passes nothing of the request on. It may therefore read the
   * credentials of more trusted authenticators too.
   */
  readonly isSelfContained?: boolean;
  /** Throws if the method cannot be used. */
  compile(method: Revealed<M>, context: MethodServices): Authenticator;
  /** Memory that all workers share. A control has at most one method that needs it. */
  createMemory?(previous?: SharedArrayBuffer): SharedArrayBuffer;
}

export interface MethodServices extends ControlServices {
  /** The key of the control. */
  readonly key: string;
  readonly memory: SharedArrayBuffer;
}

/** The translation layer wrote this JSON, so it is trusted. */
export function usersOf(json: string): ReadonlyMap<string, string> {
  const users: unknown = JSON.parse(json);
  return new Map(Object.entries(users ?? {}).map(([user, stored]) => [user, String(stored)]));
}
