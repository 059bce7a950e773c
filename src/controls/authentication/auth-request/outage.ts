/**
 * Tells an outage of an authentication service from its failure on one request. Only an outage fails open: a client could
 * otherwise skip the login by sending what the service cannot read. An endpoint has an outage if it times out, or if it also
 * fails on a query that the failed request has no part in.
 */
import type { AuthOutcome } from '../../../engine/pipeline/exchange/authentication/auth-service.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';

export function hasFailed(outcome: AuthOutcome): boolean {
  return !('fields' in outcome) || outcome.status >= 500 || outcome.status < 200;
}

/** Sends the query again, or else an anonymous one, on a connection of its own. */
type Probe = (allowed: RequestHead | undefined) => Promise<AuthOutcome>;

/** A client must not be able to have a working service check another user's credentials without end. */
const MAX_REPEATS = 8;

export class OutageCheck {
  /** The last query that the service allowed. A service that has lost its database still denies an anonymous one. */
  #allowed: RequestHead | undefined;
  #repeats = 0;
  /** The probes in progress, by endpoint. */
  readonly #probes = new Map<string | undefined, Promise<boolean>>();

  recordAllowed(query: RequestHead): void {
    if (this.#allowed && hasCredentials(this.#allowed) && !hasCredentials(query)) return;
    this.#allowed = query;
    this.#repeats = 0;
  }

  async confirms(failure: AuthOutcome, endpoint: string | undefined, probe: Probe): Promise<boolean> {
    if (!('fields' in failure) && failure.isDropped !== true) return true;
    const result =
      this.#probes.get(endpoint) ?? this.#run(probe).finally(() => this.#probes.delete(endpoint));
    this.#probes.set(endpoint, result);
    return result;
  }

  async #run(probe: Probe): Promise<boolean> {
    const allowed = this.#allowed;
    const isOutage = hasFailed(await probe(allowed));
    if (!isOutage && this.#allowed === allowed && ++this.#repeats >= MAX_REPEATS) this.#allowed = undefined;
    return isOutage;
  }
}

function hasCredentials({ fields }: RequestHead): boolean {
  return fields.has('cookie') || fields.has('authorization');
}
