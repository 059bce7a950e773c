import type { AccessControl, Authentication } from '../../ir/access-control.js';
import type { Revealed } from '../../util/revealed.js';

/**
 * An access control in a worker. Messages cannot carry a class that hides its text, so its secrets are plain strings.
 */
export type PlainControl = Exclude<AccessControl, Authentication> | PlainAuthentication;
export type PlainAuthentication = Revealed<Authentication>;
