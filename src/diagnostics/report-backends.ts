import { BACKEND_EVENTS } from '../engine/data-plane/backend-watch.js';
import type { MessageBus } from '../engine/threads/message-bus.js';
import type { Logger } from '../telemetry/logger.js';

/** Says once when no connection to a backend can be made, and once when it answers again. */
export function reportBackends(bus: MessageBus, logger: Logger): void {
  const unreachable = new Set<string>();
  bus.subscribe(BACKEND_EVENTS, ({ backend, problem }) => {
    if (problem === undefined) {
      if (unreachable.delete(backend)) logger.info({ backend }, 'backend answers again');
    } else if (!unreachable.has(backend)) {
      unreachable.add(backend);
      logger.warn({ backend, problem }, 'backend cannot be reached');
    }
  });
}
