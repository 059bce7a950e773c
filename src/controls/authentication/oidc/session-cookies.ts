import { hash } from 'node:crypto';

import type { Exchange } from '../../../engine/exchange/exchange.js';
import type { RequestHead } from '../../../engine/exchange/message/heads.js';

const PREFIX = 'trickster-oidc-';
/** Browsers keep 4,096 bytes per cookie, name included. */
const CHUNK_LENGTH = 3_800;
const MAX_CHUNKS = 8;
export const MAX_SESSION_LENGTH = CHUNK_LENGTH * MAX_CHUNKS;

/** The cookies of one policy in a request, by the rest of their names. */
export type OwnCookies = ReadonlyMap<string, string>;

/** Reads and writes the cookies of one policy. A session is split over the cookies `0`, `1`, …. */
export class SessionCookies {
  readonly #prefix: string;
  readonly #domain: string;

  constructor(policy: string, domain: string | undefined) {
    // With the domain in the name, a cookie from before a change of the domain cannot shadow the new one.
    this.#prefix = `${PREFIX}${hash('sha256', `${policy} ${domain ?? ''}`).slice(0, 8)}-`;
    this.#domain = domain === undefined ? '' : `; Domain=${domain}`;
  }

  read({ fields }: RequestHead): OwnCookies {
    const own = new Map<string, string>();
    for (const line of fields.getAll('cookie'))
      for (const part of line.split(';')) {
        const pair = part.trim();
        const equals = pair.indexOf('=');
        if (equals > 0 && pair.startsWith(this.#prefix))
          own.set(pair.slice(this.#prefix.length, equals), pair.slice(equals + 1));
      }
    return own;
  }

  /** A `Set-Cookie` value. `SameSite=Lax`, because the provider's redirect is a cross-site navigation. */
  write({ client }: Exchange, name: string, value: string, lifetimeMs: number): string {
    const maxAge = Math.max(0, Math.ceil(lifetimeMs / 1000));
    const secure = client.scheme === 'https' ? '; Secure' : '';
    return `${this.#prefix}${name}=${value}; Path=/${this.#domain}; Max-Age=${maxAge}; HttpOnly; SameSite=Lax${secure}`;
  }

  remove(exchange: Exchange, names: Iterable<string>): readonly string[] {
    return Array.from(names, (name) => this.write(exchange, name, '', 0));
  }

  /** Also removes the chunks that a longer session left. */
  writeSession(exchange: Exchange, sealed: string, lifetimeMs: number): readonly string[] {
    const count = Math.ceil(sealed.length / CHUNK_LENGTH);
    const chunks = Array.from({ length: count }, (_, index) => {
      const chunk = sealed.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH);
      return this.write(exchange, String(index), index === 0 ? `${count}.${chunk}` : chunk, lifetimeMs);
    });
    const stale = [...this.read(exchange.request).keys()].filter((name) => Number(name) >= count);
    return [...chunks, ...this.remove(exchange, stale)];
  }
}

/** Joins the chunks of a session. The first one starts with their number. */
export function sealedSessionOf(cookies: OwnCookies): string {
  const first = cookies.get('0') ?? '';
  const count = Math.min(Number(first.charAt(0)) || 0, MAX_CHUNKS);
  return Array.from({ length: count }, (_, index) =>
    index === 0 ? first.slice(2) : (cookies.get(String(index)) ?? ''),
  ).join('');
}

/** Removes the cookies of every OpenID Connect policy from a request. */
export function stripSessionCookies({ fields }: RequestHead): void {
  const header = fields.getAll('cookie').join(';');
  if (!header.includes(PREFIX)) return;
  const kept = header
    .split(';')
    .map((pair) => pair.trim())
    .filter((pair) => pair !== '' && !pair.startsWith(PREFIX));
  fields.remove('cookie');
  if (kept.length > 0) fields.add('cookie', kept.join('; '));
}
