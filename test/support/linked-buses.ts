import { BusNode, type Notice, type NoticeLink } from '../../src/engine/threads/message-bus.js';

/** The bus of a worker, linked to `main` within this thread. Messages arrive synchronously. */
export function workerBusOf(main: BusNode, beforeJoining?: (bus: BusNode) => void): BusNode {
  const worker = new BusNode();
  beforeJoining?.(worker);
  const listeners: ((notice: Notice) => void)[] = [];
  const end = (own: number): NoticeLink => ({
    notify: (notice) => listeners[1 - own]?.(notice),
    onNotice: (listener) => {
      listeners[own] = listener;
    },
  });
  worker.join(end(1));
  main.join(end(0));
  return worker;
}
