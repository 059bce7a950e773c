import { PassThrough } from 'node:stream';
import { Worker } from 'node:worker_threads';

import { ThreadChannel } from '../../engine/base/threads/thread-channel.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { HttpPort, PortAddress, Responder } from '../../operations/management/http-port.js';
import { CLOSE_STREAM, LISTEN, READ_STREAM, RESPOND } from './protocol.js';

const ENTRY = new URL(import.meta.url.endsWith('.ts') ? './thread.ts' : './thread.js', import.meta.url);

interface OpenStream {
  readonly output: PassThrough;
  readonly chunks: AsyncIterator<Uint8Array, undefined>;
}

/** Opens the management port on a thread of its own. The responder runs on this thread. */
export async function openThreadedPort(
  address: PortAddress,
  responder: Responder,
  logger: Logger,
): Promise<HttpPort> {
  const thread = new Worker(ENTRY, { name: 'management' });
  const channel = new ThreadChannel(thread);
  const streams = new Map<number, OpenStream>();
  let lastStreamId = 0;
  thread.on('error', (error: Error) => {
    channel.close(error);
    logger.error({ err: error }, 'the management thread crashed, the liveness probe fails');
  });
  channel.respond(RESPOND, async (request) => {
    const { stream, body, ...head } = await responder(request);
    // Bytes stay outside the other thread's heap, and need no work there.
    const reply = { ...head, body: new TextEncoder().encode(body) };
    if (!stream) return reply;
    const output = new PassThrough();
    streams.set(++lastStreamId, { output, chunks: output[Symbol.asyncIterator]() });
    stream(output);
    return { ...reply, streamId: lastStreamId };
  });
  channel.respond(READ_STREAM, async (id) => (await streams.get(id)?.chunks.next())?.value);
  channel.respond(CLOSE_STREAM, (id) => {
    streams.get(id)?.output.destroy();
    streams.delete(id);
    return undefined;
  });
  const close = async (): Promise<void> => {
    await thread.terminate();
    for (const { output } of streams.values()) output.destroy();
  };
  try {
    return { port: await channel.call(LISTEN, address), close };
  } catch (error) {
    await close();
    throw error;
  }
}
