import type { Snapshot } from './request-edits.js';
import type { FieldList, Fields } from '../message/fields.js';
import { CREDENTIAL_HEADERS } from '../message/identity-fields.js';
import { Slot, type SlotOwner } from '../slot.js';

/**
 * Bounds on the recorded header names. A step that reads more names, or a longer one, counts as having read
 * all headers.
 */
const MAX_READS = 256;
const MAX_NAME_LENGTH = 256;

/** The request before and after a step. */
export interface Edit {
  readonly before: Snapshot;
  readonly after: Snapshot;
}

/**
 * The headers that steps have read before the ExternalAuth of a backendRef. If the service then sets one of
 * them, the step has acted on an unverified value and the request fails.
 */
export class EarlyReads {
  /** A step has read the authenticated user before there was one. */
  missesUser = false;
  /** The value of each header when a step first read it. */
  readonly values = new Map<string, string>();
  #isFull = false;

  note(fields: Fields, name: string): void {
    if (this.values.has(name)) return;
    if (this.values.size >= MAX_READS || name.length > MAX_NAME_LENGTH) this.#isFull = true;
    else this.values.set(name, fields.getAll(name).join('\n'));
  }

  /**
   * Records that a step iterated over the headers. Only headers that are present count as read, because
   * iterating does not test for an absent identity header.
   */
  noteAll(fields: Fields, isNotedOnUse: (name: string) => boolean): void {
    fields.forEach((name) => {
      if (!CREDENTIAL_HEADERS.includes(name) && !isNotedOnUse(name)) this.note(fields, name);
    });
  }

  /** Whether a step has seen another value than the one in `fields`. */
  differs(fields: Fields, name: string): boolean {
    const seen = this.values.get(name);
    return seen === undefined ? this.#isFull : seen !== fields.getAll(name).join('\n');
  }
}

/**
 * Records what the steps of a rule have read and changed in a request. It exists only for rules whose steps
 * depend on each other's order.
 */
export class StepHistory {
  /**
   * The identity headers that the client sent. Each is passed only to the authentication service that sets
   * that header.
   */
  claims: FieldList | undefined = undefined;
  /** Functions that undo the edits of policies with `phase: Early`, latest first. */
  earlyUndos: readonly ((request: Snapshot) => void)[] = [];
  /** The request before and after each recorded step, latest first. */
  edits: readonly Edit[] = [];
  reads: EarlyReads | undefined = undefined;
  /** Where the running step's reads are recorded, if a backendRef has ExternalAuth. */
  watcher: EarlyReads | undefined = undefined;

  /**
   * Undoes `Early` edits when the request is rerouted. The filters run again in the new rule,
   * and need any credential that they removed.
   */
  leaveRule(request: Snapshot): void {
    for (const undo of this.earlyUndos) undo(request);
    this.earlyUndos = [];
  }
}

export const STEP_HISTORY = new Slot<StepHistory>();

export function historyOf(exchange: SlotOwner): StepHistory {
  return STEP_HISTORY.get(exchange) ?? STEP_HISTORY.set(exchange, new StepHistory());
}
