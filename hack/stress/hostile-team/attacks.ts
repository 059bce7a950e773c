import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';

import { SERIES_RANGE } from './backends.js';
import { send, type Sending } from './send.js';
import { Http3Client, requestFrame } from '../../../test/support/engine/http3-client.js';
import { HOSTILE_FILTERS } from './manifests.js';

const UPLOAD = Buffer.alloc(200_000, 'x');
const NOISE = Array.from({ length: 1_000 }, (_, i) => ((i * 2654435761) >>> 17).toString(2)).join('');
const NESTED_SQL = `SELECT toStartOfMinute(t) AS t, count() FROM d WHERE ${'('.repeat(4_500)}t > 1${')'.repeat(4_500)} GROUP BY t`;

/** Everything that one team can do to a shared gateway through its own routes, backends and clients. */
export class Attacks {
  /** Attack → status or error → how often. */
  readonly outcomes = new Map<string, Map<number | string, number>>();
  readonly #port: number;
  readonly #held: { destroy(): unknown }[] = [];
  /** Requests that were sent over HTTP/3 to a backend that never responds. */
  http3Requests = 0;
  #isStopped = false;

  constructor(port: number) {
    this.#port = port;
  }

  /** Stores the objects that the attacks request. */
  async prepare(): Promise<void> {
    await send(this.#port, 'cached.hostile.test', { path: '/large' });
    await send(this.#port, 'cached.hostile.test');
    await send(this.#port, 'compressed.hostile.test', { path: '/large' });
  }

  start(): void {
    const { start, step, points } = SERIES_RANGE;
    const range = `start=${start}&end=${start + (points - 1) * step}&step=${step}`;
    for (let i = 0; i < 3; i++) this.#unreadRanges();
    for (let i = 0; i < 40; i++) this.#hold('GET /large', 'compressed', 'Accept-Encoding: gzip\r\n\r\n');
    this.#repeat(500, (n) => this.#send('large objects', 'cached', { path: `/large/${n}` }));
    this.#repeat(10_000, (n) =>
      Array.from({ length: 10 }, (_, i) =>
        this.#send('large series', 'prometheus', { path: `/api/v1/query_range?query=up${n}_${i}&${range}` }),
      ),
    );
    this.#repeat(250, () =>
      this.#send('long header', 'cached', { headers: { 'accept-encoding': `a${' '.repeat(60_000)}b` } }),
    );
    this.#repeat(250, () => this.#send('nested query', 'clickhouse', { body: Buffer.from(NESTED_SQL) }));
    this.#repeat(1_000, () => this.#send('slow patterns', 'patterns', { path: `/${NOISE}` }));
    this.#repeat(2_000, () =>
      this.#send('slow snippet pattern', 'snippets', { headers: { 'x-text': `b${'a'.repeat(60_000)}` } }),
    );
    this.#repeat(2_000, () =>
      this.#send('slow snippet variables', 'snippets', { path: `/?slow=1${'&a'.repeat(7_000)}` }),
    );
    for (const route of Object.keys(HOSTILE_FILTERS))
      this.#repeat(2_000, () => this.#send(route.replace(/-\d+$/, ''), route));
    this.#repeat(20, (n) =>
      this.#send('wrong passwords', 'private', {
        headers: { authorization: `Basic ${btoa(`admin:${n}`)}` },
        timeoutMs: 5_000,
      }),
    );
    this.#repeat(20, () => this.#send('silent mirror', 'mirrored', { body: UPLOAD }));
    this.#repeat(250, () => this.#send('loop', 'loop'));
    this.#repeat(250, () => this.#send('mirror loop', 'mirror-loop'));
    this.#repeat(20, () => Array.from({ length: 10 }, () => this.#hold('GET /', 'cached', '\r\n')));
  }

  /** Uploads that stall at a backend that never responds. They get the team throttled, which blunts its other attacks. */
  takeDescriptors(http3Port: number): void {
    this.#repeat(500, () => this.#holdOverHttp3(http3Port).catch(() => undefined));
    const rest = `Content-Length: 100000\r\n\r\n${'x'.repeat(60_000)}`;
    this.#repeat(20, () => Array.from({ length: 6 }, () => this.#hold('PUT /', 'silent', rest)));
  }

  stop(): void {
    this.#isStopped = true;
    for (const connection of this.#held) connection.destroy();
  }

  #repeat(intervalMs: number, action: (round: number) => unknown): void {
    void (async () => {
      for (let round = 0; !this.#isStopped; round++) {
        action(round);
        await wait(intervalMs);
      }
    })();
  }

  async #send(attack: string, route: string, sending?: Sending): Promise<void> {
    const outcome = await send(this.#port, `${route}.hostile.test`, sending);
    const counts = this.outcomes.get(attack) ?? new Map<number | string, number>();
    this.outcomes.set(attack, counts.set(outcome, (counts.get(outcome) ?? 0) + 1));
  }

  /** Sends a request, stops reading after the first buffer, and keeps the connection open. */
  #hold(line: string, route: string, rest: string): boolean {
    const socket = connect(this.#port, '127.0.0.1').on('error', () => undefined);
    if (!line.includes('/large')) socket.resume();
    this.#held.push(socket);
    return socket.write(`${line} HTTP/1.1\r\nHost: ${route}.hostile.test\r\n${rest}`);
  }

  async #holdOverHttp3(port: number): Promise<void> {
    const host = 'silent.hostile.test';
    const client = await Http3Client.connect(port, { serverName: host });
    this.#held.push({
      destroy: () => {
        client.close();
      },
    });
    for (let i = 0; i < 90; i++) {
      await client.open(requestFrame('/', { ':authority': host }), true);
      this.http3Requests++;
    }
  }

  #unreadRanges(): void {
    const session = connectHttp2(`http://127.0.0.1:${this.#port}`).on('error', () => undefined);
    const headers = { ':authority': 'cached.hostile.test', ':path': '/large', range: 'bytes=0-0,2-' };
    for (let i = 0; i < 100; i++) session.request(headers).on('error', () => undefined);
    this.#held.push(session);
  }
}
