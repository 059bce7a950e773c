import { type MessageBus, Topic } from '../../engine/base/threads/message-bus.js';
import { hostDialer } from '../../engine/transport/host-dialer.js';

const LOOKUPS = new Topic<{ readonly name: string; readonly addresses: readonly string[] }>('DNS lookups');

/**
 * A worker that gets its first request for a name while DNS fails uses the addresses that another has found. The
 * resolver belongs to the thread, so call this once for each thread, and not for each data plane.
 */
export function shareLookups(bus: MessageBus): void {
  const { resolver } = hostDialer;
  bus.subscribe(LOOKUPS, ({ name, addresses }) => resolver.learn(name, { addresses }));
  resolver.onLookup = (name, addresses) => {
    bus.publish(LOOKUPS, { name, addresses });
  };
}
