import { Signer } from './signer.js';

/** What a session is bound to. Times in ms since 1970. */
export interface Session {
  /** Sessions are per rule and not shared with others (GEP-1619). */
  readonly rule: string;
  /** Identifies the rule after `rule` has changed with its position. Tokens of earlier releases have none. */
  readonly id?: string;
  /** The name of the backend, independent of its settings. */
  readonly upstream: string;
  /** `address:port`. */
  readonly endpoint: string;
  readonly createdAtMs: number;
  readonly usedAtMs: number;
}

export interface OpenedSession extends Session {
  /**
   * The token was signed with an older key that will be retired, or lacks the rule's current `id`, so the client should
   * get a new token for the same session.
   */
  readonly isAging: boolean;
}

/**
 * Encodes sessions as tokens that clients carry. A token is readable, but cannot be forged or used for another rule.
 * Every replica with the same keys accepts it.
 */
export class SessionTokens extends Signer {
  /** Earlier releases ignore the last two members, so replicas of both share sessions during a rollout. */
  seal({ rule, id, upstream, endpoint, createdAtMs, usedAtMs }: Session): string {
    const seconds = [createdAtMs, usedAtMs].map((ms) => Math.floor(ms / 1000));
    const members = [upstream, endpoint, ...seconds, ...(id === undefined ? [] : [id, rule])];
    return this.sign(Buffer.from(JSON.stringify(members)).toString('base64url'), rule);
  }

  /** Returns undefined unless the gateway issued the token for this rule, or for one with this `id`. */
  open(token: string, rule: string, id?: string): OpenedSession | undefined {
    const [upstream, endpoint, created, used, givenId, givenRule] = membersOf(token);
    if (typeof upstream !== 'string' || typeof endpoint !== 'string') return undefined;
    if (typeof created !== 'number' || typeof used !== 'number') return undefined;
    const signed = this.verify(token, givenId === id && typeof givenRule === 'string' ? givenRule : rule);
    const times = { createdAtMs: created * 1000, usedAtMs: used * 1000 };
    return signed && { rule, upstream, endpoint, ...times, isAging: signed.isAging || givenId !== id };
  }
}

/** The token is not verified yet. */
function membersOf(token: string): readonly unknown[] {
  try {
    const parsed: unknown = JSON.parse(Buffer.from(token.split('.', 1)[0] ?? '', 'base64url').toString());
    return Array.isArray(parsed) ? parsed : [];
  } catch {
    return [];
  }
}
