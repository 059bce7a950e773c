import { messageOf } from '../../../shared/util/errors.js';
import type { Exchange } from '../../../engine/exchange/exchange.js';
import type { Admission } from '../authenticator.js';
import { ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import { type ClaimRules, claimText, exactClaimsOf, hasClaim, identityOf } from '../jwt/claims.js';
import { ProviderFailure } from './provider-failure.js';
import type { Provider, Tokens } from './provider.js';
import type { RefreshOwnership } from './refresh-ownership.js';
import {
  MAX_SESSION_LENGTH,
  type OwnCookies,
  sealedSessionOf,
  type SessionCookies,
} from './session-cookies.js';
import { joinIdToken, randomId, type Sealer, type Session, splitIdToken } from './session.js';
import { claimRefresh, type RefreshOutcome, type SharedRefreshes } from './shared-refreshes.js';

/** Opened cookies are found by their last characters, because hashing a whole cookie takes over a microsecond. */
const KEY_LENGTH = 32;

export interface SessionOptions extends ClaimRules {
  readonly sessionLifetimeMs: number;
  readonly forwardAccessToken: boolean;
  readonly replica: string;
  readonly cookies: SessionCookies;
  readonly sealer: Sealer<Session>;
  readonly provider: Pick<Provider, 'refresh'>;
  readonly ownership: RefreshOwnership;
  readonly refreshes: SharedRefreshes;
  readonly claimMemory: SharedArrayBuffer;
  readonly onWarning: (problem: string) => void;
  /** In ms since 1970. */
  readonly now: () => number;
}

export interface OpenSession {
  readonly session: Session;
  /** Undefined if the user lacks a required claim. */
  readonly admission: Admission | undefined;
  /** `Set-Cookie` values for the response. */
  readonly cookies?: readonly string[];
}

const OWNER_COOKIE = 'owner';
const MAX_REMEMBERED = 4_000;
/** The share of its lifetime after which an access token is refreshed. */
const REFRESH_AFTER = 0.75;

/** Creates, opens and refreshes the sessions of one policy. */
export class Sessions {
  readonly #options: SessionOptions;
  /** By the first cookie, which holds the authentication tag of the whole. Decrypting costs far more than a request. */
  readonly #opened = new ExpiringMap<{ readonly cookie: string; readonly opened: OpenSession }>(
    MAX_REMEMBERED,
  );

  constructor(options: SessionOptions) {
    this.#options = options;
  }

  /** The cookies of a new session. Throws a {@link ProviderFailure} if it does not fit. */
  create(exchange: Exchange, tokens: Tokens): readonly string[] {
    const { cookies, sessionLifetimeMs, now } = this.#options;
    const sealed = this.#seal(tokens, {
      idToken: splitIdToken(tokens.idToken ?? ''),
      endsAtMs: now() + sessionLifetimeMs,
    });
    return cookies.writeSession(exchange, sealed, sessionLifetimeMs);
  }

  /** The session in the cookies, without refreshing it. */
  find(own: OwnCookies): OpenSession | undefined {
    const first = own.get('0');
    if (first === undefined) return undefined;
    const known = this.#opened.get(first.slice(-KEY_LENGTH), this.#options.now());
    if (known?.cookie === first) return known.opened;
    const opened = this.#open(sealedSessionOf(own));
    if (!opened) return undefined;
    // A copy, because a slice would keep the whole Cookie header alive.
    const cookie = Buffer.from(first, 'latin1').toString('latin1');
    this.#opened.set(cookie.slice(-KEY_LENGTH), { cookie, opened }, opened.session.endsAtMs);
    return opened;
  }

  /** Refreshes the session if that is due. Undefined if it has ended. */
  current(
    exchange: Exchange,
    own: OwnCookies,
    open: OpenSession,
  ): OpenSession | Promise<OpenSession | undefined> | undefined {
    const { cookies, ownership, refreshes, claimMemory, now } = this.#options;
    const { id, refreshToken, refreshAtMs, expiresAtMs, endsAtMs } = open.session;
    const nowMs = now();
    if (nowMs < refreshAtMs || refreshToken === undefined) return open;
    const known = refreshes.outcomeOf(id);
    if (known) return this.#after(known, { exchange, own, open, isKnown: true });
    const { isOwner, offer } = ownership.of(open.session, own.get(OWNER_COOKIE), nowMs);
    if (offer !== undefined)
      return { ...open, cookies: [cookies.write(exchange, OWNER_COOKIE, offer, endsAtMs - nowMs)] };
    if (!isOwner) return open;
    if (claimRefresh(claimMemory, id, nowMs)) void this.#refresh(open.session, refreshToken);
    else if (nowMs < expiresAtMs) return open;
    // The request's head is not valid after the client has left.
    return refreshes
      .wait(id)
      .then((outcome) =>
        exchange.closed ? open : this.#after(outcome, { exchange, own, open, isKnown: false }),
      );
  }

  #after(
    outcome: RefreshOutcome,
    {
      exchange,
      own,
      open,
      isKnown,
    }: {
      readonly exchange: Exchange;
      readonly own: OwnCookies;
      readonly open: OpenSession;
      readonly isKnown: boolean;
    },
  ): ReturnType<Sessions['current']> {
    // While the provider is down, existing sessions continue.
    if (outcome.type === 'unavailable') return open;
    const next = outcome.type === 'refreshed' ? this.#open(outcome.sealed) : undefined;
    if (outcome.type === 'ended' || !next) return undefined;
    const { cookies, now } = this.#options;
    const renewed = {
      ...next,
      cookies: cookies.writeSession(exchange, outcome.sealed, next.session.endsAtMs - now()),
    };
    // An old cookie must not outlive the refreshes that followed it.
    return isKnown ? this.current(exchange, own, renewed) : renewed;
  }

  async #refresh(session: Session, refreshToken: string): Promise<void> {
    const { provider, refreshes, onWarning } = this.#options;
    try {
      const tokens = await provider.refresh(refreshToken);
      const idToken = tokens.idToken === undefined ? session.idToken : splitIdToken(tokens.idToken);
      // OpenID Connect Core section 12.2.
      const isSameUser = subjectOf(idToken) === subjectOf(session.idToken);
      const sealed = this.#seal(
        { ...tokens, refreshToken: tokens.refreshToken ?? refreshToken },
        { ...session, idToken },
      );
      refreshes.publish(session.id, isSameUser ? { type: 'refreshed', sealed } : { type: 'ended' });
    } catch (error) {
      const { status, code } = ProviderFailure.of(error);
      if (code !== 'invalid_grant') onWarning(`cannot refresh a session: ${messageOf(error)}`);
      refreshes.publish(session.id, { type: status === 503 ? 'unavailable' : 'ended' });
    }
  }

  #seal(
    { accessToken, refreshToken, lifetimeMs }: Tokens,
    { idToken, endsAtMs }: Pick<Session, 'idToken' | 'endsAtMs'>,
  ): string {
    const { forwardAccessToken, replica, sealer, now } = this.#options;
    const expiresAtMs = now() + lifetimeMs;
    const sealed = sealer.seal({
      id: randomId(),
      idToken,
      accessToken: forwardAccessToken ? accessToken : undefined,
      refreshToken,
      refreshAtMs: now() + lifetimeMs * REFRESH_AFTER,
      expiresAtMs,
      endsAtMs: forwardAccessToken && refreshToken === undefined ? Math.min(endsAtMs, expiresAtMs) : endsAtMs,
      replica,
    });
    if (sealed.length <= MAX_SESSION_LENGTH) return sealed;
    throw new ProviderFailure(
      502,
      'The tokens are too large for a session cookie. Request fewer claims or groups.',
    );
  }

  #open(sealed: string): OpenSession | undefined {
    const { sealer, requiredClaims, claimHeaders, userClaim, now } = this.#options;
    const session = sealer.open(sealed);
    if (!session || session.endsAtMs <= now()) return undefined;
    const claims = exactClaimsOf(joinIdToken(session.idToken));
    if (!requiredClaims.every((required) => hasClaim(claims, required)))
      return { session, admission: undefined };
    const { accessToken } = session;
    const admission: Admission = {
      allowed: true,
      user: claimText(claims, userClaim) ?? '',
      identity: identityOf(claims, claimHeaders),
      principal: JSON.stringify(['token', claims.iss, claimText(claims, 'sub')]),
      claim: (name) => claimText(claims, name),
      ...(accessToken !== undefined &&
        this.#options.forwardAccessToken && {
          authorization: `Bearer ${accessToken}`,
          credentialHeader: 'authorization',
        }),
    };
    return { session, admission };
  }
}

function subjectOf(idToken: Session['idToken']): string | undefined {
  return claimText(exactClaimsOf(joinIdToken(idToken)), 'sub');
}
