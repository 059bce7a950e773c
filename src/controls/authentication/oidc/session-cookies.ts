import { hash } from 'node:crypto';

import { trimOws } from '../../../shared/formats/http/white-space.js';
import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import {
  isLoginCookie,
  LOGIN_COOKIE_PREFIX as PREFIX,
  removeCookies,
} from '../../../engine/pipeline/exchange/message/cookies.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';

/** Browsers accept such a cookie only from its own host over https, so a sibling domain cannot plant one. */
const HOST_PREFIX = '__Host-';
const POLICY_COOKIE = new RegExp(`${PREFIX}([\\da-f]{8})-`, 'g');
/** Browsers keep 4,096 bytes per cookie, name included. */
export const CHUNK_LENGTH = 3_800;
const MAX_CHUNKS = 8;
export const MAX_SESSION_LENGTH = CHUNK_LENGTH * MAX_CHUNKS;
const HINT = 'hint-';

/** Cookie values by the part of their names that follows the policy's ID. */
type CookieValues = ReadonlyMap<string, string>;

/** The cookies of one policy in a request. */
export interface OwnCookies {
  /** The cookies with the names that a response to this request would use. */
  readonly current: CookieValues;
  /** The cookies without `__Host-`. The same as `current` where that prefix does not apply. */
  readonly unprefixed: CookieValues;
}

export interface CookieSettings {
  readonly cookieDomain?: string | undefined;
  readonly logoutPath: string;
}

/** Reads and writes the cookies of one policy. A session is split over the cookies `0`, `1`, …. */
export class SessionCookies {
  /** Identifies the policy in cookie names. */
  readonly id: string;
  readonly #prefix: string;
  readonly #hostPrefix: string;
  readonly #domain: string;
  readonly #logoutPath: string;

  constructor(policy: string, { cookieDomain, logoutPath }: CookieSettings) {
    // With the domain in the name, a cookie from before a change of the domain cannot shadow the new one.
    this.id = hash('sha256', `${policy} ${cookieDomain ?? ''}`).slice(0, 8);
    this.#prefix = `${PREFIX}${this.id}-`;
    this.#hostPrefix = HOST_PREFIX + this.#prefix;
    this.#domain = cookieDomain === undefined ? '' : `; Domain=${cookieDomain}`;
    this.#logoutPath = logoutPath;
  }

  read(exchange: AuthExchange): OwnCookies {
    const unprefixed = new Map<string, string>();
    const current = this.usesHostPrefix(exchange) ? new Map<string, string>() : unprefixed;
    for (const line of exchange.request.fields.getAll('cookie'))
      for (const part of line.split(';')) {
        const pair = trimOws(part);
        const equals = pair.indexOf('=');
        if (equals < 0) continue;
        if (pair.startsWith(this.#prefix))
          unprefixed.set(pair.slice(this.#prefix.length, equals), pair.slice(equals + 1));
        else if (current !== unprefixed && pair.startsWith(this.#hostPrefix))
          current.set(pair.slice(this.#hostPrefix.length, equals), pair.slice(equals + 1));
      }
    return { current, unprefixed };
  }

  /** The prefix requires `Secure` and forbids `Domain`. */
  usesHostPrefix({ client }: AuthExchange): boolean {
    return client.scheme === 'https' && this.#domain === '';
  }

  /** Returns a `Set-Cookie` value. */
  write(exchange: AuthExchange, name: string, value: string, lifetimeMs: number): string {
    const prefix = this.usesHostPrefix(exchange) ? this.#hostPrefix : this.#prefix;
    return this.#format(exchange, `${prefix}${name}=${value}; Path=/`, lifetimeMs);
  }

  remove(exchange: AuthExchange, names: Iterable<string>): readonly string[] {
    return Array.from(names, (name) => this.write(exchange, name, '', 0));
  }

  /** Removes the cookies that the request carries, except the one named `kept`. */
  removeAll(exchange: AuthExchange, { current, unprefixed }: OwnCookies, kept: string): readonly string[] {
    const prefixed = current === unprefixed ? [] : [...current.keys()];
    return [
      ...this.remove(
        exchange,
        prefixed.filter((name) => name !== kept),
      ),
      ...[...unprefixed.keys()]
        .filter((name) => name !== kept)
        .map((name) => this.#writeUnprefixed(exchange, name, '', 0)),
    ];
  }

  /** Also removes the chunks that a longer session, or one without the `__Host-` prefix, has left. */
  writeSession(
    exchange: AuthExchange,
    own: OwnCookies,
    sealed: string,
    lifetimeMs: number,
  ): readonly string[] {
    const chunks = chunksOf(sealed);
    const chunksFrom = (values: CookieValues, first: number): readonly string[] =>
      [...values.keys()].filter((name) => Number(name) >= first);
    const superseded = own.current === own.unprefixed ? [] : chunksFrom(own.unprefixed, 0);
    return [
      ...chunks.map((chunk, index) => this.write(exchange, String(index), chunk, lifetimeMs)),
      ...this.remove(exchange, chunksFrom(own.current, chunks.length)),
      ...superseded.map((name) => this.#writeUnprefixed(exchange, name, '', 0)),
    ];
  }

  /** Stores the ID token for `id_token_hint`. Browsers send these cookies to the logout path only. */
  writeHint(exchange: AuthExchange, sealed: string, lifetimeMs: number): readonly string[] {
    return chunksOf(sealed).map((chunk, index) =>
      this.#writeUnprefixed(exchange, `${HINT}${index}`, chunk, lifetimeMs),
    );
  }

  #writeUnprefixed(exchange: AuthExchange, name: string, value: string, lifetimeMs: number): string {
    const path = name.startsWith(HINT) ? this.#logoutPath : '/';
    return this.#format(exchange, `${this.#prefix}${name}=${value}; Path=${path}`, lifetimeMs);
  }

  /** `SameSite=Lax`, because the provider's redirect is a cross-site navigation. */
  #format({ client }: AuthExchange, cookie: string, lifetimeMs: number): string {
    const maxAge = Math.max(0, Math.ceil(lifetimeMs / 1000));
    const secure = client.scheme === 'https' ? '; Secure' : '';
    return `${cookie}${this.#domain}; Max-Age=${maxAge}; HttpOnly; SameSite=Lax${secure}`;
  }
}

/** The first chunk starts with the number of chunks. */
function chunksOf(sealed: string): readonly string[] {
  const count = Math.ceil(sealed.length / CHUNK_LENGTH);
  return Array.from({ length: count }, (_, index) => {
    const chunk = sealed.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH);
    return index === 0 ? `${count}.${chunk}` : chunk;
  });
}

export function joinChunks(values: CookieValues, prefix = ''): string {
  const first = values.get(`${prefix}0`) ?? '';
  const count = Math.min(Number(first.charAt(0)) || 0, MAX_CHUNKS);
  return Array.from({ length: count }, (_, index) =>
    index === 0 ? first.slice(2) : (values.get(`${prefix}${index}`) ?? ''),
  ).join('');
}

export function sealedHintOf({ unprefixed }: OwnCookies): string {
  return joinChunks(unprefixed, HINT);
}

/** The IDs of the policies that have cookies in a request. */
export function policyIdsOf({ fields }: RequestHead): ReadonlySet<string> {
  const header = fields.getAll('cookie').join(';');
  return new Set(Array.from(header.matchAll(POLICY_COOKIE), ([, id = '']) => id));
}

/** Removes the cookies of every OpenID Connect policy from a request. */
export function stripSessionCookies({ fields }: RequestHead): void {
  if (!fields.getAll('cookie').some((line) => line.includes(PREFIX))) return;
  removeCookies(fields, isLoginCookie);
}

/** RFC 6265 section 5.1.3. */
export function isInDomain(host: string, domain: string | undefined): boolean {
  return domain !== undefined && `.${host}`.endsWith(`.${domain}`);
}
