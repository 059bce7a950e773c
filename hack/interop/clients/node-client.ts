/** undici's fetch, node:http2 and grpc-js. */
import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { PassThrough, Readable, type Writable } from 'node:stream';

import * as grpc from '@grpc/grpc-js';
import { Agent, fetch } from 'undici';

import { type Call, pacedChunks } from '../call.js';
import type { Endpoint } from '../stacks.js';
import { type Client, originOf, outcomeOf, readBody, type Request, type Session } from './client.js';

export function nodeClient(ca: Buffer): Client {
  return {
    open(endpoint) {
      if (endpoint.protocol === 'grpc') return grpcSession(endpoint, ca);
      return endpoint.protocol === 'h1' ? fetchSession(endpoint, ca) : http2Session(endpoint, ca);
    },
  };
}

const uploadOf = (call: Call): AsyncGenerator<Buffer> =>
  pacedChunks(call.upload, call.uploadChunk, call.uploadGapMs);

const methodOf = (call: Call): string => (call.upload > 0 ? 'POST' : 'GET');

const signalOf = ({ deadlineMs }: Call): { signal?: AbortSignal } =>
  deadlineMs > 0 ? { signal: AbortSignal.timeout(deadlineMs) } : {};

function headersOf({ call, token }: Request): Record<string, string> {
  return {
    'x-token': token,
    ...(call.upload > 0 && call.sized ? { 'content-length': `${call.upload}` } : {}),
  };
}

function fetchSession(endpoint: Endpoint, ca: Buffer): Session {
  const dispatcher = new Agent({ connect: { ca }, allowH2: false });
  return {
    perform: (request) =>
      outcomeOf(async (digest) => {
        const { call } = request;
        const { status, headers, body } = await fetch(
          `${originOf(endpoint)}${request.path}?${request.query}`,
          {
            dispatcher,
            method: methodOf(call),
            headers: headersOf(request),
            body: call.upload > 0 ? uploadOf(call) : null,
            duplex: 'half',
            ...signalOf(call),
          },
        );
        if (body) await readBody(body, request, digest);
        const [note, received] = [headers.get('x-note') ?? '', headers.get('x-received') ?? ''];
        return { status: String(status), note, received };
      }),
    close: () => dispatcher.destroy(),
  };
}

function http2Session(endpoint: Endpoint, ca: Buffer): Session {
  // The streams report the errors of their session.
  const session = connect(originOf(endpoint), { ca }).on('error', () => undefined);
  return {
    perform: (request) =>
      outcomeOf(async (digest) => {
        const { call } = request;
        const target = { ':method': methodOf(call), ':path': `${request.path}?${request.query}` };
        const stream = session.request({ ...target, ...headersOf(request) }, signalOf(call));
        const closed = new AbortController();
        stream.on('close', closed.abort.bind(closed));
        if (call.upload > 0) Readable.from(uploadOf(call)).pipe(stream);
        const [headers] = (await once(stream, 'response', closed)) as [IncomingHttpHeaders];
        await readBody(stream, request, digest);
        const field = (name: string): string => String(headers[name] ?? '');
        return { status: field(':status'), note: field('x-note'), received: field('x-received') };
      }),
    close: () => {
      session.destroy();
    },
  };
}

const unchanged = (message: Buffer): Buffer => message;

function grpcSession({ port, tls }: Endpoint, ca: Buffer): Session {
  const credentials = tls ? grpc.credentials.createSsl(ca) : grpc.credentials.createInsecure();
  const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0 };
  const client = new grpc.Client(`localhost:${port}`, credentials, options);
  const open = new Set<grpc.ClientDuplexStream<Buffer, Buffer>>();
  return {
    perform: (request) =>
      outcomeOf(async (digest) => {
        const { call, path, query, backend, token } = request;
        const metadata = grpc.Metadata.fromHttp2Headers({
          'x-backend': backend,
          'x-call': query,
          'x-token': token,
        });
        const deadline = Date.now() + (call.deadlineMs || Infinity);
        const stream = client.makeBidiStreamRequest(path, unchanged, unchanged, metadata, { deadline });
        open.add(stream);
        const ended = new Promise<grpc.StatusObject>((resolve) => stream.on('status', resolve));
        const upload = Readable.from(uploadOf(call));
        upload.pipe<Writable>(stream);
        // An error of the call would discard the messages that its stream still holds.
        const messages = stream.on('error', () => undefined).pipe(new PassThrough({ objectMode: true }));
        void ended.then(() => upload.destroy());
        await readBody(messages, request, digest);
        stream.cancel();
        const { code, details, metadata: trailers } = await ended;
        open.delete(stream);
        return {
          status: String(code),
          note: code === grpc.status.OK ? '' : details,
          received: trailers.get('x-received').join(),
        };
      }),
    close() {
      for (const stream of open) stream.cancel();
      client.close();
    },
  };
}
