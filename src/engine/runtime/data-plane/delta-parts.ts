import { chunksOf } from '../../../shared/util/collections/collections.js';
import type { ConfigurationDelta } from './configuration-delta.js';

/**
 * The sections that may have thousands of elements. A referenced section comes before those that refer to it.
 */
const LONG_SECTIONS = ['routes', 'virtualHosts', 'upstreams', 'certificates'] as const;
/** Few enough elements to deserialise or index within a ms or two. */
const FEW = 100;

/**
 * Splits a large delta into a sequence of small ones with the same result. A small delta is returned as the
 * only part.
 */
export function splitDelta(delta: ConfigurationDelta): readonly ConfigurationDelta[] {
  if (LONG_SECTIONS.every((name) => (delta[name]?.upserts.length ?? 0) <= FEW)) return [delta];
  const parts: ConfigurationDelta[] = [];
  let rest = delta;
  for (const name of LONG_SECTIONS) {
    const section = delta[name];
    if (!section) continue;
    for (const upserts of chunksOf<unknown>(section.upserts, FEW))
      parts.push({ [name]: { upserts, removals: [] } });
    rest = { ...rest, [name]: { upserts: [], removals: section.removals } };
  }
  return [...parts, rest];
}
