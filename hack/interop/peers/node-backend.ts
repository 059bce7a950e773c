/** node:http, node:http2 and grpc-js as backends, with their default settings and without TLS. */
import { once } from 'node:events';
import { createServer as createHttp1Server, type IncomingMessage, type ServerResponse } from 'node:http';
import {
  createServer as createHttp2Server,
  type Http2ServerRequest,
  type Http2ServerResponse,
  type Http2Session,
} from 'node:http2';
import { createServer, type Server } from 'node:net';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

import * as grpc from '@grpc/grpc-js';

import { type Call, Digest, pacedChunks, parseCall, pause } from '../call.js';

async function receive(call: Call, body: Readable): Promise<string> {
  const digest = new Digest();
  await pause(call.stallMs);
  for await (const chunk of body.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    digest.add(chunk);
    if (call.earlyAfter > 0 && digest.bytes >= call.earlyAfter) break;
  }
  // Node.js does the same for a handler that never reads.
  body.resume();
  await pause(call.delayMs);
  return digest.toString();
}

const responseOf = (call: Call): Readable => Readable.from(pacedChunks(call.size, call.chunk, call.gapMs));

function handleHttp(
  request: IncomingMessage | Http2ServerRequest,
  response: ServerResponse | Http2ServerResponse,
): void {
  const call = parseCall(request.url?.split('?')[1] ?? '');
  const respond = async (): Promise<void> => {
    response.setHeader('x-received', await receive(call, request));
    response.setHeader('content-type', call.type);
    response.setHeader('x-note', call.note);
    if (call.watch) response.setHeader('x-accel-buffering', 'no');
    if (call.sized) response.setHeader('content-length', call.size);
    response.statusCode = call.status;
    await pipeline(responseOf(call), response);
  };
  respond().catch(() => response.destroy());
}

function handleGrpc(stream: grpc.ServerDuplexStream<Buffer, Buffer>): void {
  const call = parseCall(stream.metadata.get('x-call').join());
  const respond = async (): Promise<void> => {
    const metadata = grpc.Metadata.fromHttp2Headers({ 'x-received': await receive(call, stream) });
    for await (const chunk of pacedChunks(call.size, call.chunk, call.gapMs)) {
      if (stream.cancelled) return;
      if (!stream.write(chunk)) await once(stream, 'drain');
    }
    if (call.status === 0) stream.end(metadata);
    else stream.emit('error', { code: call.status, details: call.note, metadata });
  };
  respond().catch(() => stream.destroy());
}

function grpcServer(): Server {
  const unchanged = (message: Buffer): Buffer => message;
  const server = new grpc.Server();
  server.register('/interop.Peer/Call', handleGrpc, unchanged, unchanged, 'bidi');
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  process.once('SIGTERM', () => {
    server.tryShutdown(() => undefined);
  });
  return createServer({ noDelay: true }, injector.injectConnection.bind(injector));
}

function http2Server(): Server {
  const sessions = new Set<Http2Session>();
  process.once('SIGTERM', () => {
    for (const session of sessions) session.close();
  });
  return createHttp2Server(handleHttp).on('session', (session) => {
    sessions.add(session.on('close', () => sessions.delete(session)));
  });
}

const [port, protocol] = process.argv.slice(4);
const others = protocol === 'grpc' ? grpcServer : http2Server;
const listener = protocol === 'h1' ? createHttp1Server(handleHttp) : others();
process.prependOnceListener('SIGTERM', () => listener.close());
await once(listener.listen({ host: '127.0.0.1', port: Number(port), reusePort: true }), 'listening');
console.log('listening');
