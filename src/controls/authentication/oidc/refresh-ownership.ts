import { ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import type { PolicyMemory } from './policy-memory.js';
import type { Sealer, Session } from './session.js';

/** Names the replica that will refresh a session, in place of the one that issued it. */
export interface Handover {
  readonly session: string;
  readonly replica: string;
  /** In ms since 1970. */
  readonly atMs: number;
}

/** `offer` is a handover to this replica, for the browser to keep. */
export interface Ownership {
  readonly isOwner: boolean;
  readonly offer?: string;
}

/** Responses with competing offers have reached the browser by then, and it has kept one. */
const SETTLE_MS = 2_000;
/** An owner that the browser has not reached for this long may be gone. */
const TIMEOUT_MS = 15_000;
/** A client that ignores this many offers, for this long, cannot put off the refresh any further. */
const MAX_DEFERRALS = 50;
const MAX_DEFERRAL_MS = 60_000;
const MAX_TRACKED = 10_000;
/** In a rolling update, the old replica still issues sessions for a while after its successor has started. */
const ROLLOUT_OVERLAP_MS = 120_000;

/**
 * Replicas share nothing but keys, yet only one may use a rotating refresh token. The browser's cookie jar decides: a replica
 * that is not the owner serves the session as it is and offers to take over in a cookie. Of parallel offers, the browser keeps one.
 */
export class RefreshOwnership {
  readonly #replica: string;
  readonly #startedAtMs: number;
  readonly #sealer: Sealer<Handover>;
  readonly #deferred = new ExpiringMap<{ readonly sinceMs: number; count: number }>(MAX_TRACKED);

  constructor(
    { replica, createdAtMs }: Pick<PolicyMemory, 'replica' | 'createdAtMs'>,
    sealer: Sealer<Handover>,
  ) {
    this.#replica = replica;
    this.#startedAtMs = createdAtMs;
    this.#sealer = sealer;
  }

  /** Whether the session dates from before this replica took over, so that its issuer has probably stopped. */
  isOrphan({ issuedAtMs }: Session, nowMs: number): boolean {
    const overlapEndMs = this.#startedAtMs + ROLLOUT_OVERLAP_MS;
    return issuedAtMs < (nowMs < overlapEndMs ? this.#startedAtMs : overlapEndMs);
  }

  of(session: Session, cookie: string | undefined, nowMs: number): Ownership {
    const { replica, atMs } = this.#handoverOf(session, cookie);
    const isOurs = replica === this.#replica;
    if ((isOurs && nowMs - atMs >= SETTLE_MS) || this.#isOverdue(session, nowMs)) return { isOwner: true };
    if (isOurs || nowMs - atMs < TIMEOUT_MS) return { isOwner: false };
    return {
      isOwner: false,
      offer: this.#sealer.seal({ session: session.id, replica: this.#replica, atMs: nowMs }),
    };
  }

  #handoverOf({ id, replica }: Session, cookie: string | undefined): Handover {
    const handover = cookie === undefined ? undefined : this.#sealer.open(cookie);
    return handover?.session === id ? handover : { session: id, replica, atMs: 0 };
  }

  #isOverdue({ id, endsAtMs }: Session, nowMs: number): boolean {
    const deferred = this.#deferred.get(id, nowMs) ?? { sinceMs: nowMs, count: 0 };
    this.#deferred.set(id, deferred, endsAtMs);
    return ++deferred.count > MAX_DEFERRALS && nowMs - deferred.sinceMs > MAX_DEFERRAL_MS;
  }
}
