import type { Exchange } from '../exchange/exchange.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import type { StepOutcome } from '../exchange/contracts/step-outcome.js';
import type { IdentityFields } from './authentication/identity-fields.js';

/**
 * A compiled access control. One object serves all rules that refer to it while its content is unchanged. It
 * keeps no per-request state.
 */
export interface CompiledControl {
  /** The request headers in which it tells the backend who the caller is. */
  readonly identityFields?: IdentityFields;
  /** Whether it reads the caller or an identity header, and so has to run after authentication. */
  needsIdentity?(isIdentityHeader: (name: string) => boolean): boolean;
  /** Allows the request, responds to it, or suspends it until an external check completes. */
  admit(exchange: Exchange): StepOutcome;
  /**
   * Called once all controls have allowed the request. Removes data that the control needed and the backend must not
   * see.
   */
  release?(exchange: Exchange): void;
  /** Changes the response to an allowed request. */
  respond?(exchange: Exchange, head: ResponseHead): void;
  /** Called when the control is no longer used. */
  close?(): void;
}
