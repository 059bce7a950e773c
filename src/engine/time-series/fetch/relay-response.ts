import type { ResultStatus } from '../../cache/cache-result.js';
import { applyPolicy } from '../../cache/semantics/received-fields.js';
import type { BackendResponse } from './backend-response.js';
import { addOwnCookies, type ClientQuery, forwardUncached } from '../query/client-query.js';
import { addRelayedResult } from '../respond/range-result.js';
import { sendBody } from '../respond/send-response.js';

/** Relays to this client the backend's response to another client, or to a partial query. */
export function relayResponse(
  client: ClientQuery,
  { status, fields: backendFields, body }: BackendResponse,
  result?: ResultStatus,
): void {
  const { exchange, plan } = client;
  const fields = backendFields.toList();
  addOwnCookies(client, fields);
  applyPolicy(plan, fields);
  exchange.cacheResult = addRelayedResult(plan, fields, status, result);
  if (!sendBody(client, { status, fields }, { bytes: body, coding: undefined }))
    forwardUncached(client, 'memory-budget');
}
