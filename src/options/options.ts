import type { ClassParameters } from '../control-plane/graph/nodes/class-parameters.js';
import type { DecodedSections } from './schema.js';

/** What the product is run with: the configuration file, decoded and checked. Times are in ms, sizes in bytes. */
export interface Options extends DecodedSections {
  /** `kubernetes.defaults` over the built-in ones. */
  readonly classDefaults: ClassParameters;
}
