import { GRPC_CODES, isGrpcServerError } from '../../../../shared/formats/http/grpc-status.js';
import type { Failure } from './failure.js';
import { FieldList, type Fields } from '../message/fields.js';
import { PlainResponseHead, type RequestHead } from '../message/heads.js';

/** Maps the gateway's HTTP statuses to gRPC statuses: 12 unimplemented, 14 unavailable, 4 deadline exceeded, … */
const GRPC_STATUS: ReadonlyMap<number, number> = new Map([
  [400, 13],
  [401, 16],
  [403, 7],
  [404, 12],
  [413, 8],
  [429, 8],
  [500, 14],
  [502, 14],
  [503, 14],
  [504, 4],
]);

export interface GrpcOutcome {
  readonly code: number;
  /** The equivalent HTTP status. Metrics count the call under this status instead of 200. */
  readonly httpStatus: number;
}

const UNKNOWN = 2;

const OUTCOMES: ReadonlyMap<string, GrpcOutcome> = new Map(
  GRPC_CODES.map((_, code) => [String(code), { code, httpStatus: isGrpcServerError(code) ? 500 : 200 }]),
);

/** Undefined unless these headers or trailers have a `grpc-status`. */
export function grpcOutcomeIn(fields: Fields): GrpcOutcome | undefined {
  const status = fields.get('grpc-status');
  return status === undefined ? undefined : (OUTCOMES.get(status) ?? OUTCOMES.get(String(UNKNOWN)));
}

/**
 * The outcome of an error that the gateway generates. An expired client deadline counts as 200, like a
 * backend's DEADLINE_EXCEEDED, because the client chose it.
 */
export function grpcOutcomeOf(failure: Failure): GrpcOutcome {
  return {
    code: grpcCodeOf(failure),
    httpStatus: failure.cause === 'client-deadline' ? 200 : failure.status,
  };
}

function grpcCodeOf({ grpcCode, status }: Failure): number {
  return grpcCode ?? GRPC_STATUS.get(status) ?? UNKNOWN;
}

export function isGrpc(head: RequestHead): boolean {
  return head.fields.get('content-type')?.startsWith('application/grpc') ?? false;
}

/** The gateway's own error in the form of gRPC: a head that is also the trailers (Trailers-Only), without a body. */
export function grpcResponse(failure: Failure): PlainResponseHead {
  return new PlainResponseHead(
    200,
    new FieldList(['content-type', 'application/grpc', ...statusFields(failure)]),
  );
}

/**
 * Returns trailers that fail a gRPC call whose response has begun. They are better than a stream reset, which
 * clients report as INTERNAL and do not retry. Returns undefined for other requests, including untranslated
 * gRPC-Web, whose clients would take the response for complete.
 */
export function grpcTrailers(request: RequestHead, failure: Failure): FieldList | undefined {
  const isCall = request.method === 'POST' && request.acceptsTrailers;
  return isCall && /^application\/grpc(?:$|[+;])/.test(request.fields.get('content-type') ?? '')
    ? new FieldList(statusFields(failure))
    : undefined;
}

/** Clients percent-decode the message (gRPC over HTTP/2, Status-Message), and some fail at a bare `%`. */
function statusFields(failure: Failure): string[] {
  const message = failure.detail.toWellFormed().replaceAll(/[^ -$&-~]+/g, encodeURIComponent);
  return ['grpc-status', String(grpcCodeOf(failure)), 'grpc-message', message];
}
