/** The names of gRPC's status codes, by number. */
export const GRPC_CODES: readonly string[] = (
  'OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED ' +
  'RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS ' +
  'UNAUTHENTICATED'
).split(' ');

/** UNKNOWN, INTERNAL, UNAVAILABLE and DATA_LOSS: what HTTP would call 5xx, and no client can cause at will. */
export function isGrpcServerError(code: number): boolean {
  return code === 2 || (code >= 13 && code <= 15);
}
