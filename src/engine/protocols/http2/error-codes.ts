/** What the error code of a backend's RST_STREAM or GOAWAY means to operators and to gRPC clients. */
import { GRPC_CODES } from '../../../shared/formats/http/grpc-status.js';

/** RFC 9113 §7, by number. */
const NAMES: readonly string[] = (
  'NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED FRAME_SIZE_ERROR ' +
  'REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM INADEQUATE_SECURITY HTTP_1_1_REQUIRED'
).split(' ');

/**
 * Maps RST_STREAM codes to gRPC statuses ("gRPC over HTTP/2", Errors). Other codes become INTERNAL, except
 * REFUSED_STREAM, after which the request is sent again or fails like a refused connection.
 */
const GRPC_STATUS: Readonly<Record<string, string>> = {
  // The specification says INTERNAL, which clients do not retry. Node.js servers send NO_ERROR when they
  // close a connection, so use a retryable status.
  NO_ERROR: 'UNAVAILABLE',
  CANCEL: 'CANCELLED',
  ENHANCE_YOUR_CALM: 'RESOURCE_EXHAUSTED',
  INADEQUATE_SECURITY: 'PERMISSION_DENIED',
};

export function errorNameOf(code: number): string {
  return NAMES[code] ?? `code ${code}`;
}

export function grpcCodeOfReset(code: number): number {
  return GRPC_CODES.indexOf(GRPC_STATUS[errorNameOf(code)] ?? 'INTERNAL');
}
