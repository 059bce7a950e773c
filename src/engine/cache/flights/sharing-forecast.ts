/**
 * Predicts whether the first response for a key will be shared with a request whose credentials need the backend's consent.
 * If not, waiting for it would be in vain.
 */
import type { CachePlan } from '../cache-plan.js';
import type { CacheRequest } from '../cache-request.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

const MAX_GROUPS = 256;
const MAX_GROUP_LENGTH = 64;
/** A public response does not outweigh a personal one of its group for this long. */
const PERSONAL_MS = 120_000;
/** A fetch that takes this many times longer than the shared ones of its group may be a user's long poll. */
const PATIENCE_FACTOR = 4;
const MIN_PATIENCE_MS = 1_000;
/** How much of the patience that a slow response has earned remains after each faster one. */
const PATIENCE_DECAY = 0.9;
/** These are no long polls, and a slow backend needs their requests collapsed most. */
const STATIC_FILE =
  /\.(?:m?js|css|wasm|woff2?|ttf|png|jpe?g|gif|webp|avif|svg|ico|mp[34d]|m4[asv]|m3u8|ts|aac|webm|pdf|zip|t?gz)$/i;

/** What the responses to requests with cookies under `RequirePublic` have shown about a group of URLs. */
interface Group {
  readonly patienceMs: number;
  readonly personalUntilMs: number;
}

const UNKNOWN: Group = { patienceMs: 0, personalUntilMs: 0 };

export class SharingForecast {
  /** The plans under which a response to an authorized request was stored, as those of a registry are. */
  readonly #sharingPlans = new WeakSet<CachePlan>();
  /** Browsers send their cookies for public files and personal pages of one route alike, so its URLs are told apart. */
  readonly #groups = new WeakMap<CachePlan, BoundedMap<Group>>();

  /** How long another request's fetch is worth waiting for, in ms: from 0 to `Infinity`. */
  patienceOf({ requester, plan, exchange }: CacheRequest): number {
    if (requester.consent !== 'cookie')
      return !isAuthorized(requester) || this.#sharingPlans.has(plan) ? Infinity : 0;
    const name = groupOf(exchange);
    const groups = this.#groups.get(plan);
    const patienceMs = groups?.get(name)?.patienceMs;
    return groups && patienceMs !== 0 && STATIC_FILE.test(name) ? Infinity : (patienceMs ?? 0);
  }

  recordShared({ requester, plan, exchange }: CacheRequest, requestedAtMs: number, nowMs: number): void {
    if (requester.consent === 'cookie') {
      const groups = this.#groupsOf(plan);
      const name = groupOf(exchange);
      const before = groups.get(name) ?? UNKNOWN;
      if (before.personalUntilMs > nowMs) return;
      const earnedMs = PATIENCE_FACTOR * (nowMs - requestedAtMs);
      const patienceMs = Math.max(MIN_PATIENCE_MS, earnedMs, Math.floor(PATIENCE_DECAY * before.patienceMs));
      groups.set(name, { patienceMs, personalUntilMs: 0 });
    } else if (isAuthorized(requester)) this.#sharingPlans.add(plan);
  }

  recordRefused({ requester, plan, exchange }: CacheRequest, nowMs: number): void {
    if (requester.consent === 'cookie')
      this.#groupsOf(plan).set(groupOf(exchange), { patienceMs: 0, personalUntilMs: nowMs + PERSONAL_MS });
  }

  #groupsOf(plan: CachePlan): BoundedMap<Group> {
    let groups = this.#groups.get(plan);
    if (!groups) this.#groups.set(plan, (groups = new BoundedMap(MAX_GROUPS)));
    return groups;
  }
}

function isAuthorized({ consent, hasGatewayCredential }: CacheRequest['requester']): boolean {
  return hasGatewayCredential || consent !== undefined;
}

/** The top directory and the file extension: `/live/.ts` for `/live/a/1.ts?b`. */
function groupOf({ originalPath }: CacheRequest['exchange']): string {
  const [path = ''] = originalPath.split('?', 1);
  const directory = path.slice(0, path.indexOf('/', 1) + 1).slice(0, MAX_GROUP_LENGTH);
  return directory + (/\.[a-z\d]{1,8}$/i.exec(path)?.[0] ?? '');
}
