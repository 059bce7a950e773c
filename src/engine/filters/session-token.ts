import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

/** What a session is bound to. Times in ms since 1970. */
export interface Session {
  /** Sessions are per rule and not shared with others (GEP-1619). */
  readonly rule: string;
  /** Name of the backend, whatever its settings. */
  readonly upstream: string;
  /** `address:port`. */
  readonly endpoint: string;
  readonly createdAtMs: number;
  readonly usedAtMs: number;
}

export interface OpenedSession extends Session {
  /** Its key goes one day: the client should get another token for the same session. */
  readonly isAging: boolean;
}

/**
 * Sessions as tokens that clients carry: readable, but not to be forged or moved to another rule. Every replica with
 * the same keys understands them.
 */
export class SessionTokens {
  #current: Buffer;
  #earlier: readonly Buffer[] = [];

  /** @param key at least 32 random bytes; without it nobody else understands the tokens. */
  constructor(key: Buffer = randomBytes(32)) {
    this.#current = key;
  }

  /** From now on the first signs; tokens of the others stay good. */
  setKeys([current, ...earlier]: readonly [Buffer, ...Buffer[]]): void {
    this.#current = current;
    this.#earlier = earlier;
  }

  seal({ rule, upstream, endpoint, createdAtMs, usedAtMs }: Session): string {
    const seconds = [createdAtMs, usedAtMs].map((ms) => Math.floor(ms / 1000));
    const content = Buffer.from(JSON.stringify([upstream, endpoint, ...seconds])).toString('base64url');
    return `${content}.${sign(this.#current, rule, content).toString('base64url')}`;
  }

  /** Undefined when it was not made here, for this rule. */
  open(token: string, rule: string): OpenedSession | undefined {
    const [content = '', signature = '', ...rest] = token.split('.');
    const given = Buffer.from(signature, 'base64url');
    const isBy = (key: Buffer): boolean => isEqual(given, sign(key, rule, content));
    const isAging = !isBy(this.#current);
    if (rest.length > 0 || (isAging && !this.#earlier.some(isBy))) return undefined;
    const session = parseContent(Buffer.from(content, 'base64url').toString(), rule);
    return session && { ...session, isAging };
  }
}

function sign(key: Buffer, rule: string, content: string): Buffer {
  return createHmac('sha256', key).update(`${rule.length}:${rule}${content}`).digest();
}

function isEqual(one: Buffer, other: Buffer): boolean {
  return one.length === other.length && timingSafeEqual(one, other);
}

function parseContent(text: string, rule: string): Session | undefined {
  const parsed: unknown = JSON.parse(text);
  const [upstream, endpoint, created, used] = Array.isArray(parsed) ? Array.from<unknown>(parsed) : [];
  if (typeof upstream !== 'string' || typeof endpoint !== 'string') return undefined;
  if (typeof created !== 'number' || typeof used !== 'number') return undefined;
  return { rule, upstream, endpoint, createdAtMs: created * 1000, usedAtMs: used * 1000 };
}
