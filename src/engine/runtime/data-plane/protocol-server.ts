import { Http1Server, type Http1ServerOptions } from '../../protocols/http1/http1-server.js';
import {
  Http2DownstreamConnection,
  type Http2DownstreamOptions,
} from '../../protocols/http2/downstream-connection.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import type {
  AcceptorServices,
  ConnectionCounts,
  ProtocolServers,
} from '../listeners/connection-acceptor.js';
import { followListener } from '../listeners/follow-listener.js';
import type { Connection } from '../../transport/transport.js';
import { backendConnections } from '../../pipeline/exchange/attempts/backend-connections.js';
import type { ConnectionStates } from '../../observability/nginx/connection-states.js';
import { handOver, SHARE_OF_DELAY } from './handover.js';

const WRITE_MS = 60_000;
const QUIET_MS = 60_000;
/** How long an outdated HTTP/2 connection still accepts streams, in ms. */
const LAST_STREAM_MS = 2_000;

/** Serves HTTP/1.1 and HTTP/2 clients side by side. */
export class ProtocolServer implements ProtocolServers {
  readonly runner: Http1ServerOptions['runner'];
  readonly #http1: Http1Server;
  readonly #http2 = new Map<Http2DownstreamConnection, DownstreamContext>();
  readonly #http2Options: Http2DownstreamOptions;
  readonly #counts: ConnectionCounts;
  readonly #runtime: AcceptorServices['runtime'];
  #draining = false;

  constructor(
    options: Http1ServerOptions,
    { counts, runtime }: Pick<AcceptorServices, 'counts' | 'runtime'>,
  ) {
    this.#runtime = runtime;
    this.runner = options.runner;
    this.#counts = counts;
    this.#http2Options = {
      runner: options.runner,
      wheel: options.wheel,
      writeMs: WRITE_MS,
      quietMs: QUIET_MS,
    };
    this.#http1 = new Http1Server({
      ...options,
      http2: (connection, context, received) => {
        counts.passedOn(context.listener);
        this.http2(connection, context, received);
      },
      onClosed: ({ listener, logins }) => {
        logins?.close();
        counts.closed(listener);
      },
    });
  }

  http1(connection: Connection, context: DownstreamContext, received: Buffer): void {
    this.#http1.serve(connection, context, received, this.#isOutdated(context));
  }

  http2(connection: Connection, context: DownstreamContext, received: Buffer): void {
    const served = new Http2DownstreamConnection(connection, context, this.#http2Options, () => {
      this.#http2.delete(served);
      context.logins?.close();
      this.#counts.closed(context.listener);
    });
    this.#http2.set(served, context);
    // The listener may have changed during the handshake.
    const isOutdated = this.#isOutdated(context);
    served.start(received);
    if (isOutdated) retire(served);
    else if (this.#draining) served.drain();
  }

  /** Applies changed listeners to the open connections, and drains those to which they cannot be applied. */
  followListeners(): void {
    this.#http1.drainWhere(this.#isOutdated);
    for (const [served, context] of this.#http2) if (this.#isOutdated(context)) retire(served);
  }

  readonly #isOutdated = (context: DownstreamContext): boolean =>
    !followListener(context, this.#runtime(context.listener));

  /** The number of open connections. */
  get size(): number {
    return this.#http1.size + this.#http2.size;
  }

  countStates(states: ConnectionStates): void {
    for (const { state } of this.#http1.connections) states[state]++;
    for (const { streams } of this.#http2.keys()) states[streams.size > 0 ? 'writing' : 'waiting']++;
  }

  /** HTTP/1.1 requests come first, because each frees two descriptors. */
  abortRequests(namespace: string, count: number): void {
    backendConnections.shed(namespace, count - this.#http1.abortRequests(namespace, count));
  }

  /** The backend connections in use, and the client connections that carry a single request. */
  descriptorsByNamespace(): Map<string, number> {
    const held = new Map<string, number>();
    for (const namespace of this.#http1.namespaces()) held.set(namespace, (held.get(namespace) ?? 0) + 1);
    backendConnections.countDescriptors(held);
    return held;
  }

  handOver(delayMs: number): void {
    const endKeepAlive = (withinMs: number): void => {
      handOver(this.#http1.connections, withinMs, (connection) => {
        connection.endKeepAlive();
      });
    };
    endKeepAlive(delayMs);
    // The end of the delay closes idle HTTP/1.1 connections without notice, which can fail a POST. Clients that have connected
    // meanwhile therefore get one turn shortly before it.
    const lastTurnsAtMs = delayMs * SHARE_OF_DELAY;
    setTimeout(endKeepAlive, lastTurnsAtMs, (delayMs - lastTurnsAtMs) / 4).unref();
    handOver([...this.#http2.keys()], delayMs, (connection) => {
      if (!connection.closed) connection.drain();
    });
  }

  /** Closes idle connections now, and the others when their requests have ended. */
  drain(): void {
    this.#draining = true;
    this.#http1.drain();
    for (const connection of this.#http2.keys()) connection.drain();
  }

  close(): void {
    this.#http1.close();
    for (const connection of [...this.#http2.keys()]) connection.close();
  }
}

/** A client that withholds the acknowledgment of the first GOAWAY must not keep its former rights. */
function retire(connection: Http2DownstreamConnection): void {
  connection.drain();
  setTimeout(() => {
    if (!connection.closed) connection.finish();
  }, LAST_STREAM_MS).unref();
}
