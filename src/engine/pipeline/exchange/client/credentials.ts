/**
 * Keeps the credentials of a request from steps that are less trusted than the authenticator that reads them.
 *
 * Steps read the request as it is, so they need not know about this: before a step runs, the credentials above its level
 * are moved out of the request, and they are put back for a step that may see them.
 */
import { TRUST_LEVELS, type TrustLevel } from '../../../../shared/ir/request-order.js';
import type { RequestHead } from '../message/heads.js';
import {
  difference,
  type Edit,
  exceptHeader,
  exceptWritten,
  restore,
  type Snapshot,
  snapshotOf,
  type Withheld,
  withhold,
} from './request-edits.js';

export const READ_TOO_EARLY =
  'a TricksterFilter or rate limit reads the identity of an authentication that runs after it';

const ALL_HEADERS = ':all';
/** A step that reads more names, or a longer one, counts as having read all headers. */
const MAX_READS = 256;
const MAX_NAME_LENGTH = 256;

/** Where an authenticator finds its credentials. */
export interface CredentialSource {
  /** Removes the credentials from a request. If absent, every step and the backend receive them. */
  readonly strip?: ((request: RequestHead) => void) | undefined;
  /**
   * Replaces `strip` where the authenticator does not run. It leaves credentials that are evidently not the authenticator's,
   * because the backend may have a login of its own there.
   */
  readonly stripOwn?: ((request: RequestHead) => void) | undefined;
  /** Removes them from a URL that is logged or reported to a service. */
  readonly hideInUrl?: ((url: string) => string) | undefined;
}

interface CredentialHolder {
  readonly request: RequestHead;
  readonly closed: boolean;
  redactUrl(redact: (url: string) => string): void;
}

/** What the authenticators after a step have yet to decide. */
export interface PendingIdentity {
  /** Whether an identity header may still have the client's value. */
  readonly isUnverified: (header: string) => boolean;
  /** Whether a later authenticator sets this header, or without one, the user. */
  readonly comesLater: (header?: string) => boolean;
}

interface Concealment {
  readonly level: TrustLevel;
  readonly parts: Withheld;
  readonly pending: PendingIdentity;
  isReadTooEarly: boolean;
}

const rankOf = (level: TrustLevel): number => TRUST_LEVELS.indexOf(level);

export class Credentials {
  /** What prechecks have removed, until the filters' regular steps have run. */
  prechecked: Withheld | undefined = undefined;
  /** During those steps, the part of it that no filter has written again. */
  unchecked: Withheld | undefined = undefined;
  /** The headers that the rule's own TricksterFilters have written since those of policies ran. */
  overwritten: Set<string> | undefined = undefined;
  /** The edits that a later guard of the current rule must not see, latest first. */
  edits: Edit[] | undefined = undefined;
  readonly #exchange: CredentialHolder;
  readonly #sources = new Map<CredentialSource, TrustLevel>();
  /** The sources that count only until the request leaves the current rule. */
  readonly #temporary: CredentialSource[] = [];
  #level: TrustLevel = 'route';
  #withheld: Withheld | undefined = undefined;
  #reads: Set<string> | undefined = undefined;
  #isSealed = false;
  #concealed: Concealment | undefined = undefined;

  constructor(exchange: CredentialHolder) {
    this.#exchange = exchange;
  }

  /** The level of the step that is running. */
  get level(): TrustLevel {
    return this.#level;
  }

  /** Takes effect with the next {@link showTo}. */
  claim(source: CredentialSource, level: TrustLevel): void {
    this.#sources.set(source, level);
  }

  /** Like {@link claim}, for the filters of a listener: it is not yet known which authenticators the route has. */
  claimUntilRouted({ strip, hideInUrl }: CredentialSource, level: TrustLevel): void {
    const source = { strip, hideInUrl };
    this.#temporary.push(source);
    this.claim(source, level);
  }

  /** Called when the request moves on to another rule. The authenticators of the route no longer concern it. */
  leaveRule(): void {
    // The filters run again, and need the key that they have removed.
    if (this.prechecked) restore(this.#exchange.request, this.prechecked);
    this.prechecked = this.unchecked = this.overwritten = this.edits = this.#reads = undefined;
    for (const source of this.#temporary.splice(0)) this.#sources.delete(source);
    for (const [source, level] of this.#sources) if (level === 'route') this.#sources.delete(source);
  }

  /** Leaves in the request exactly the credentials of this level and the lower ones. */
  showTo(level: TrustLevel): void {
    // A closed exchange's head may already belong to the next request of the connection.
    if (this.#isSealed || this.#exchange.closed) return;
    this.#level = level;
    const { request } = this.#exchange;
    if (this.#withheld) restore(request, this.#withheld);
    this.#withheld = undefined;
    let before: Snapshot | undefined;
    for (const [source, owner] of this.#sources) {
      if (!source.strip || rankOf(owner) <= rankOf(level)) continue;
      before ??= snapshotOf(request);
      this.#strip(source);
    }
    if (before) this.#withheld = difference(before, request);
  }

  /** Shows all that is hidden until `verify` has its result. Only for built-in verifiers, which pass nothing on. */
  lend<T>(verify: () => T | Promise<T>): T | Promise<T> {
    const { prechecked } = this;
    const exchange = this.#exchange;
    if ((!this.#withheld && !prechecked) || exchange.closed) return verify();
    const level = this.#level;
    const takeBack = (): void => {
      if (prechecked && !exchange.closed) withhold(exchange.request, prechecked);
      this.showTo(level);
    };
    this.showTo('operator');
    if (prechecked) restore(exchange.request, prechecked);
    const result = verify();
    if (result instanceof Promise) return result.finally(takeBack);
    takeBack();
    return result;
  }

  /** Until {@link reveal}, hides all credentials, and the identity headers that no authenticator has verified yet. */
  conceal(pending: PendingIdentity): void {
    const { request } = this.#exchange;
    const level = this.#level;
    this.showTo('operator');
    const before = snapshotOf(request);
    if (!this.#isSealed) this.#stripAll();
    before.fields.forEach((name) => {
      if (pending.isUnverified(name)) request.fields.remove(name);
    });
    this.#concealed = { level, parts: difference(before, request), pending, isReadTooEarly: false };
  }

  /** Called when a step finds no such header, or without one, no user. */
  noteAbsent(header?: string): void {
    if (this.#concealed?.pending.comesLater(header) === true) this.#concealed.isReadTooEarly = true;
  }

  /** Called when a step reads a header, or without one, all headers. */
  noteRead(header = ALL_HEADERS): void {
    if (this.#concealed?.pending.comesLater() !== true) return;
    const reads = (this.#reads ??= new Set());
    reads.add(reads.size < MAX_READS && header.length <= MAX_NAME_LENGTH ? header : ALL_HEADERS);
  }

  /** Called when a filter sets or deletes a header. A comparison would miss that if the value is the same. */
  noteWrite(header: string): void {
    this.overwritten?.add(header);
    this.unchecked &&= exceptHeader(this.unchecked, header);
  }

  /** Called before a filter sets the path and query. */
  noteUrlWrite(target: string): void {
    if (this.unchecked && this.unchecked.parameters.length > 0)
      this.unchecked = exceptWritten(this.unchecked, this.#exchange.request.path, target);
  }

  /** Whether a step has listed the headers before an authenticator could add its own. */
  get isListedTooEarly(): boolean {
    return this.#reads?.has(ALL_HEADERS) === true;
  }

  /** The current values of the headers that steps have read before an authenticator, for comparison. */
  earlyReads(): string {
    const reads = this.#reads;
    if (!reads) return '';
    const lines: string[] = [];
    this.#exchange.request.fields.forEach((name, value) => {
      if (reads.has(name) || reads.has(ALL_HEADERS)) lines.push(`${name}:${value}`);
    });
    return lines.sort().join('\n');
  }

  /** Whether the concealed step has taken a caller for anonymous who is not yet authenticated. */
  get isReadTooEarly(): boolean {
    return this.#concealed?.isReadTooEarly === true;
  }

  reveal(): void {
    if (!this.#concealed) return;
    const { request } = this.#exchange;
    const { level, parts } = this.#concealed;
    this.#concealed = undefined;
    restore(request, parts);
    this.showTo(level);
  }

  /** Removes all credentials for good: no authenticator follows, because the request is allowed or refused. */
  seal(): void {
    if (this.#isSealed || this.#exchange.closed) return;
    this.#isSealed = true;
    this.#level = 'route';
    this.#withheld = undefined;
    this.#stripAll();
  }

  #stripAll(): void {
    for (const source of this.#sources.keys()) this.#strip(source);
  }

  /** Removes every token from the URL as the client sent it, also those that the backend receives. */
  hideInUrl(): void {
    const exchange = this.#exchange;
    for (const { hideInUrl } of this.#sources.keys()) if (hideInUrl) exchange.redactUrl(hideInUrl);
  }

  #strip({ strip, hideInUrl }: CredentialSource): void {
    if (!strip) return;
    const exchange = this.#exchange;
    strip(exchange.request);
    if (hideInUrl) exchange.redactUrl(hideInUrl);
  }
}
