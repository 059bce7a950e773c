import type { ClassParameters } from '../control-plane/graph/nodes/class-parameters.js';
import type { DecodedSections } from './schema.js';

/** The configuration file, decoded and validated. Times are in ms, sizes in bytes. */
export interface Options extends DecodedSections {
  /** The built-in class parameters, overridden by `kubernetes.defaults`. */
  readonly classDefaults: ClassParameters;
}
