import type { Logger } from '../../../shared/telemetry/logger.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';

/** Why a listener that should offer HTTP/3 does not. Every worker publishes this for every revision. */
export const HTTP3_UNAVAILABLE = new Topic<{ readonly listener: string; readonly problem: string }>(
  'HTTP/3 unavailable',
);

const MAX_REMEMBERED = 1024;

/** In the main thread: logs each problem once. */
export function logHttp3Problems(bus: MessageBus, logger: Logger): void {
  const logged = new Set<string>();
  bus.subscribe(HTTP3_UNAVAILABLE, ({ listener, problem }) => {
    if (logged.has(problem)) return;
    if (logged.size === MAX_REMEMBERED) logged.clear();
    logged.add(problem);
    logger.warn({ listener, problem }, 'HTTP/3 is unavailable, serving TCP only');
  });
}
