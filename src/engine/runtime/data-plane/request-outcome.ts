/** Decides what a client got. The metrics, `status`, the dashboard and the tail all judge a request by this. */
import type { Outcome } from '../../../shared/telemetry/response-counters.js';
import { CLIENT_CLOSED, type ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';

const BAD_GATEWAY = 502;
/** A client that leaves sooner has cancelled its request, which says nothing about the backend. */
const MIN_WAIT_MS = 500;

/** The status that a request counts as. It is the status that was sent, unless the request failed behind that status. */
export function countedStatusOf(record: ExchangeRecord): number {
  const { grpc, status } = record;
  if (status === 0) return CLIENT_CLOSED;
  const equivalent = grpc && status === 200 ? grpc.httpStatus : status;
  return equivalent < 500 && isBrokenOff(record) ? BAD_GATEWAY : equivalent;
}

/** How long the client waited. A tunnel or an event stream stays open by design, so its wait ends with the headers. */
export function latencyMsOf({ isStream, startedAt, responseHeadAt, endedAt }: ExchangeRecord): number {
  return (isStream === true ? responseHeadAt : endedAt) - startedAt;
}

/**
 * Whether the source of the response failed after the headers were sent. A timeout does not count, because it is also
 * how quiet event streams and slow downloads end. Neither does a tunnel, which has no regular end.
 */
export function isBrokenOff({
  termination,
  status,
}: Pick<ExchangeRecord, 'termination' | 'status'>): boolean {
  return termination === 'upstream' && status >= 200;
}

/** What the request says about its backend. */
export function outcomeOf(record: ExchangeRecord, counted: number): Outcome | undefined {
  if (record.upstreamHeadAt > 0) return 'responded';
  if (hasGivenUp(record)) return 'unanswered';
  const isOwn = record.attempts === 0 && record.cause !== undefined && !isBrokenOff(record);
  return isOwn && counted >= 500 ? 'ownErrors' : undefined;
}

/** A request without an attempt counts too: it has waited in the backend's queue, or for another request's fetch. */
function hasGivenUp(record: ExchangeRecord): boolean {
  const hasLeft = record.status === 0 ? record.termination === 'client' : record.cause === 'client-deadline';
  if (!hasLeft || record.endedAt - (record.upstreamStartedAt || record.startedAt) < MIN_WAIT_MS) return false;
  // A backend may wait for the rest of an upload, and may send an event stream's headers only with its first event.
  return record.isRequestComplete === true && !record.request.fields.isExactly('accept', 'text/event-stream');
}
