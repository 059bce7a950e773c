/**
 * Builds the request for the first call of ExternalAuth on a rule with TricksterFilters. It is a copy without the
 * values that the filters of policies have set.
 */
import { isVerifiedHeader } from '../../exchange/authentication/caller.js';
import {
  copyHeaders,
  hasSameValues,
  partsOf,
  removals,
  snapshotOf,
  withhold,
} from '../../exchange/steps/request-edits.js';
import type { PipelineExchange } from '../../exchange/exchange.js';
import { PlainRequestHead } from '../../exchange/message/heads.js';
import { CREDENTIAL_HEADERS } from '../../exchange/message/identity-fields.js';
import { checkpoint, revertHeaders } from './edits.js';
import { type Edit, historyOf } from '../../exchange/steps/step-history.js';

export function firstRequest(exchange: PipelineExchange): PlainRequestHead {
  const undo = checkpoint(exchange);
  revertAdditions(
    exchange,
    historyOf(exchange).edits.filter(({ policyOwner }) => policyOwner),
  );
  const request = PlainRequestHead.of(exchange.request);
  undo();
  return request;
}

/**
 * Reverts the values that the filters have added or changed. A value that they have removed is not restored,
 * unless it is a credential that only the route's own filters have edited.
 */
function revertAdditions(exchange: PipelineExchange, edits: readonly Edit[]): void {
  if (edits.length === 0) return;
  const { request, caller } = exchange;
  const { written } = historyOf(exchange);
  const current = snapshotOf(request);
  for (const edit of edits) {
    const before = partsOf(edit.before.path);
    const after = partsOf(edit.after.path);
    const path = partsOf(request.path)
      .map((part, index) => (part === after[index] ? before[index] : part))
      .join('');
    if (path !== request.path) request.path = path;
    revertHeaders(request.fields, edit, (name) => written.includes(name) || isVerifiedHeader(caller, name));
  }
  const reverted = snapshotOf(request);
  withhold(request, removals(reverted, current));
  const shown = CREDENTIAL_HEADERS.filter((name) =>
    edits.every(
      ({ policyOwner, before, after }) =>
        policyOwner === 'route' || hasSameValues(before.fields, after.fields, name),
    ),
  );
  copyHeaders(reverted.fields, request.fields, shown);
}
