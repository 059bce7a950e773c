/**
 * Tells an outage of an authentication service from its failure on one request. Only an outage fails open: a client could
 * otherwise skip the login by sending what the service cannot read.
 */
import type { AuthOutcome } from '../../../engine/pipeline/exchange/authentication/auth-service.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';

/** The lowest default limits among common servers: uWSGI's 4 KiB, which includes its own variables, and 100 fields. */
const USUAL_BYTES = 3 * 1024;
const USUAL_FIELDS = 64;
const USUAL_METHODS: ReadonlySet<string> = new Set([
  'GET',
  'HEAD',
  'POST',
  'PUT',
  'PATCH',
  'DELETE',
  'OPTIONS',
]);
const CONTROL_CHARACTER = /[^\t -~\u0080-\uffff]/;
const NOT_ASCII = /[^\t -~]/;

export function hasFailed(outcome: AuthOutcome): boolean {
  return !('fields' in outcome) || outcome.status >= 500 || outcome.status < 200;
}

export class OutageCheck {
  #probe: Promise<boolean> | undefined;

  /**
   * Whether the failure of a query was an outage. If the query may have caused it, a probe has to fail too.
   * @param probe sends a query without the client's method, path and headers, on a connection of its own.
   */
  async confirms(
    query: RequestHead,
    failure: AuthOutcome,
    probe: () => Promise<AuthOutcome>,
  ): Promise<boolean> {
    const fields = query.fields.toList().toFlat();
    const text = query.authority + fields.join('');
    // RFC 9110 §5.5: such a request is invalid, whatever the state of the service.
    if (CONTROL_CHARACTER.test(text)) return false;
    const isSmall = text.length <= USUAL_BYTES && fields.length / 2 <= USUAL_FIELDS;
    if (isSmall && USUAL_METHODS.has(query.method) && !NOT_ASCII.test(text) && !isRejection(failure))
      return true;
    return (this.#probe ??= probe().then((outcome) => {
      this.#probe = undefined;
      return hasFailed(outcome);
    }));
  }
}

/** Other 5xx statuses are believed: a service that has lost its database may still deny a probe, which has no session. */
function isRejection(failure: AuthOutcome): boolean {
  return 'fields' in failure ? failure.status === 501 || failure.status === 505 : failure.isDropped === true;
}
