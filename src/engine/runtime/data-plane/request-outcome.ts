/** Decides what a client got. `status`, the dashboard and the tail all judge a request by this. */
import type { Outcome } from '../../../shared/telemetry/response-counters.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';

/** 499 is what many proxies log if the client has disconnected before a response. */
export const CLIENT_CLOSED = 499;
const BAD_GATEWAY = 502;
/** A client that leaves sooner has cancelled its request, which says nothing about the backend. */
const MIN_WAIT_MS = 500;

/** The status that metrics count the request under. */
export function countedStatusOf({ grpc, status }: ExchangeRecord): number {
  if (grpc && status === 200) return grpc.httpStatus;
  return status === 0 ? CLIENT_CLOSED : status;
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

/** The status that health counts the request under. It differs from `counted` for a response that was broken off. */
export function healthStatusOf(record: ExchangeRecord, counted: number): number {
  return counted < 500 && isBrokenOff(record) ? BAD_GATEWAY : counted;
}

/** What the request says about its backend. */
export function outcomeOf(record: ExchangeRecord, counted: number): Outcome | undefined {
  if (healthStatusOf(record, counted) !== counted) return 'brokenOff';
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
