/**
 * What a UDP session has carried, which tells how likely it is to be needed again.
 * - `answered`: a query or two, and a reply to each, as in DNS.
 * - `unanswered`: datagrams that still wait for a reply, or that never get one, as in syslog.
 * - `ongoing`: more than that in both directions, or replies that nobody has asked for, as in a call or a video stream.
 */
type Traffic = 'answered' | 'unanswered' | 'ongoing';

/** A resolver sends its queries for IPv4 and IPv6 addresses from one port. */
const MAX_QUERIES = 2;
/** A session competes for room as if it had been active for this much longer, in ms. */
const CREDIT_MS: Readonly<Record<Traffic, number>> = { answered: 0, unanswered: 10_000, ongoing: 20_000 };
/**
 * A session is in use for this long after a datagram, in ms. It then gives way only if no session is idle, and never if it
 * is ongoing. What looks like an answered query may be the first step of a handshake.
 */
const IN_USE_MS: Readonly<Record<Traffic, number>> = { answered: 2_000, unanswered: 10_000, ongoing: 5_000 };
/** A busy session moves in its queue only this often. */
const PRECISION_MS = 250;

export interface SessionActivity {
  readonly sent: number;
  readonly received: number;
  /** The rest is maintained by the {@link EvictionOrder}. */
  traffic: Traffic;
  activeAt: number;
}

/** Decides which session of a listener gives way to a new one. Each operation takes constant time. */
export class EvictionOrder<S extends SessionActivity> {
  /** Each is ordered by `activeAt`. */
  readonly #queues: Readonly<Record<Traffic, Set<S>>> = {
    answered: new Set(),
    unanswered: new Set(),
    ongoing: new Set(),
  };

  /**
   * Called for each datagram of a session, in either direction. `now` must come from the clock: after an event-loop
   * stall, the timer wheel's cached time would make a busy session look idle.
   */
  touch(session: S, now: number): void {
    const traffic = trafficOf(session);
    if (traffic === session.traffic && now - session.activeAt < PRECISION_MS) return;
    this.delete(session);
    session.traffic = traffic;
    session.activeAt = now;
    this.#queues[traffic].add(session);
  }

  delete(session: S): void {
    this.#queues[session.traffic].delete(session);
  }

  /** Undefined if all sessions are busy, and the new one must give way. */
  next(now: number): S | undefined {
    let first: S | undefined;
    for (const [oldest] of Object.values(this.#queues)) {
      if (!oldest || (oldest.traffic === 'ongoing' && isInUse(oldest, now))) continue;
      if (!first || goesBefore(oldest, first, now)) first = oldest;
    }
    return first;
  }
}

function trafficOf({ sent, received }: SessionActivity): Traffic {
  if (received === 0) return 'unanswered';
  if (received > sent || sent > MAX_QUERIES) return 'ongoing';
  return received === sent ? 'answered' : 'unanswered';
}

function isInUse({ activeAt, traffic }: SessionActivity, now: number): boolean {
  return now - activeAt < IN_USE_MS[traffic];
}

function goesBefore(one: SessionActivity, other: SessionActivity, now: number): boolean {
  const isIdle = !isInUse(one, now);
  return isIdle === isInUse(other, now) ? isIdle : rankOf(one) < rankOf(other);
}

function rankOf({ activeAt, traffic }: SessionActivity): number {
  return activeAt + CREDIT_MS[traffic];
}
