import { exceptHeader, exceptWritten, restore, type Snapshot, type Withheld } from './request-edits.js';
import type { FieldList, Fields } from '../message/fields.js';
import { CREDENTIAL_HEADERS } from '../message/identity-fields.js';
import type { TrustLevel } from '../../../../shared/ir/request-order.js';

/** A step that reads more names, or a longer one, counts as having read all headers. */
const MAX_READS = 256;
const MAX_NAME_LENGTH = 256;

/** The request before and after a step. */
export interface Edit {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** Set if the step is a policy's TricksterFilter. */
  readonly policyOwner?: TrustLevel | undefined;
}

/** What steps have read before the last call of ExternalAuth. */
export class EarlyReads {
  /** A step has looked for the user, and found none. */
  missesUser = false;
  /** A step has iterated over the headers. */
  hasListed = false;
  /** The first value that was seen, by header. */
  readonly values = new Map<string, string>();
  #isFull = false;

  note(fields: Fields, name: string): void {
    if (this.values.has(name)) return;
    if (this.values.size >= MAX_READS || name.length > MAX_NAME_LENGTH) this.#isFull = true;
    else this.values.set(name, fields.getAll(name).join('\n'));
  }

  /** A loop sees only the headers that are there, so it takes no missing identity for granted. */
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

/** What the steps of a rule have read and changed. Only a rule whose steps interact keeps one. */
export class StepHistory {
  /** What prechecks have removed. */
  prechecked: Withheld | undefined = undefined;
  /** During the filters' regular steps, the part of it that no filter has written again. */
  unchecked: Withheld | undefined = undefined;
  /** The client's values of identity headers, which only the authentication service that returns them may get. */
  claims: FieldList | undefined = undefined;
  /** They undo the edits of Early steps. Latest first. */
  earlyUndos: readonly ((request: Snapshot) => void)[] = [];
  /** Latest first. */
  edits: readonly Edit[] = [];
  /** The headers that the rule's own filters have set or removed. A comparison would miss an equal value. */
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

  /** The filters run again in the next rule, and need the key that their precheck or Early run has removed. */
  leaveRule(request: Snapshot): void {
    if (this.prechecked) restore(request, this.prechecked);
    for (const undo of this.earlyUndos) undo(request);
    this.earlyUndos = [];
  }
}

export function historyOf(exchange: { history?: StepHistory | undefined }): StepHistory {
  return (exchange.history ??= new StepHistory());
}
