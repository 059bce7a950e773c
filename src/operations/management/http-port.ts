/** The HTTP side of the ports for operators. It turns requests into plain data, so that another thread can handle them. */
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Writable } from 'node:stream';

import { hasCode, messageOf } from '../../shared/util/errors.js';
import { createServer } from '../../shared/util/process/node-http.js';

export interface PortRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly socket: Pick<IncomingMessage['socket'], 'remoteAddress' | 'localAddress'>;
  /** The body of a POST. Undefined if it is too long. */
  readonly form: string | undefined;
}

export interface PortReply<Body = string> {
  readonly status: number;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: Body;
  /** Writes more after `body`, until the output closes. */
  readonly stream?: (output: Writable) => void;
}

export interface PortAddress {
  /** `''` is every address of both families. */
  readonly address: string;
  /** 0 lets the system choose. */
  readonly port: number;
  /** If the port is in use, the system chooses one on {@link FALLBACK_ADDRESS}. */
  readonly fallsBackIfInUse?: boolean | undefined;
}

export interface HttpPort {
  readonly port: number;
  close(): Promise<void>;
}

export type Responder<Body = string> = (request: PortRequest) => Promise<PortReply<Body>>;

/** No firewall rule covers a port that the system chooses, so it is not opened to the network. */
export const FALLBACK_ADDRESS = '127.0.0.1';

/** Longer forms are refused. */
const MAX_FORM_BYTES = 1024 * 1024;

export async function openHttpPort(
  { address, port, fallsBackIfInUse }: PortAddress,
  responder: Responder<string | Uint8Array>,
): Promise<HttpPort> {
  const server = createServer((request, response) => {
    void respond(responder, request, response);
  });
  try {
    await once(server.listen({ port, ...(address !== '' && { host: address }) }), 'listening');
  } catch (error) {
    if (fallsBackIfInUse !== true || !hasCode(error, 'EADDRINUSE')) throw error;
    return openHttpPort({ address: FALLBACK_ADDRESS, port: 0 }, responder);
  }
  return {
    // A listening TCP server has an address object; the text form is for pipes.
    port: (server.address() as AddressInfo).port,
    close: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function respond(
  responder: Responder<string | Uint8Array>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const reply = await readRequest(request)
    .then(responder)
    .catch((error: unknown): PortReply => ({ status: 500, body: `${messageOf(error)}\n` }));
  response.writeHead(reply.status, {
    'content-type': reply.contentType ?? 'text/plain; charset=utf-8',
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    ...reply.headers,
    ...(reply.status === 401 && { 'www-authenticate': 'Bearer' }),
  });
  // The stream is attached first, so that it always sees the output close.
  reply.stream?.(response);
  if (response.closed) response.emit('close');
  else if (reply.stream && request.method !== 'HEAD') response.write(reply.body);
  else response.end(request.method === 'HEAD' ? undefined : reply.body);
}

async function readRequest(request: IncomingMessage): Promise<PortRequest> {
  const { method = 'GET', url = '/', headers } = request;
  const { remoteAddress, localAddress } = request.socket;
  const form = method === 'POST' ? await readForm(request) : '';
  return { method, url, headers, socket: { remoteAddress, ...(localAddress && { localAddress }) }, form };
}

async function readForm(request: IncomingMessage): Promise<string | undefined> {
  if (Number(request.headers['content-length']) > MAX_FORM_BYTES) return undefined;
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes > MAX_FORM_BYTES) return undefined;
    parts.push(part);
  }
  return Buffer.concat(parts).toString();
}
