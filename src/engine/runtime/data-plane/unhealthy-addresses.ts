import { Topic } from '../../base/threads/message-bus.js';

/** The `address:port` of each address of a host name that fails its health check, by the key of the upstream. */
export const UNHEALTHY_ADDRESSES = new Topic<ReadonlyMap<string, readonly string[]>>('unhealthy addresses', {
  keepsLast: true,
});
