/** Runs in a network namespace of its own. Prints what a probe says of a slow backend, and of one that has vanished. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createServer } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';

import { transportFactories } from '../../../src/engine/transport/select-transport.js';
import { NO_HANDLER } from '../../../src/engine/transport/transport-faults.js';
import type { Connection } from '../../../src/engine/transport/transport.js';
import { once, until } from '../until.js';

const PORT = 9001;
const ip = (words: string): unknown => execFileSync('ip', words.split(' '));
for (const words of ['link set lo up', 'rule add pref 100 lookup local', 'rule del pref 0']) ip(words);
await once(createServer((socket) => socket.resume()).listen(PORT, '0.0.0.0'), 'listening');

const factories = transportFactories();
const transports = [factories.epoll, factories.handle].map((create) => create(() => undefined));
const connectAll = (address: string): Promise<Connection[]> =>
  Promise.all(
    transports.map(
      (transport) =>
        new Promise<Connection>((resolve) => {
          const onConnect = (): void => {
            resolve(connection);
          };
          const connection = transport.connect(
            { address, port: PORT, timeoutMs: 30_000 },
            { ...NO_HANDLER, onConnect },
          );
        }),
    ),
  );
const slow = await connectAll('127.0.1.1');
const vanished = await connectAll('127.0.1.2');
ip(`rule add pref 10 from 127.0.1.2 ipproto tcp sport ${PORT} blackhole`);
for (const connection of [...slow, ...vanished]) connection.write(Buffer.from('a request'));
await wait(3_000);
for (const connection of slow) connection.probePeer?.();
// The connection may carry other requests later, so a probe leaves its keep-alive time alone.
const timers = execFileSync('ss', ['-tno', 'dst', `127.0.1.1:${PORT}`], { encoding: 'utf8' });
assert.doesNotMatch(timers, /keepalive,(?:\d+ms|\d(?:\.|sec))/);
await until(() => vanished.every((connection) => connection.probePeer?.() === false), 100, 10_000);
process.stdout.write(JSON.stringify(slow.map((connection) => connection.probePeer?.())), () =>
  process.exit(0),
);
