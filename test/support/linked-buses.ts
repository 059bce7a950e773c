import { BusNode, type BusMessage, type BusLink } from '../../src/engine/base/threads/message-bus.js';

/** The bus of a worker, linked to `main` within this thread. Messages arrive synchronously. */
export function workerBusOf(main: BusNode, beforeJoining?: (bus: BusNode) => void): BusNode {
  const worker = new BusNode();
  beforeJoining?.(worker);
  const listeners: ((notice: BusMessage) => void)[] = [];
  const end = (own: number): BusLink => ({
    notify: (notice) => listeners[1 - own]?.(notice),
    onBusMessage: (listener) => {
      listeners[own] = listener;
    },
  });
  worker.join(end(1));
  main.join(end(0));
  return worker;
}
