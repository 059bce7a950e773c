import type { ListenerNode } from './listener-node.js';
import type { Aged } from '../conflicts/aged.js';
import type { ObjectRef } from '../../apis/object-ref.js';
import type { WithIgnoredFields } from './unsupported-fields.js';

/** A ListenerSet whose parent is one of our Gateways (GEP-1713). */
export interface ListenerSetNode extends Aged, WithIgnoredFields {
  readonly ref: ObjectRef;
  readonly generation: number;
  /** `namespace/name` of the parent. */
  readonly gateway: string;
  /** Whether `spec.allowedListeners` of the parent allows it. */
  readonly allowed: boolean;
  readonly listeners: readonly ListenerNode[];
}
