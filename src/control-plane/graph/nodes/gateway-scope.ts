import type { Gateway } from '../../apis/gateway/gateway.js';
import type { ClassParameters } from './class-parameters.js';
import type { Scope } from '../context.js';

/** The scope of what belongs to one Gateway. */
export interface GatewayScope extends Scope {
  readonly gateway: Gateway;
  readonly parameters: ClassParameters;
}
