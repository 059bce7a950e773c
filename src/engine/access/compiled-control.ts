import type { Exchange } from '../exchange/exchange.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import type { StepOutcome } from '../exchange/contracts/route-entry.js';
import type { IdentityFields } from './authentication/identity-fields.js';

/**
 * An access control that can be asked. One object serves all rules that name it, for as long as its content is the same; it
 * keeps no state of a request.
 */
export interface CompiledControl {
  /** The request headers in which it tells the backend who the caller is. */
  readonly identityFields?: IdentityFields;
  /** Whether it reads the caller or an identity header, and so has to run after authentication. */
  needsIdentity?(isIdentityHeader: (name: string) => boolean): boolean;
  /** Lets the request go on, answers it, or suspends it until somebody else has said something. */
  admit(exchange: Exchange): StepOutcome;
  /** Called when all controls that have it have let the request in: takes out what they needed and the backend must not see. */
  release?(exchange: Exchange): void;
  /** Changes what a client gets that was let in. */
  respond?(exchange: Exchange, head: ResponseHead): void;
  /** Nobody asks any more. */
  close?(): void;
}
