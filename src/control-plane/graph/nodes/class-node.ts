import type { Condition } from '../../apis/meta.js';
import type { ClassParameters } from './class-parameters.js';
import type { ObjectRef } from '../../apis/object-ref.js';
import type { WithIgnoredFields } from './unsupported-fields.js';

/** A GatewayClass that this controller manages. */
export interface ClassNode extends WithIgnoredFields {
  readonly name: string;
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly accepted: Condition;
  /** Absent when the class has bad parameters: its Gateways are not served. */
  readonly parameters?: ClassParameters;
}
