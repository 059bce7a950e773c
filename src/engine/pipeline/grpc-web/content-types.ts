/** The media types of gRPC-Web (PROTOCOL-WEB.md), and the requests that have them. */
import { GRPC_PATH } from '../../../shared/formats/http/grpc-path.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { isPreflight } from '../filters/cors.js';

const GRPC_WEB = /^application\/grpc-web(-text)?(?=$|[+;, ])/i;
const GRPC_TYPE = 'application/grpc';

/** The text format is the binary one in base64. */
export type GrpcWebFormat = 'binary' | 'text';

/** Undefined unless the value of `Content-Type` or `Accept` begins with a type of gRPC-Web. */
export function formatOf(mediaType: string | undefined): GrpcWebFormat | undefined {
  const match = GRPC_WEB.exec(mediaType ?? '');
  if (!match) return undefined;
  return match[1] === undefined ? 'binary' : 'text';
}

/** `application/grpc-web-text+json` → `application/grpc+json`. Other types stay. */
export function toGrpcType(mediaType: string): string {
  return mediaType.replace(GRPC_WEB, GRPC_TYPE);
}

export function isGrpcType(mediaType: string): boolean {
  return /^application\/grpc(?:$|[+;])/.test(mediaType);
}

/** `application/grpc` → `application/grpc-web+proto`. */
export function toGrpcWebType(grpcType: string, format: GrpcWebFormat): string {
  const suffix = grpcType.slice(GRPC_TYPE.length) || '+proto';
  return (format === 'text' ? 'application/grpc-web-text' : 'application/grpc-web') + suffix;
}

/**
 * Whether the request is the preflight of a gRPC-Web call. A preflight does not tell the call's content type. An HTTPRoute
 * may serve other requests too, so there it must be for a method's path, and announce a header such as `x-grpc-web`.
 */
export function announcesGrpcWeb(request: RequestHead, isGrpcRoute: boolean): boolean {
  if (!isPreflight(request) || request.fields.get('access-control-request-method') !== 'POST') return false;
  if (isGrpcRoute) return true;
  // A rewrite may remove a prefix.
  const method = request.path.slice(0, request.queryStart).split('/').slice(-2).join('/');
  return GRPC_PATH.test(`/${method}`) && announcedHeaders(request).some((name) => /^(?:x-)?grpc-/.test(name));
}

/** The names in a preflight's `Access-Control-Request-Headers`. */
export function announcedHeaders({ fields }: RequestHead): readonly string[] {
  return fields
    .getAll('access-control-request-headers')
    .join()
    .toLowerCase()
    .split(/[\t ,]+/);
}
