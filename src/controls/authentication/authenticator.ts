import type { ControlServices } from '../../engine/pipeline/access/compiled-control.js';
import type { Fields } from '../../engine/pipeline/exchange/message/fields.js';
import type { Revealed } from '../../shared/util/revealed.js';
import type { IpAcl } from '../ip-acl/config.js';
import type { Identification } from './config.js';
import type { Authenticator } from '../../engine/pipeline/exchange/authentication/authenticator.js';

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

/**
 * The value of a header that may occur only once. With two, the backend could use the one that was not
 * checked.
 */
export function onlyValue(fields: Fields, name: string): string | undefined {
  const values = fields.getAll(name);
  return values.length === 1 ? values[0] : undefined;
}
