import { hash, randomBytes, timingSafeEqual } from 'node:crypto';

import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';
import type { Signer } from '../../../engine/pipeline/filters/signer.js';
import { normalisePath } from '../../../engine/base/http/normalise-path.js';
import {
  type Authenticator,
  type Denial,
  denial,
  type Verdict,
} from '../../../engine/pipeline/exchange/authentication/authenticator.js';
import { type MethodStep, onlyValue, quoted, usersOf } from '../authenticator.js';
import { IdentityFields } from '../../../engine/pipeline/exchange/message/identity-fields.js';
import type { DigestAuth } from './config.js';
import { UsedNonces, createNonceMemory } from './used-nonces.js';
import { Slot } from '../../../engine/pipeline/exchange/slot.js';

const LIFETIME_MS = 60_000;
const PURPOSE = 'digest nonce';

/**
 * Nonces that every replica accepts for a minute. A process accepts each nonce count only once (RFC 7616 section 5.5).
 */
export class Nonces {
  readonly #signer: Signer;
  readonly #used: UsedNonces;
  readonly #now: () => number;

  /** @param memory shared by the workers. */
  constructor(signer: Signer, memory: SharedArrayBuffer, now: () => number = Date.now) {
    this.#signer = signer;
    this.#used = new UsedNonces(memory);
    this.#now = now;
  }

  issue(): string {
    return this.#signer.sign(`${this.#now()}-${randomBytes(9).toString('base64url')}`, PURPOSE);
  }

  /** Returns false if the nonce was not issued by the gateway, has expired, or was already used with this count. */
  use(nonce: string, count: string): boolean {
    const content = this.#signer.verify(nonce, PURPOSE)?.content;
    const now = this.#now();
    if (content === undefined || Math.abs(now - parseInt(content, 10)) > LIFETIME_MS) return false;
    return this.#used.add(`${content} ${count}`, now);
  }
}

interface DigestOptions {
  readonly realm: string;
  /** User → MD5 of `user:realm:password`. */
  readonly users: ReadonlyMap<string, string>;
  readonly nonces: Nonces;
}

const PARAMETER = /[ ,]+([\w*-]+) *= *(?:"((?:[^"\\]|\\.)*)"|([^ ,"]+))/gy;

/** RFC 7616 with MD5, which is what htdigest files hold. An unknown user takes as long as a wrong password. */
export class DigestAuthenticator implements Authenticator {
  readonly identityFields = new IdentityFields([]);
  readonly #options: DigestOptions;
  readonly #nobody = randomBytes(16).toString('hex');
  /** A request that is checked again, after a snippet has rerouted it, is no replay. */
  readonly #allowed = new Slot<true>();

  constructor(options: DigestOptions) {
    this.#options = options;
  }

  readonly strip = ({ fields }: RequestHead): void => {
    if (/^digest /i.test(fields.get('authorization') ?? '')) fields.remove('authorization');
  };

  readonly stripOwn = (request: RequestHead): void => {
    const given = parametersOf(request.fields.get('authorization') ?? '');
    if (given('realm') === this.#options.realm) this.strip(request);
  };

  authenticate(exchange: AuthExchange): Verdict {
    const { request, originalMethod, originalPath } = exchange;
    const { users, nonces } = this.#options;
    const given = parametersOf(onlyValue(request.fields, 'authorization') ?? '');
    const user = Buffer.from(given('username'), 'latin1').toString();
    // Section 3.4.1.
    const expected = md5(
      users.get(user) ?? this.#nobody,
      ...['nonce', 'nc', 'cnonce'].map(given),
      'auth',
      md5(originalMethod, given('uri')),
    );
    const isRight = timingSafeEqual(
      hash('sha256', expected, 'buffer'),
      hash('sha256', given('response'), 'buffer'),
    );
    if (!isRight || !isSameTarget(given('uri'), originalPath)) return this.#challenge('');
    // Section 3.3: with `stale`, a browser retries without prompting its user.
    if (!this.#allowed.get(exchange) && !nonces.use(given('nonce'), given('nc')))
      return this.#challenge(', stale=true');
    this.#allowed.set(exchange, true);
    return {
      allowed: true,
      user,
      identity: [],
      principal: `password ${user}`,
      credentialHeader: 'authorization',
    };
  }

  #challenge(more: string): Denial {
    const { realm, nonces } = this.#options;
    const challenge = `Digest realm=${quoted(realm)}, qop="auth", algorithm=MD5, nonce="${nonces.issue()}"`;
    return denial(401, 'invalid username or password', challenge + more);
  }
}

function parametersOf(credentials: string): (name: string) => string {
  const parameters = new Map<string, string>();
  const list = /^digest /i.test(credentials) ? credentials.slice('digest'.length) : '';
  for (const [, name = '', text, token = ''] of list.matchAll(PARAMETER))
    parameters.set(name.toLowerCase(), text?.replace(/\\(.)/g, '$1') ?? token);
  return (name) => parameters.get(name) ?? '';
}

/** Section 3.4.6: credentials are for one resource. */
function isSameTarget(uri: string, path: string): boolean {
  const target = normalisePath(uri);
  return 'path' in target && target.path === path;
}

function md5(...parts: readonly string[]): string {
  return hash('md5', Buffer.from(parts.join(':'), 'latin1'));
}

export const digestStep: MethodStep<DigestAuth> = {
  isSelfContained: true,
  compile: ({ realm, users }, { signer, memory }) =>
    new DigestAuthenticator({ realm, users: usersOf(users), nonces: new Nonces(signer, memory) }),
  createMemory: createNonceMemory,
};
