/**
 * The HTTP/1.1 server for clients.
 *
 * It takes accepted connections (after TLS and PROXY headers) with their contexts, and starts exchanges at an
 * {@link ExchangeRunner}. It must not depend on routes, filters, caches or backends.
 */
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import type { ExchangeRunner } from '../../pipeline/exchange/exchange-runner.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { Connection } from '../../transport/transport.js';
import type { BufferPool } from '../../transport/buffer-pool.js';
import { Http1DownstreamConnection } from './downstream-connection.js';
import {
  DEFAULT_DOWNSTREAM_TIMEOUTS,
  Http1Worker,
  type DownstreamTimeouts,
  type Http2Takeover,
} from './http1-worker.js';
import { Roster } from '../../../shared/util/collections/roster.js';

export interface Http1ServerOptions {
  readonly runner: ExchangeRunner;
  readonly wheel: TimerWheel;
  readonly buffers: BufferPool;
  readonly timeouts?: DownstreamTimeouts;
  /** Takes over cleartext connections that begin with the HTTP/2 preface. If absent, they are rejected with 505. */
  readonly http2?: Http2Takeover;
  /** Called for every connection that is no longer served here, because it closed or HTTP/2 took it over. */
  readonly onClosed?: (context: DownstreamContext) => void;
}

/** The HTTP/1.1 client connections of a worker. */
export class Http1Server {
  readonly #worker: Http1Worker;
  readonly #connections = new Roster<Http1DownstreamConnection>();
  #isDraining = false;

  constructor(options: Http1ServerOptions) {
    const { onClosed, timeouts = DEFAULT_DOWNSTREAM_TIMEOUTS } = options;
    const closed = (connection: Http1DownstreamConnection): void => {
      this.#connections.delete(connection);
      onClosed?.(connection.context);
    };
    this.#worker = new Http1Worker({ ...options, timeouts, closed });
  }

  /** The number of open connections. */
  get size(): number {
    return this.#connections.size;
  }

  /** The connections that are open now. */
  get connections(): readonly Http1DownstreamConnection[] {
    return this.#connections.list();
  }

  /** The namespace of each request in progress. */
  namespaces(): string[] {
    return this.#connections.list().flatMap(({ namespace }) => namespace ?? []);
  }

  /** Closes up to `count` connections whose request is of the namespace and transfers nothing. Returns how many. */
  abortRequests(namespace: string, count: number): number {
    let aborted = 0;
    for (const connection of this.#connections.list()) {
      if (aborted === count) break;
      if (connection.namespace !== namespace || connection.isTransferring) continue;
      connection.destroy('open-files-share');
      aborted++;
    }
    return aborted;
  }

  /**
   * Serves a connection from now on; `received` are bytes that were read from it already. If it `isDraining`, it closes
   * after its first response.
   */
  serve(
    transport: Connection,
    context: DownstreamContext,
    received: Buffer = EMPTY,
    isDraining = false,
  ): void {
    const connection = new Http1DownstreamConnection(this.#worker, transport, context);
    connection.isDraining = isDraining || this.#isDraining;
    this.#connections.add(connection);
    connection.start(received);
  }

  /** Closes idle connections now, and the others after their current response, which carries `Connection: close`. */
  drain(): void {
    this.#isDraining = true;
    this.drainWhere(() => true);
  }

  /** Like `drain`, for some connections only. */
  drainWhere(isOutdated: (context: DownstreamContext) => boolean): void {
    for (const connection of this.#connections.list()) if (isOutdated(connection.context)) connection.drain();
  }

  /** Ends every connection at once. */
  close(): void {
    this.#isDraining = true;
    for (const connection of this.#connections.list()) connection.destroy('shutdown-timeout');
  }
}

const EMPTY = Buffer.alloc(0);
