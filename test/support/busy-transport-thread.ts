/** A thread with an echo server of the epoll transport, which it keeps busy itself. It posts its port. */
import { parentPort, workerData } from 'node:worker_threads';
import { DescriptorSet } from '../../src/engine/transport/epoll/descriptor-set.js';
import { EpollTransport } from '../../src/engine/transport/epoll/epoll-transport.js';
import { NO_HANDLER } from '../../src/engine/transport/transport-faults.js';
import type { Connection } from '../../src/engine/transport/transport.js';

function echo(connection: Connection): Connection {
  connection.handler = { ...NO_HANDLER, onRead: (buffer) => void connection.write(buffer, Buffer.alloc(0)) };
  connection.readInto(Buffer.alloc(1));
  connection.resume();
  return connection;
}

const transport = new EpollTransport(() => undefined, new DescriptorSet(workerData as SharedArrayBuffer));
const { address, port } = await transport.listen({
  address: '127.0.0.1',
  port: 0,
  backlog: 8,
  reusePort: false,
  accept: echo,
});
echo(transport.connect({ address, port, timeoutMs: 5_000 }, NO_HANDLER)).write(Buffer.from('a'));
parentPort?.postMessage(port);
