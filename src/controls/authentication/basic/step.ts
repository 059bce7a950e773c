import { hash, randomBytes } from 'node:crypto';

import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';
import { passwordFormatOf } from '../../../shared/formats/credentials/htpasswd.js';
import {
  type Authenticator,
  type Denial,
  denial,
  type Verdict,
} from '../../../engine/pipeline/exchange/authentication/authenticator.js';
import { type MethodStep, onlyValue, quoted, usersOf } from '../authenticator.js';
import { ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import { fieldValueOf, IdentityFields } from '../../../engine/pipeline/exchange/message/identity-fields.js';
import type { BasicAuth } from './config.js';
import type { PasswordVerifier } from './passwords/password-verifier.js';
import { verifyPassword } from './passwords/verify-password.js';

/** How long a correct password is cached, in ms. A changed user list creates a new authenticator. */
const RIGHT_MS = 5 * 60_000;
/** A client with a wrong password tends to retry it. */
const WRONG_MS = 10_000;
const MAX_REMEMBERED = 10_000;

export interface BasicOptions extends Omit<BasicAuth, 'type' | 'users'> {
  /** User → stored password. */
  readonly users: ReadonlyMap<string, string>;
  readonly verifier: PasswordVerifier;
  /** Returns a time in ms from an arbitrary origin. */
  readonly now: () => number;
}

interface PendingVerdict {
  readonly verdict: Promise<Verdict>;
  readonly exchanges: AuthExchange[];
}

/** User and password (RFC 7617). An unknown user takes as long as a known one with a wrong password. */
export class BasicAuthenticator implements Authenticator {
  readonly identityFields: IdentityFields;
  readonly strip: ((request: RequestHead) => void) | undefined;
  readonly stripOwn: ((request: RequestHead) => void) | undefined;
  readonly #options: BasicOptions;
  readonly #stored: readonly string[];
  readonly #isQuick: boolean;
  readonly #denial: Denial;
  readonly #key = randomBytes(32).toString('hex');
  // Two separate caches, so that guesses cannot evict correct passwords.
  readonly #right = new ExpiringMap<Verdict>(MAX_REMEMBERED);
  readonly #wrong = new ExpiringMap<Verdict>(MAX_REMEMBERED);
  /** A page with twenty images sends the same credentials twenty times at once. */
  readonly #pending = new Map<string, PendingVerdict>();

  constructor(options: BasicOptions) {
    const { userHeader, users, prompt, realm } = options;
    this.#options = options;
    this.identityFields = new IdentityFields(userHeader === undefined ? [] : [userHeader]);
    this.strip = options.forwardCredentials ? undefined : stripCredentials;
    const stripOwn = (request: RequestHead): void => {
      const user = credentialsOf(request.fields.get('authorization') ?? '')?.user;
      if (user !== undefined && users.has(user)) stripCredentials(request);
    };
    this.stripOwn = this.strip && stripOwn;
    this.#stored = [...users.values()];
    this.#isQuick = this.#stored.every(isQuick);
    const challenge = `Basic realm=${quoted(realm)}, charset="UTF-8"`;
    this.#denial = denial(401, 'invalid username or password', ...(prompt ? [challenge] : []));
  }

  authenticate(exchange: AuthExchange): Verdict | Promise<Verdict> {
    const given = onlyValue(exchange.request.fields, 'authorization');
    if (given === undefined) return this.#denial;
    // Neither the credentials nor a hash that could be brute-forced on another machine stays in memory.
    const key = hash('sha256', this.#key + given, 'base64');
    const now = this.#options.now();
    const known = this.#right.get(key, now) ?? this.#wrong.get(key, now);
    if (known) return known;
    const pending = this.#pending.get(key);
    pending?.exchanges.push(exchange);
    return pending?.verdict ?? this.#find(given, key, exchange);
  }

  #find(given: string, key: string, exchange: AuthExchange): Verdict | Promise<Verdict> {
    const credentials = credentialsOf(given);
    if (!credentials) return this.#denial;
    const { user, password } = credentials;
    const known = this.#options.users.get(user);
    const stored = known ?? this.#standInFor(user);
    if (stored === undefined) return this.#denial;
    const settle = (isRight: boolean): Verdict => this.#settle(key, isRight && known !== undefined, user);
    if (this.#isQuick) return settle(verifyPassword(password, stored));
    const exchanges = [exchange];
    const isWaiting = (): boolean => exchanges.some(({ closed }) => !closed);
    const verdict = this.#options.verifier
      .verify(password, stored, { namespace: exchange.rule?.namespace ?? '', isWaiting })
      .then(settle, (): Verdict => denial(503, 'password verification is temporarily unavailable'))
      .finally(() => this.#pending.delete(key));
    this.#pending.set(key, { verdict, exchanges });
    return verdict;
  }

  /**
   * For an unknown user, picks the hash of an existing user, always the same one. Timing then does not reveal
   * which users exist, even in a list with several hash formats.
   */
  #standInFor(user: string): string | undefined {
    const number = hash('sha256', this.#key + user, 'buffer').readUInt32BE(0);
    return this.#stored[number % this.#stored.length];
  }

  #settle(key: string, isRight: boolean, user: string): Verdict {
    const now = this.#options.now();
    if (isRight) {
      const admission = this.#admissionOf(user);
      this.#right.set(key, admission, now + RIGHT_MS);
      return admission;
    }
    this.#wrong.set(key, this.#denial, now + WRONG_MS);
    return this.#denial;
  }

  #admissionOf(user: string): Verdict {
    const { userHeader } = this.#options;
    const value = fieldValueOf(user);
    return {
      allowed: true,
      user,
      principal: `password ${user}`,
      credentialHeader: 'authorization',
      identity: userHeader === undefined || value === undefined ? [] : [userHeader.toLowerCase(), value],
    };
  }
}

/** The header may have been replaced meanwhile with a value of another scheme. */
function stripCredentials({ fields }: RequestHead): void {
  if (/^basic /i.test(fields.get('authorization') ?? '')) fields.remove('authorization');
}

/** Verification takes microseconds, so it needs no other thread. */
function isQuick(stored: string): boolean {
  const format = passwordFormatOf(stored);
  return format === undefined || format === 'sha' || format === 'ssha';
}

function credentialsOf(given: string): { readonly user: string; readonly password: string } | undefined {
  const [, encoded] = /^basic +([\w+/=-]+)$/i.exec(given) ?? [];
  if (encoded === undefined) return undefined;
  const text = Buffer.from(encoded, 'base64').toString('utf8');
  const colon = text.indexOf(':');
  const password = text.slice(colon + 1);
  return colon < 0 || password.length > MAX_PASSWORD_LENGTH
    ? undefined
    : { user: text.slice(0, colon), password };
}

/** Some hash formats take time that is quadratic in the password length. */
const MAX_PASSWORD_LENGTH = 1_024;

declare module '../../../engine/pipeline/access/compiled-control.js' {
  interface ControlServices {
    readonly passwords: PasswordVerifier;
  }
}

export const basicStep: MethodStep<BasicAuth> = {
  isSelfContained: true,
  compile: (method, { passwords }) =>
    new BasicAuthenticator({
      ...method,
      users: usersOf(method.users),
      verifier: passwords,
      now: () => performance.now(),
    }),
};
