/** The clients of the warm-up: browsers that connect, request pages and assets, upload, and leave. */
import { connect as connectTcp, type OnReadOpts, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';

import type { Overload } from '../../engine/transport/overload.js';
import { Http1Client, Http2Client, type SampleClient, type SampleRequest } from './sample-clients.js';
import { LOOPBACK } from './sample-origin.js';
import { CACHED_PREFIX, SAMPLE_HOSTS } from './sample-site.js';

export interface SamplePorts {
  readonly http: number;
  readonly https: number;
}

const VISITS_AT_ONCE = 32;
/** The requests of a visit in each round. Short rounds come first, so that V8 sees all branches before it compiles. */
const ROUNDS = [6, 6, 24, 48, 48, 48, 48, 48];
/** The traffic ends this long before the deadline, so that connections close in order and the compiler catches up. */
const CLOSING_MS = 250;
/** By visit. HTTP/2 visits are the even ones. */
const STREAMS_AT_ONCE = [3, 1, 1, 1, 12, 1, 1, 1];
/** Lets the connections of a round close, and V8's compiler threads catch up. */
const PAUSE_MS = 5;
/**
 * Some requests are refused, cancelled or abandoned. V8 discards compiled code when it reaches a branch that has never
 * run, and an overloaded worker has no CPU time to compile it again.
 */
const REFUSED_OF_200 = 6;

interface SampleRun {
  /** A time of `performance.now`. */
  readonly deadline: number;
  readonly isNeeded: () => boolean;
  /** That of the sample site. */
  readonly overload: Overload;
}

/** Resolves with the number of responses with status 200. */
export async function sendSampleTraffic(
  [first, second]: readonly [SamplePorts, SamplePorts],
  run: SampleRun,
): Promise<number> {
  const browsers = new Browsers(run);
  for (const [round, requests] of ROUNDS.entries()) {
    if (browsers.isOver) break;
    const ports = round % 2 === 0 ? first : second;
    const visits = Array.from({ length: VISITS_AT_ONCE }, (_, at) => round * VISITS_AT_ONCE + at);
    await Promise.all(visits.map((visit) => browsers.visit(ports, visit, requests)));
    await sleep(PAUSE_MS);
  }
  return browsers.successes;
}

class Browsers {
  successes = 0;
  readonly #readBuffer = Buffer.allocUnsafeSlow(2 ** 15);
  readonly #deadline: number;
  readonly #isNeeded: () => boolean;
  /** Without `ca`, Node would load its root certificates. The key exchange is the cheapest one. */
  readonly #context: SecureContext = createSecureContext({ ca: [], ecdhCurve: 'X25519' });
  readonly #overload: Overload;
  #requests = 0;

  constructor({ deadline, isNeeded, overload }: SampleRun) {
    this.#isNeeded = isNeeded;
    this.#overload = overload;
    this.#deadline = deadline;
  }

  get isOver(): boolean {
    return performance.now() > this.#deadline - CLOSING_MS || !this.#isNeeded();
  }

  /** Resolves when the visit's connection has closed, for whatever reason. */
  visit(ports: SamplePorts, visit: number, requests: number): Promise<void> {
    const host = SAMPLE_HOSTS[(visit + (visit >> 3)) % SAMPLE_HOSTS.length] ?? '';
    const socket = this.#connect(ports, visit, host, {
      buffer: this.#readBuffer,
      callback: (length) => {
        client.read(this.#readBuffer, length);
        return true;
      },
    });
    const timer = setTimeout(() => socket.destroy(), Math.max(this.#deadline - performance.now(), 1));
    let unsent = requests;
    let unfinished = requests;
    const sendNext = (): void => {
      if (unsent-- <= 0) return;
      this.#overload.isShedding = this.#overload.isOverloaded = this.#requests % 200 < REFUSED_OF_200;
      client.send(sampleRequest(++this.#requests, visit, host));
      if (unsent === 0 && visit % 3 === 0) socket.end();
    };
    const client: SampleClient = new (isHttp2(visit) ? Http2Client : Http1Client)(socket, (isOk) => {
      if (isOk) this.successes++;
      if (--unfinished === 0 || this.isOver) socket.end();
      else if (unfinished === 4 && visit % 7 === 0) socket.destroy();
      else sendNext();
    });
    for (let streams = STREAMS_AT_ONCE[visit % STREAMS_AT_ONCE.length] ?? 1; streams > 0; streams--)
      sendNext();
    return new Promise((resolve) => {
      socket.setNoDelay().on('error', () => socket.destroy());
      socket.on('close', () => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  #connect(ports: SamplePorts, visit: number, servername: string, onread: OnReadOpts): Socket {
    const common = { host: LOOPBACK, onread };
    if (visit % 8 === 1) return connectTcp({ ...common, port: ports.http });
    return connectTls({
      ...common,
      port: ports.https,
      servername,
      secureContext: this.#context,
      // The peer is this thread.
      rejectUnauthorized: false,
      ...(visit % 8 !== 3 && { ALPNProtocols: isHttp2(visit) ? ['h2', 'http/1.1'] : ['http/1.1'] }),
    });
  }
}

function isHttp2(visit: number): boolean {
  return visit % 2 === 0;
}

const TEXT = 'x'.repeat(2_100);

/** Four of ten requests are for cached assets, of which some are new, and one is an upload. */
function sampleRequest(serial: number, visit: number, host: string): SampleRequest {
  const page = serial >> 7;
  const fields = [
    { name: 'User-Agent', value: 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko)' },
    { name: 'Accept', value: 'text/html,application/xml;q=0.9,*/*;q=0.8' },
    { name: 'Accept-Encoding', value: 'gzip, deflate, br, zstd' },
    { name: 'Accept-Language', value: 'en-US,en;q=0.9' },
    { name: 'Sec-Fetch-Mode', value: 'navigate' },
    { name: 'Priority', value: 'u=0, i' },
    {
      name: 'Referer',
      value: `https://${host}/pages/${page}?campaign=${TEXT.slice(0, visit % 16 === 2 ? 800 : 8)}`,
    },
  ];
  if (visit % 5 > 1)
    fields.push({ name: 'Cookie', value: `consent=${TEXT.slice(0, 200)}; session=${visit}` });
  // Each round brings a header name that the gateway has not seen.
  if (visit % 5 === 0) fields.push({ name: `X-Round-${Math.floor(visit / VISITS_AT_ONCE)}`, value: '1' });
  const kind = (serial * 7 + (serial >> 3)) % 10;
  if (kind < 4) {
    const asset = kind === 0 ? serial : serial % 5;
    return { method: 'GET', host, path: `${CACHED_PREFIX}/${asset}.png`, fields, body: '' };
  }
  if (kind > 4) return { method: 'GET', host, path: `/pages/${serial}?from=${visit}`, fields, body: '' };
  const body = TEXT.slice(serial % 2_000);
  fields.push({ name: 'Content-Length', value: `${body.length}` });
  return { method: 'POST', host, path: '/api', fields, body };
}
