/** Sends one anonymous request on a connection of its own. Redirects are not followed. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request as httpRequest } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import { pipeline, type Readable, type Transform } from 'node:stream';
import { checkServerIdentity, connect as connectTls, type TLSSocket } from 'node:tls';
import { createBrotliDecompress, createGunzip, createZstdDecompress } from 'node:zlib';

import type { ProbeRequest } from './requests.js';

export interface ProbeResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Decompressed, in Latin-1. Undefined for a stream, whose length depends on when reading stops. */
  readonly body: string | undefined;
  readonly certificate?: string | undefined;
  /** The server asked for a client certificate in the handshake. */
  readonly requestsCertificate?: boolean;
  /** The IP address and port that responded. */
  readonly peer?: string;
  /** Set if an earlier attempt got a 503, which may have been a failure instead of a rate limit. */
  readonly followsFailure?: boolean;
}

export interface ProbeFailure {
  /** A code such as `ECONNREFUSED`, which has no text of the peer. */
  readonly error: string;
  readonly isConnected: boolean;
  readonly requestsCertificate?: boolean;
}

const TIMEOUT_MS = 5000;
const MAX_BODY_BYTES = 64 * 1024;
const MAX_HEADER_BYTES = 128 * 1024;
const DECODERS = new Map<string, () => Transform>([
  ['gzip', createGunzip],
  ['br', createBrotliDecompress],
  ['zstd', createZstdDecompress],
]);
const HEADERS = {
  Accept: 'text/html,*/*',
  'Accept-Encoding': [...DECODERS.keys()].join(', '),
  'User-Agent': 'trickster-gateway-compare',
};

/** Connects to `peer`. The URL's host is used only for SNI and `Host`. Rejects only if `interruption` is aborted. */
export async function sendRequest(
  peer: { readonly host: string; readonly port: number },
  request: ProbeRequest,
  interruption: AbortSignal,
  path = request.url.pathname + request.url.search,
): Promise<ProbeResponse | ProbeFailure> {
  const { url } = request;
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const signal = AbortSignal.any([interruption, timeout]);
  let socket: Socket = connect({ ...peer, noDelay: true }).on('error', () => undefined);
  let isConnected = false;
  let certificate: string | undefined;
  let requestsCertificate = false;
  try {
    await once(socket, 'connect', { signal });
    isConnected = true;
    const reached = `${socket.remoteAddress ?? ''} ${socket.remotePort ?? ''}`;
    if (url.protocol === 'https:') {
      const name = url.hostname.replace(/^\[(.*)\]$/, '$1');
      const secure = connectTls({
        socket,
        host: name,
        ...(isIP(name) === 0 && { servername: name }),
        rejectUnauthorized: false,
        ALPNProtocols: ['http/1.1'],
      });
      socket = secure.on('error', () => undefined);
      await once(secure, 'secureConnect', { signal });
      certificate = validityOf(secure, name);
      // A client learns the server's signature algorithms only from a CertificateRequest (RFC 8446 section 4.3.2).
      requestsCertificate = secure.getSharedSigalgs().length > 0;
    }
    const response = await exchange(socket, request, path, signal);
    const body = await readBody(response);
    interruption.throwIfAborted();
    return {
      status: response.statusCode ?? 0,
      headers: response.headers,
      body: timeout.aborted ? undefined : body,
      certificate,
      requestsCertificate,
      peer: reached,
    };
  } catch (error) {
    interruption.throwIfAborted();
    return {
      error: timeout.aborted ? `no response within ${TIMEOUT_MS / 1000} s` : codeOf(error),
      isConnected,
      requestsCertificate,
    };
  } finally {
    socket.destroy();
  }
}

function exchange(
  socket: Socket,
  request: ProbeRequest,
  path: string,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    httpRequest({
      createConnection: () => socket,
      method: request.method,
      path,
      headers: { Host: request.url.host, ...HEADERS, ...ownHeaders(request) },
      signal,
      maxHeaderSize: MAX_HEADER_BYTES,
    })
      .on('response', resolve)
      .on('upgrade', resolve)
      .on('error', reject)
      .end();
  });
}

function ownHeaders({ method, url, origin, isHandshake }: ProbeRequest): Readonly<Record<string, string>> {
  if (method === 'OPTIONS')
    return { Origin: origin ?? 'https://other.invalid', 'Access-Control-Request-Method': 'PUT' };
  if (!isHandshake) return origin === undefined ? {} : { Origin: origin };
  // RFC 6455 section 4.1.
  return {
    Origin: origin ?? url.origin,
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Key': randomBytes(16).toString('base64'),
  };
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'connection failed';
}

/** A certificate of a private CA cannot be verified here, so its fingerprint is compared. */
function validityOf(socket: TLSSocket, name: string): string {
  const certificate = socket.getPeerCertificate();
  if (checkServerIdentity(name, certificate)) return 'not for this name';
  return socket.authorized ? 'valid' : `untrusted ${certificate.fingerprint256.slice(0, 11)}`;
}

function decoded(response: IncomingMessage): Readable {
  const decoder = DECODERS.get(response.headers['content-encoding']?.toLowerCase() ?? '');
  // The reader of the decoder gets any error of the pipeline.
  return decoder ? pipeline(response, decoder(), () => undefined) : response;
}

async function readBody(response: IncomingMessage): Promise<string | undefined> {
  if (response.statusCode === 101 || response.headers['content-type']?.startsWith('text/event-stream'))
    return undefined;
  let body = '';
  try {
    for await (const chunk of decoded(response).setEncoding('latin1')) {
      body += String(chunk);
      if (body.length >= MAX_BODY_BYTES) break;
    }
  } catch {
    // A truncated body is compared as far as it arrived.
  }
  return body.slice(0, MAX_BODY_BYTES);
}
