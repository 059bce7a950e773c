import type { CachePurge } from '../apis/infra/cache-purge.js';
import { keyOf } from '../apis/meta.js';
import { objectRefOf } from '../apis/object-ref.js';
import type { HeldStatus } from '../status/status-store.js';
import { compareText } from '../../shared/util/collections/collections.js';
import type { ReplicaResult } from './purge-report.js';
import { evaluate, timeOf, withLine, withVerdict } from './purge-status.js';

const REPLICA = 'this process';

/**
 * The results of CachePurges in this process, for queries to it. With objects from files, there is no other
 * status.
 */
export class OwnResults {
  readonly #held = new Map<string, HeldStatus>();

  record(purge: CachePurge, result: ReplicaResult, nowMs: number): void {
    const published = withLine({}, { name: REPLICA, time: timeOf(nowMs), ...result });
    const status = withVerdict(published, evaluate(published, [REPLICA], purge.spec.soft), nowMs);
    const { generation = 1 } = purge.metadata;
    this.#held.set(keyOf(purge), { object: objectRefOf('CachePurge', purge), generation, status });
  }

  /** Others are gone. */
  retain(keys: { readonly has: (key: string) => boolean }): void {
    for (const key of this.#held.keys()) if (!keys.has(key)) this.#held.delete(key);
  }

  list(): readonly HeldStatus[] {
    return [...this.#held].sort(([a], [b]) => compareText(a, b)).map(([, held]) => held);
  }
}
