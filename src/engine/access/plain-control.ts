import type { AccessControl, Authentication } from '../../ir/access-control.js';
import type { Revealed } from '../../util/revealed.js';

/** An access control as a worker has it: messages cannot carry a class that hides its text, so its secrets are bare. */
export type PlainControl = Exclude<AccessControl, Authentication> | PlainAuthentication;
export type PlainAuthentication = Revealed<Authentication>;
