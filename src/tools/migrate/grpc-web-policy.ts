import { policyProblemOf } from './conversion.js';
import type { SpecReader } from './spec-reader.js';

interface SourceOrigins {
  readonly origins: readonly string[];
  readonly allowsCookies: boolean;
  /** Without it, an entry such as `https://*.example.com` matches no origin. */
  readonly hasPatterns: boolean;
}

/** Turns gRPC-Web on for a rule. Cookies for every origin would let any site act for a user, so they are left out. */
export function addGrpcWeb(reader: SpecReader, { origins, allowsCookies, hasPatterns }: SourceOrigins): void {
  if (origins.includes('*')) {
    if (allowsCookies)
      reader.differs(
        'allowOrigins',
        'has "*", so other origins cannot send cookies: list those that need them',
      );
    reader.addPolicy({ grpcWeb: { allowOrigins: ['*'] } });
    return;
  }
  const isConvertible = (origin: string): boolean =>
    (hasPatterns || !origin.includes('*')) &&
    policyProblemOf({ grpcWeb: { allowOrigins: [origin] } }) === undefined;
  const { kept, lost = [] } = Object.groupBy(origins, (origin) => (isConvertible(origin) ? 'kept' : 'lost'));
  for (const origin of lost) reader.differs('allowOrigins', `has "${origin}", which is not converted`);
  reader.addPolicy({
    grpcWeb: kept ? { allowOrigins: kept, allowCredentials: allowsCookies || undefined } : {},
  });
}
