/** The clients of the warm-up: browsers that connect, request pages and assets, upload, and leave. */
import type * as Http2 from 'node:http2';
import { connect as connectTcp, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';

import { LOOPBACK, readMessages } from './sample-origin.js';
import { CACHED_PREFIX, SAMPLE_HOSTS } from './sample-site.js';

export interface SamplePorts {
  readonly http: number;
  readonly https: number;
}

const VISITS_AT_ONCE = 32;
const REQUESTS_PER_VISIT = 24;
const STREAMS_AT_ONCE = 3;
/** V8's compiler threads have a lower priority, and run between the rounds. */
const PAUSE_MS = 5;

interface SampleRequest {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Sends a request, and calls back with the status when the response is complete. */
type Send = (request: SampleRequest, onResponse: (status: number) => void) => void;

/** Resolves with the number of successful requests. `deadline` is a time of `performance.now`. */
export async function sendSampleTraffic(
  ports: SamplePorts,
  rounds: number,
  deadline: number,
  isNeeded: () => boolean,
): Promise<number> {
  const browsers = new Browsers(ports, await import('node:http2'), deadline);
  for (let round = 0; round < rounds && performance.now() < deadline && isNeeded(); round++) {
    const visits = Array.from({ length: VISITS_AT_ONCE }, (_, at) => round * VISITS_AT_ONCE + at);
    await Promise.all(visits.map((visit) => browsers.visit(visit)));
    await sleep(PAUSE_MS);
  }
  return browsers.successes;
}

class Browsers {
  successes = 0;
  readonly #ports: SamplePorts;
  readonly #http2: typeof Http2;
  readonly #deadline: number;
  /** Without `ca`, Node would load its root certificates. */
  readonly #context: SecureContext = createSecureContext({ ca: [] });
  #requests = 0;

  constructor(ports: SamplePorts, http2: typeof Http2, deadline: number) {
    this.#ports = ports;
    this.#http2 = http2;
    this.#deadline = deadline;
  }

  /** Resolves when the visit's connection has closed, for whatever reason. */
  visit(visit: number): Promise<void> {
    const host = SAMPLE_HOSTS[(visit + (visit >> 3)) % SAMPLE_HOSTS.length] ?? '';
    const isHttp2 = visit % 2 === 0;
    const socket = visit % 8 === 1 ? connectTcp(this.#ports.http, LOOPBACK) : this.#connectTls(host, isHttp2);
    const timer = setTimeout(() => socket.destroy(), this.#deadline - performance.now());
    const send = isHttp2 ? this.#overHttp2(socket, host) : overHttp1(socket, host);
    let unsent = REQUESTS_PER_VISIT;
    let unfinished = REQUESTS_PER_VISIT;
    const sendNext = (): void => {
      if (unsent-- > 0) send(sampleRequest(++this.#requests, visit), onResponse);
    };
    const onResponse = (status: number): void => {
      if (status >= 200 && status < 300) this.successes++;
      if (--unfinished === 0) socket.end();
      else sendNext();
    };
    for (let streams = visit % 4 === 0 ? STREAMS_AT_ONCE : 1; streams > 0; streams--) sendNext();
    return new Promise((resolve) => {
      socket.setNoDelay().on('error', () => socket.destroy());
      socket.on('close', () => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  #connectTls(servername: string, isHttp2: boolean): Socket {
    return connectTls({
      host: LOOPBACK,
      port: this.#ports.https,
      servername,
      secureContext: this.#context,
      // The peer is this thread.
      rejectUnauthorized: false,
      ALPNProtocols: isHttp2 ? ['h2', 'http/1.1'] : ['http/1.1'],
    });
  }

  #overHttp2(socket: Socket, host: string): Send {
    const session = this.#http2.connect(`https://${host}`, { createConnection: () => socket });
    session.on('error', () => socket.destroy());
    return ({ method, path, headers, body }, onResponse) => {
      if (session.destroyed || session.closed) return;
      const stream = session.request({ ':method': method, ':path': path, ...headers });
      stream.on('error', () => socket.destroy());
      stream.on('response', ({ ':status': status = 0 }) => {
        stream.resume().on('end', () => {
          onResponse(status);
        });
      });
      if (method === 'POST') stream.end(body);
    };
  }
}

function overHttp1(socket: Socket, host: string): Send {
  let waiting: ((status: number) => void) | undefined;
  readMessages(socket, (head) => waiting?.(Number(head.split(' ', 2)[1])));
  return ({ method, path, headers, body }, onResponse) => {
    waiting = onResponse;
    const fields = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`${method} ${path} HTTP/1.1\r\nHost: ${host}\r\n${fields.join('')}\r\n${body}`, 'latin1');
  };
}

/** Four of ten requests are for cached assets, of which some are new, and one is an upload. */
function sampleRequest(serial: number, visit: number): SampleRequest {
  const headers = {
    'User-Agent': `Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/${visit}.0`,
    Accept: 'text/html,application/xml;q=0.9,*/*;q=0.8',
    'Accept-Encoding': 'gzip, deflate, br, zstd',
    'Accept-Language': 'en-US,en;q=0.9',
    'Sec-Fetch-Mode': 'navigate',
    Referer: `https://warm-up.invalid/pages/${serial}?campaign=${'z'.repeat(serial % 400)}`,
    ...(visit % 5 > 0 && { Cookie: `consent=${'y'.repeat(200)}; session=${visit}` }),
  };
  const kind = (serial * 7 + (serial >> 3)) % 10;
  if (kind < 4) {
    const asset = kind === 0 ? serial : serial % 5;
    return { method: 'GET', path: `${CACHED_PREFIX}/${asset}.png`, headers, body: '' };
  }
  if (kind > 4) return { method: 'GET', path: `/pages/${serial}?from=${visit}`, headers, body: '' };
  const body = 'x'.repeat(100 + (serial % 2_000));
  return { method: 'POST', path: '/api', headers: { ...headers, 'Content-Length': `${body.length}` }, body };
}
