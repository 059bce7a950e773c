import { connect, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';

import { once } from './until.js';

/** Its queue holds one connection more than it says. */
const BACKLOG = 1;

/** A thread that listens and then does nothing more. */
const LISTENER = `
  const { parentPort } = require('node:worker_threads');
  const server = require('node:net').createServer();
  server.listen({ port: 0, host: '127.0.0.1', backlog: ${String(BACKLOG)} }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });
`;

/** A port on the loopback address that accepts no more connections, because its backlog is full. */
export async function silentPort(): Promise<{ readonly port: number; readonly close: () => Promise<void> }> {
  const worker = new Worker(LISTENER, { eval: true });
  const [port] = (await once(worker, 'message')) as [number];
  const waiting: Socket[] = [];
  while (waiting.length <= BACKLOG) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    waiting.push(socket);
    await once(socket, 'connect');
  }
  return {
    port,
    close: async () => {
      for (const socket of waiting) socket.destroy();
      await worker.terminate();
    },
  };
}
