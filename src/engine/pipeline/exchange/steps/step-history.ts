import { exceptHeader, exceptWritten, restore, type Snapshot, type Withheld } from './request-edits.js';
import type { FieldList, Fields } from '../message/fields.js';
import { CREDENTIAL_HEADERS } from '../message/identity-fields.js';
import type { TrustLevel } from '../../../../shared/ir/request-order.js';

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
  /** If the step is a policy's TricksterFilter, the trust level of that policy's owner. */
  readonly policyOwner?: TrustLevel | undefined;
}

/**
 * The headers that steps have read before the rule's last ExternalAuth call. If the service then sets one of
 * them, the step has acted on an unverified value and the request fails.
 */
export class EarlyReads {
  /** A step has read the authenticated user before there was one. */
  missesUser = false;
  /** A step has iterated over the headers. */
  hasListed = false;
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
    this.hasListed = true;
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
   * The headers, cookies and query parameters, such as an API key, that filters removed when they ran ahead
   * of their regular position (a precheck).
   */
  prechecked: Withheld | undefined = undefined;
  /**
   * The part of `prechecked` that was restored for the filters' regular run, and that no filter has written
   * since. The request is refused if it still contains any of these values after that run, because the access
   * controls have not seen them.
   */
  unchecked: Withheld | undefined = undefined;
  /**
   * The identity headers that the client sent. Each is passed only to the authentication service that sets
   * that header.
   */
  claims: FieldList | undefined = undefined;
  /** Functions that undo the edits of policies with `phase: Early`, latest first. */
  earlyUndos: readonly ((request: Snapshot) => void)[] = [];
  /** The request before and after each recorded step, latest first. */
  edits: readonly Edit[] = [];
  /**
   * The headers that the rule's own filters have set or removed. They are recorded because comparing
   * snapshots would miss a header that was set to its existing value.
   */
  written: readonly string[] = [];
  /** The running step is one of the rule's own filters. */
  isListedStep = false;
  reads: EarlyReads | undefined = undefined;
  /** Where the running step's reads are recorded, if the rule has ExternalAuth. */
  watcher: EarlyReads | undefined = undefined;

  noteWrite(header: string): void {
    if (this.isListedStep && !this.written.includes(header)) this.written = [...this.written, header];
    this.unchecked &&= exceptHeader(this.unchecked, header);
  }

  noteUrlWrite(before: string, after: string): void {
    if (this.unchecked && this.unchecked.parameters.length > 0)
      this.unchecked = exceptWritten(this.unchecked, before, after);
  }

  /**
   * Undoes prechecks and `Early` edits when the request is rerouted. The filters run again in the new rule,
   * and need any credential that they removed.
   */
  leaveRule(request: Snapshot): void {
    if (this.prechecked) restore(request, this.prechecked);
    for (const undo of this.earlyUndos) undo(request);
    this.earlyUndos = [];
  }
}

export function historyOf(exchange: { history?: StepHistory | undefined }): StepHistory {
  return (exchange.history ??= new StepHistory());
}
