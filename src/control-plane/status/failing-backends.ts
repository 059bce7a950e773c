import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { objectRefOf } from '../apis/object-ref.js';
import type { UpstreamHealth } from '../../shared/ir/endpoint-health.js';
import { warning, type PlannedEvent } from '../planning/events.js';
import { inOrder } from '../planning/event-set.js';

/** A Warning on each Service that has no healthy endpoint left. */
export function failingBackendEvents(
  impaired: readonly UpstreamHealth[],
  { Service: services }: Pick<ClusterSnapshot, 'Service'>,
): readonly PlannedEvent[] {
  const events = impaired.flatMap(({ upstream, endpoints, out }) => {
    const { namespace, name, section: port = '' } = parseObjectKey(upstream);
    const service = services.get(`${namespace}/${name}`);
    if (!service || out.length < endpoints) return [];
    const message = `No endpoint for port ${port} is healthy, so requests go to all of them`;
    return [warning(objectRefOf('Service', service), 'EndpointsFailing', message)];
  });
  // A port may be several upstreams.
  return inOrder(events);
}
