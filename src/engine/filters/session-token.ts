import { Signer } from './signer.js';

/** What a session is bound to. Times in ms since 1970. */
export interface Session {
  /** Sessions are per rule and not shared with others (GEP-1619). */
  readonly rule: string;
  /** The name of the backend, independent of its settings. */
  readonly upstream: string;
  /** `address:port`. */
  readonly endpoint: string;
  readonly createdAtMs: number;
  readonly usedAtMs: number;
}

export interface OpenedSession extends Session {
  /**
   * The token was signed with an older key that will be retired, so the client should get a new token for the same
   * session.
   */
  readonly isAging: boolean;
}

/**
 * Encodes sessions as tokens that clients carry. A token is readable, but cannot be forged or used for another rule.
 * Every replica with the same keys accepts it.
 */
export class SessionTokens extends Signer {
  seal({ rule, upstream, endpoint, createdAtMs, usedAtMs }: Session): string {
    const seconds = [createdAtMs, usedAtMs].map((ms) => Math.floor(ms / 1000));
    const content = Buffer.from(JSON.stringify([upstream, endpoint, ...seconds])).toString('base64url');
    return this.sign(content, rule);
  }

  /** Returns undefined unless the gateway issued the token for this rule. */
  open(token: string, rule: string): OpenedSession | undefined {
    const signed = this.verify(token, rule);
    const session = signed && parseContent(Buffer.from(signed.content, 'base64url').toString(), rule);
    return session && { ...session, isAging: signed.isAging };
  }
}

function parseContent(text: string, rule: string): Session | undefined {
  const parsed: unknown = JSON.parse(text);
  const [upstream, endpoint, created, used] = Array.isArray(parsed) ? Array.from<unknown>(parsed) : [];
  if (typeof upstream !== 'string' || typeof endpoint !== 'string') return undefined;
  if (typeof created !== 'number' || typeof used !== 'number') return undefined;
  return { rule, upstream, endpoint, createdAtMs: created * 1000, usedAtMs: used * 1000 };
}
