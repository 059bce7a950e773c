/**
 * Keeps the credentials of a request from steps that are less trusted than the authenticator that reads them.
 *
 * Steps read the request as it is, so they need not know about this: before a step runs, the credentials above its level
 * are moved out of the request, and they are put back for a step that may see them.
 */
import { TRUST_LEVELS, type TrustLevel } from '../../../../shared/ir/request-order.js';
import { cookiePairsOf } from '../message/cookies.js';
import type { Fields } from '../message/fields.js';
import type { RequestHead } from '../message/heads.js';

export const READ_TOO_EARLY = 'a TricksterFilter reads the identity of an authentication that runs after it';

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

/** The parts of a request that are moved out of it. */
interface Withheld {
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly cookies: readonly string[];
  readonly parameters: readonly string[];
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
  readonly before: Snapshot;
  readonly parts: Withheld;
  readonly pending: PendingIdentity;
  isReadTooEarly: boolean;
}

type Snapshot = Pick<RequestHead, 'fields' | 'path'>;

const rankOf = (level: TrustLevel): number => TRUST_LEVELS.indexOf(level);

export class Credentials {
  readonly #exchange: CredentialHolder;
  readonly #sources = new Map<CredentialSource, TrustLevel>();
  /** The sources that count only until the request leaves the current rule. */
  readonly #temporary: CredentialSource[] = [];
  #level: TrustLevel = 'route';
  #withheld: Withheld | undefined = undefined;
  #reads: Set<string> | undefined = undefined;
  #isSealed = false;
  #concealed: Concealment | undefined = undefined;
  /** What concealed steps have put in the place of credentials, such as `Authorization` for the backend. */
  #replacements: Withheld | undefined = undefined;
  /** The request before and after each concealed step of the current rule, latest first. */
  #edits: (readonly [before: Snapshot, after: Snapshot])[] | undefined = undefined;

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
    this.undoEdits();
    for (const source of this.#temporary.splice(0)) this.#sources.delete(source);
    for (const [source, level] of this.#sources) if (level === 'route') this.#sources.delete(source);
  }

  /** For concealed filters that run again. They need the key again that they have checked and removed. */
  undoEdits(): void {
    this.#reads = undefined;
    if (!this.#edits) return;
    const level = this.#level;
    this.showTo('operator');
    for (const [before, after] of this.#edits) undo(this.#exchange.request, before, after);
    this.#edits = this.#replacements = undefined;
    this.showTo(level);
  }

  /** Restores the path from before the concealed filters. The query stays, because they may have removed a key from it. */
  undoPathEdits(): void {
    const { request } = this.#exchange;
    const first = this.#edits?.at(-1)?.[0];
    const target = first ? pathOf(first.path) + request.path.slice(request.queryStart) : request.path;
    if (target !== request.path) request.path = target;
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

  /** Shows all credentials until `verify` has its result. Only for built-in verifiers, which pass nothing on. */
  lend<T>(verify: () => T | Promise<T>): T | Promise<T> {
    if (!this.#withheld) return verify();
    const level = this.#level;
    const takeBack = (): void => {
      this.showTo(level);
    };
    this.showTo('operator');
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
    this.#concealed = { level, before, parts: difference(before, request), pending, isReadTooEarly: false };
    this.#applyReplacements();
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
    const { level, before, parts } = this.#concealed;
    this.#concealed = undefined;
    if (this.#isSealed) {
      restore(request, parts);
      return;
    }
    const edited = snapshotOf(request);
    this.#stripAll();
    for (const [name] of parts.headers) request.fields.remove(name);
    this.#replacements = difference(edited, request);
    restore(request, parts);
    (this.#edits ??= []).unshift([before, snapshotOf(request)]);
    this.showTo(level);
  }

  /** Removes all credentials for good: no authenticator follows, because the request is allowed or refused. */
  seal(): void {
    if (this.#isSealed || this.#exchange.closed) return;
    this.#isSealed = true;
    this.#level = 'route';
    this.#withheld = undefined;
    this.#stripAll();
    this.#applyReplacements();
  }

  #stripAll(): void {
    for (const source of this.#sources.keys()) this.#strip(source);
  }

  #applyReplacements(): void {
    if (this.#replacements) restore(this.#exchange.request, this.#replacements);
    this.#replacements = undefined;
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

function snapshotOf({ fields, path }: RequestHead): Snapshot {
  return { fields: fields.toList(), path };
}

/** Reverts the headers and query parameters that a step has changed. */
function undo(request: RequestHead, before: Snapshot, after: Snapshot): void {
  const names = new Set<string>();
  for (const { fields } of [before, after]) fields.forEach((name) => void names.add(name));
  for (const name of names) {
    const values = before.fields.getAll(name);
    if (values.join('\n') === after.fields.getAll(name).join('\n')) continue;
    request.fields.remove(name);
    for (const value of values) request.fields.add(name, value);
  }
  const added = difference(after, before).parameters;
  if (added.length > 0) {
    const kept = missing(parametersOf(request.path), added);
    request.path = pathOf(request.path) + (kept.length > 0 ? `?${kept.join('&')}` : '');
  }
  restore(request, { ...difference(before, after), headers: [], cookies: [] });
}

function difference(before: Snapshot, after: Snapshot): Withheld {
  const headers: [string, string][] = [];
  before.fields.forEach((name, value) => {
    if (name !== 'cookie' && !after.fields.has(name)) headers.push([name, value]);
  });
  return {
    headers,
    cookies: missing(cookiesOf(before.fields), cookiesOf(after.fields)),
    parameters:
      before.path === after.path ? [] : missing(parametersOf(before.path), parametersOf(after.path)),
  };
}

/** A header that a step has set in the meantime stays. */
function restore(request: RequestHead, { headers, cookies, parameters }: Withheld): void {
  const { fields, path } = request;
  for (const [name, value] of headers.filter(([one]) => !fields.has(one))) fields.add(name, value);
  if (cookies.length > 0) fields.set('cookie', [...cookiesOf(fields), ...cookies].join('; '));
  if (parameters.length > 0) request.path = `${path}${path.includes('?') ? '&' : '?'}${parameters.join('&')}`;
}

function missing(before: readonly string[], after: readonly string[]): readonly string[] {
  const kept = new Set(after);
  return before.filter((one) => !kept.has(one));
}

function cookiesOf(fields: Fields): readonly string[] {
  return cookiePairsOf(fields.getAll('cookie'));
}

function pathOf(target: string): string {
  return target.split('?', 1).join();
}

function parametersOf(path: string): readonly string[] {
  const at = path.indexOf('?');
  return at < 0 ? [] : path.slice(at + 1).split('&');
}
