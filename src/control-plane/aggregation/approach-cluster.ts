import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { chunksOf } from '../../shared/util/collections/collections.js';
import { changedKeys } from '../../shared/util/collections/differences.js';
import { updateMap } from '../../shared/util/collections/versioned-map.js';

/** The kinds of which a cluster has thousands of objects, with a batch size that takes a few ms. */
const SLICES = [
  ['Service', 500],
  ['EndpointSlice', 500],
  ['HTTPRoute', 20],
  ['GRPCRoute', 20],
] as const;
/** The limit per kind, because each step has a fixed cost. */
const MAX_STEPS = 250;

/**
 * Yields intermediate snapshots between two cluster snapshots, each with some more of the changed objects. An
 * incremental consumer uses them to process a large change in batches. The final snapshot covers the
 * remainder.
 */
export function* approach(before: ClusterSnapshot, after: ClusterSnapshot): Generator<ClusterSnapshot> {
  let cluster = after;
  for (const [kind] of SLICES) cluster = { ...cluster, [kind]: before[kind] };
  for (const [kind, atOnce] of SLICES) {
    const changed = [...changedKeys<unknown>(before[kind], after[kind])];
    const size = Math.max(atOnce, Math.ceil(changed.length / MAX_STEPS));
    for (const keys of chunksOf(changed, size).slice(0, -1)) {
      const changes = keys.map((key) => [key, after[kind].get(key)] as const);
      cluster = { ...cluster, [kind]: updateMap<unknown>(cluster[kind], changes) };
      yield cluster;
    }
    cluster = { ...cluster, [kind]: after[kind] };
  }
}
