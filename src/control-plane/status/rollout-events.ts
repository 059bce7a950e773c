import { parseObjectKey } from '../../shared/formats/object-keys.js';
import { type Upstream } from '../../shared/ir/upstream.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import type { List } from '../../shared/util/collections/list.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { objectRefOf } from '../apis/object-ref.js';
import { inOrder } from '../planning/event-set.js';
import type { PlannedEvent } from '../planning/events.js';

/** A replica that becomes the leader within this time still records the Event. */
const PLANNED_MS = 300_000;

type Services = Pick<ClusterSnapshot, 'Service'>;

/** Reports the versions that have left a Service. A translation knows no history, so this compares served configurations. */
export class RolloutEvents {
  #upstreams: List<Upstream> = [];
  /** By key of the upstream. */
  readonly #versions = new Map<string, readonly string[]>();
  readonly #events = new Map<string, { readonly event: PlannedEvent; readonly untilMs: number }>();

  of(upstreams: List<Upstream>, cluster: Services, nowMs: number): readonly PlannedEvent[] {
    const { removed, added } = listDifference(this.#upstreams, upstreams);
    this.#upstreams = upstreams;
    const updated = new Set(added.map(({ key }) => key));
    for (const { key } of removed) if (!updated.has(key)) this.#versions.delete(key);
    for (const upstream of added) this.#compare(upstream, cluster, nowMs);
    for (const [key, { untilMs }] of this.#events) if (untilMs <= nowMs) this.#events.delete(key);
    // A Service may be several upstreams.
    return inOrder([...this.#events.values()].map(({ event }) => event));
  }

  #compare({ key, versions = [] }: Upstream, { Service: services }: Services, nowMs: number): void {
    if (versions.length === 0) return;
    const before = this.#versions.get(key) ?? [];
    this.#versions.set(key, versions);
    // A version that returns and leaves again is reported again.
    if (versions.some((version) => !before.includes(version))) this.#events.delete(key);
    const gone = before.filter((version) => !versions.includes(version));
    const { kind, namespace, name } = parseObjectKey(key);
    const service = kind === 'Service' ? services.get(`${namespace}/${name}`) : undefined;
    if (gone.length === 0 || !service) return;
    const message = `Cached responses of ${describe(gone)} are stale, except immutable ones. The Service now runs ${describe(versions)}`;
    const object = objectRefOf('Service', service);
    this.#events.set(key, {
      event: { object, type: 'Normal', reason: 'CacheInvalidated', message },
      untilMs: nowMs + PLANNED_MS,
    });
  }
}

function describe(versions: readonly string[]): string {
  return versions.map((name) => (name === '' ? 'an unnamed version' : `version ${name}`)).join(' and ');
}
