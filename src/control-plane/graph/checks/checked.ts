import type { Message } from '../../../shared/causes/problem-message.js';

/**
 * The checks that need no other object.
 *
 * Each kind has one pure function in this folder. The kind's reconciler calls it once for each version of an object and
 * emits the result with the object. The graph calls it for objects that passed no reconciler: the input of `validate`
 * and `translate`, and the objects that an Ingress implies.
 */

export interface PolicyCheck {
  /** The message of Accepted=False with reason Invalid; undefined when the policy is valid. */
  readonly fault: Message | undefined;
}

/** An object that may carry the result of its kind's check. */
export type Checked<T, Result> = T & { readonly check?: Result };

/** The property is not enumerable, so a modified copy (`{ ...object }`) never carries an outdated result. */
export function withCheck<T extends object, Result>(object: T, check: Result): Checked<T, Result> {
  return Object.defineProperty({ ...object }, 'check', { value: check });
}
