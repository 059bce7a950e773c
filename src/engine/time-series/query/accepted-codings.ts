import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { preferredCodings } from '../../pipeline/exchange/message/content-codings.js';

/** The content codings for responses and for reading from backends, in order of preference. */
const CODINGS = ['zstd', 'gzip'] as const;
export type Coding = (typeof CODINGS)[number];

const NONE: readonly Coding[] = [];
const KEPT = 64;
/** Cached, because a client sends the same header each time. */
const known = new BoundedMap<readonly Coding[]>(KEPT);

/** Returns the codings that a client's Accept-Encoding allows (RFC 9110 §12.5.3), most preferred first. */
export function acceptedCodings(header: string | undefined): readonly Coding[] {
  if (header === undefined || header === '') return NONE;
  const found = known.get(header);
  if (found) return found;
  const accepted = preferredCodings(header, CODINGS);
  known.set(header, accepted);
  return accepted;
}
