/**
 * Tells an outage of an authentication service from its failure on one request. Only an outage fails open: a client could
 * otherwise skip the login by sending what the service cannot read. A failure is an outage, unless the endpoint may have
 * been unable to read the query, and responds to an anonymous one.
 */
import type { AuthOutcome } from '../../../engine/pipeline/exchange/authentication/auth-service.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';

export function hasFailed(outcome: AuthOutcome): boolean {
  return !('fields' in outcome) || outcome.status >= 500 || outcome.status < 200;
}

/** Common servers read this much by default. */
const USUAL_BYTES = 8 * 1024;
const USUAL_FIELDS = 64;
/** uWSGI drops a query above 4 KiB, including its own variables. A proxy in front of it then responds with 502. */
const PROXIED_BYTES = 3 * 1024;
const CONTROL_CHARACTER = /[^\t -~\u0080-\uffff]/;

/** Other 5xx responses need no probe: a service that has lost its session store still denies an anonymous query. */
export function needsProbe(query: RequestHead, failure: AuthOutcome): boolean {
  if (!('fields' in failure)) return failure.isDropped === true;
  const { status } = failure;
  if (status < 200 || status === 501 || status === 505) return true;
  const fields = query.fields.toList().toFlat();
  const text = query.authority + query.path + fields.join('');
  const maxBytes = status === 502 ? PROXIED_BYTES : USUAL_BYTES;
  return text.length > maxBytes || fields.length / 2 > USUAL_FIELDS || CONTROL_CHARACTER.test(text);
}

export class OutageCheck {
  /** The probes in progress, by endpoint. */
  readonly #probes = new Map<string | undefined, Promise<AuthOutcome>>();

  /** @param probe sends an anonymous query on a connection of its own. */
  async confirms(endpoint: string | undefined, probe: () => Promise<AuthOutcome>): Promise<boolean> {
    const outcome = this.#probes.get(endpoint) ?? probe().finally(() => this.#probes.delete(endpoint));
    this.#probes.set(endpoint, outcome);
    return hasFailed(await outcome);
  }
}
