import type { FilterControl } from '../../../controls/filter/config.js';
import type { FilterProgram } from '../../../shared/ir/filter-program.js';
import type { Condition } from '../../apis/meta.js';
import type { ObjectRef } from '../../apis/object-ref.js';

/** A TricksterFilter with its references resolved and its source compiled. */
export interface TricksterFilterNode {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly accepted: Condition;
  /** Absent if the filter is not accepted. */
  readonly control?: FilterControl;
  /** Set while the filter is not accepted only because this program has yet to be compiled. */
  readonly uncompiled?: FilterProgram;
}
