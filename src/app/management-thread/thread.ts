/** The thread that owns the management port. It only relays requests, so nothing that the control plane does delays a probe. */
import type { Writable } from 'node:stream';
import { parentPort } from 'node:worker_threads';

import { ThreadChannel } from '../../engine/base/threads/thread-channel.js';
import { openHttpPort, type PortReply, type PortRequest } from '../../operations/management/http-port.js';
import { Probe } from './probe.js';
import { CLOSE_STREAM, LISTEN, READ_STREAM, RESPOND } from './protocol.js';

/** The limit for the requests that wait for the main thread. Each counts with the largest head that Node.js accepts. */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
const HEAD_BYTES = 16 * 1024;

const PROBES = new Map([
  ['/trickster/ping', new Probe({ status: 200, body: 'pong\n' })],
  ['/trickster/ready', new Probe({ status: 503, body: 'not programmed\n' })],
]);

if (!parentPort) throw new Error('this module is the entry of a thread');
const main = new ThreadChannel(parentPort);
let waitingBytes = 0;

main.respond(LISTEN, async (address) => (await openHttpPort(address, respond)).port);

async function respond(request: PortRequest): Promise<PortReply<string | Uint8Array>> {
  const { method, url, form = '' } = request;
  const probe = PROBES.get(new URL(url, 'http://management').pathname);
  if (probe && (method === 'GET' || method === 'HEAD'))
    return probe.respond(() => main.call(RESPOND, request));
  if (waitingBytes >= MAX_WAITING_BYTES)
    return { status: 503, body: 'Too many management requests are waiting. Try again later.\n' };
  const bytes = HEAD_BYTES + form.length;
  waitingBytes += bytes;
  const { streamId, ...reply } = await main.call(RESPOND, request).finally(() => (waitingBytes -= bytes));
  if (streamId === undefined) return reply;
  return { ...reply, stream: (output) => void copyStream(streamId, output).catch(() => output.destroy()) };
}

async function copyStream(id: number, output: Writable): Promise<void> {
  output.once('close', () => void main.call(CLOSE_STREAM, id));
  for (;;) {
    const chunk = await main.call(READ_STREAM, id);
    if (output.writableEnded || output.destroyed) return;
    if (!chunk) break;
    await new Promise((resolve) => output.write(chunk, resolve));
  }
  output.end();
}
