/**
 * Predicts whether the first response for a key will be shared with a request whose credentials need the backend's consent.
 * If not, waiting for it would be in vain.
 */
import type { CachePlan } from '../cache-plan.js';
import type { CacheRequest } from '../cache-request.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

const MAX_GROUPS = 64;
const MAX_GROUP_LENGTH = 64;
/** A public response does not outweigh a personal one of its group for this long. */
const PERSONAL_MS = 120_000;

/** What the responses to requests with cookies under `RequirePublic` have shown. */
interface CookieHistory {
  hasOnlyShared: boolean;
  /** By group of URLs: 0 if its responses are shared, or else until when it counts as personal. */
  readonly groups: BoundedMap<number>;
}

export class SharingForecast {
  /** The plans under which a response to an authorized request was stored, as those of a registry are. */
  readonly #sharingPlans = new WeakSet<CachePlan>();
  /** Browsers send their cookies for public files and personal pages of one route alike, so its URLs are told apart. */
  readonly #histories = new WeakMap<CachePlan, CookieHistory>();

  expectsSharing({ requester, plan, exchange }: CacheRequest): boolean {
    if (requester.consent !== 'cookie') return !isAuthorized(requester) || this.#sharingPlans.has(plan);
    const history = this.#histories.get(plan);
    return history !== undefined && (history.hasOnlyShared || history.groups.get(groupOf(exchange)) === 0);
  }

  recordShared({ requester, plan, exchange }: CacheRequest, nowMs: number): void {
    if (requester.consent === 'cookie') {
      const { groups } = this.#historyOf(plan);
      const group = groupOf(exchange);
      if ((groups.get(group) ?? 0) <= nowMs) groups.set(group, 0);
    } else if (isAuthorized(requester)) this.#sharingPlans.add(plan);
  }

  recordRefused({ requester, plan, exchange }: CacheRequest, nowMs: number): void {
    if (requester.consent !== 'cookie') return;
    const history = this.#historyOf(plan);
    history.hasOnlyShared = false;
    history.groups.set(groupOf(exchange), nowMs + PERSONAL_MS);
  }

  #historyOf(plan: CachePlan): CookieHistory {
    let history = this.#histories.get(plan);
    if (!history)
      this.#histories.set(plan, (history = { hasOnlyShared: true, groups: new BoundedMap(MAX_GROUPS) }));
    return history;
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
