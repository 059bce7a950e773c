import type { SpecReader } from './spec-reader.js';

/** Turns gRPC-Web on for a rule. Cookies for every origin would let any site act for a user, so they are left out. */
export function addGrpcWeb(
  reader: SpecReader,
  allowOrigins: readonly string[] | undefined,
  allowsCookies: boolean,
): void {
  const isForAll = allowOrigins?.includes('*') === true;
  if (isForAll && allowsCookies)
    reader.differs(
      'allowOrigins',
      'has "*", so other origins cannot send cookies: list those that need them',
    );
  const allowCredentials = (allowsCookies && allowOrigins !== undefined && !isForAll) || undefined;
  reader.addPolicy({ grpcWeb: { allowOrigins, allowCredentials } });
}
