import type { CauseId, RefusalId } from '../../../shared/causes/causes.js';
import type { ConnectionObserver, ConnectionRecord } from '../../pipeline/exchange/connection-record.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import {
  CLIENT_CLOSED,
  type ExchangeObserver,
  type ExchangeRecord,
} from '../../pipeline/exchange/exchange-record.js';
import { MESSAGE_CAUSES } from '../../../shared/causes/message-causes.js';
import { type CausePeer, reportCause } from '../../../shared/causes/report-cause.js';
import type { Failure } from '../../pipeline/exchange/gateway-responses/failure.js';
import { DIRECT_HITS, type TrafficCounters } from '../../../shared/telemetry/traffic-counters.js';
import type { UpstreamFailure } from '../../pipeline/exchange/backend/upstream-failure.js';
import type { NginxRecorder } from '../../observability/nginx/nginx-recorder.js';
import type { TailObserver } from '../../observability/tail/tail-observer.js';
import type { RequestTracing } from '../../observability/tracing/request-tracing.js';
import type { BackendWatch } from './backend-watch.js';
import type { ConfigurationDelta } from './configuration-delta.js';
import type { FailoverWatch } from './failover-watch.js';
import type { RuleWatch } from './rule-watch.js';
import type { RuleInfo } from '../../pipeline/exchange/route/rule-info.js';
import { recordOfRejected } from './rejected-request.js';
import { countedStatusOf, latencyMsOf, outcomeOf } from './request-outcome.js';

/** Gets one line of the access log for each exchange, and for each connection of a TCP, TLS or UDP route. */
export interface AccessLog {
  readonly needsAttempts?: boolean;
  readonly responseHeaders?: readonly string[] | undefined;
  write(record: ExchangeRecord): void;
  writeConnection(record: ConnectionRecord): void;
}

interface Watches {
  readonly backends: BackendWatch;
  readonly rules: RuleWatch;
  readonly failovers?: FailoverWatch | undefined;
  readonly nginx?: NginxRecorder | undefined;
}

/** The row of a listener, route or upstream, by its key. A route also has a row for each backend, and for `''`. */
export type CounterRow = readonly [key: string, row: number, ofBackends?: ReadonlyMap<string, number>];

/** No metric has the bytes of a backend. */
const NO_BYTES = { received: 0, sent: 0 };

/** A snippet can choose a backend that the route does not list, and a request can outlast its backend. */
function pairRowOf(
  rows: ReadonlyMap<string, number>,
  backend: ExchangeRecord['backend'],
): number | undefined {
  return rows.get(backend?.upstream?.backendPort ?? backend?.unresolved ?? '') ?? rows.get('');
}

/** Counts every exchange in shared memory, and hands it to the access log when there is one. */
export class TrafficObserver implements ExchangeObserver, ConnectionObserver {
  recordsAttempts = false;
  needsRequestIds = false;
  responseHeaders: readonly string[] | undefined = undefined;
  readonly #counters: TrafficCounters;
  readonly #nginx: NginxRecorder | undefined;
  readonly #backends: BackendWatch;
  readonly #rules: RuleWatch;
  readonly #failovers: FailoverWatch | undefined;
  readonly #tracing: Pick<RequestTracing, 'add'>;
  readonly #tail: TailObserver;
  #accessLog: AccessLog | undefined;
  readonly #rows = new Map<string, number>();
  readonly #routes = new Map<string, CounterRow>();
  /** Requests of one listener often follow each other. */
  #lastListener = '';
  #lastRow = 0;
  #lastRoute = '';
  #lastRouteRows: CounterRow | undefined;
  /** Reused: one object less for each request. */
  readonly #bytes = { received: 0, sent: 0 };

  constructor(
    counters: TrafficCounters,
    { backends, rules, failovers, nginx }: Watches,
    tracing: Pick<RequestTracing, 'add'>,
    tail: TailObserver,
  ) {
    this.#tail = tail;
    this.#counters = counters;
    this.#backends = backends;
    this.#rules = rules;
    this.#failovers = failovers;
    this.#nginx = nginx;
    this.#tracing = tracing;
  }

  /** Undefined turns the access log off. */
  setAccessLog(accessLog: AccessLog | undefined): void {
    this.#accessLog = accessLog;
    this.needsRequestIds = accessLog !== undefined;
    this.responseHeaders = accessLog?.responseHeaders;
    this.recordsAttempts = this.#nginx !== undefined || accessLog?.needsAttempts === true;
  }

  /**
   * Drops removed routes and upstreams. A listener keeps its row for its remaining connections.
   * @param rows the rows of new listeners, routes and upstreams, by key.
   */
  follow(parts: readonly ConfigurationDelta[], rows: readonly CounterRow[]): void {
    for (const { routes, upstreams } of parts) {
      for (const key of routes?.removals ?? []) this.#routes.delete(key);
      for (const key of upstreams?.removals ?? []) this.#rows.delete(key);
    }
    for (const assigned of rows) {
      const [key, row, ofBackends] = assigned;
      if (ofBackends) this.#routes.set(key, assigned);
      else this.#rows.set(key, row);
    }
    this.#lastListener = '';
    this.#lastRoute = '';
  }

  rowOf(listener: string): number {
    if (listener !== this.#lastListener) {
      this.#lastListener = listener;
      this.#lastRow = this.#rows.get(listener) ?? 0;
    }
    return this.#lastRow;
  }

  onRequestRefused(context: DownstreamContext, status: number, detail: string, cause: RefusalId): void {
    const bytes = this.#bytes;
    bytes.received = 0;
    bytes.sent = 0;
    this.#counters.countRequest(this.rowOf(context.listener), status, 0, bytes);
    if (!this.#accessLog && !this.#tail.isActive) return;
    const record = recordOfRejected(context, { cause, status, detail });
    this.#accessLog?.write(record);
    this.#tail.addRequest(record, status, 0);
  }

  /** Called for everything that `reportCause` reports. */
  onCause(cause: CauseId, peer: CausePeer | undefined, detail: string): void {
    this.#counters.countCause(cause);
    this.#tail.addClose(cause, peer, detail);
  }

  /** `onCause` has already counted the cause. */
  onConnectionEnd(record: ConnectionRecord): void {
    if (record.isUnlogged !== true) this.#accessLog?.writeConnection(record);
    this.#tail.addConnection(record);
  }

  onAttemptFailed(record: ExchangeRecord, failure: UpstreamFailure): void {
    this.#backends.recordFailure(record, failure);
  }

  onFailover(route: string, upstream: string): void {
    this.#failovers?.record(route, upstream);
  }

  onMisconfigured(rule: RuleInfo, failure: Failure): void {
    this.#rules.record(rule, failure);
  }

  onRuleWarning(rule: RuleInfo, detail: string, fix: string): void {
    this.#rules.warn(rule, detail, fix);
  }

  onExchangeEnd(record: ExchangeRecord): void {
    const status = countedStatusOf(record);
    // A codec reports the cause of an abort itself, once for all requests of the connection.
    if (record.cause !== undefined && record.termination !== 'client') this.#countCause(record.cause, record);
    const bytes = this.#bytes;
    bytes.received = record.request.bytes + record.requestBytes;
    bytes.sent = record.responseBytes;
    const row = this.rowOf(record.context.listener);
    const latencyMs = latencyMsOf(record);
    this.#counters.countRequest(row, status, latencyMs, bytes);
    if (record.rule) this.#countRoute(record, record.rule.route, status);
    if (record.cacheResult === '') this.#counters.countUncached();
    else this.#counters.countCacheResult(record.cacheResult, bytes.sent);
    this.#backends.record(record);
    this.#nginx?.add(record);
    if (this.#accessLog && record.rule?.isUnlogged !== true) this.#accessLog.write(record);
    if (record.trace) this.#tracing.add(record);
    this.#tail.addRequest(record, status, latencyMs);
  }

  /** An invalid response is logged like an invalid request, so that its cause can be found without an access log. */
  #countCause(cause: CauseId, { endpoint }: ExchangeRecord): void {
    if (cause in MESSAGE_CAUSES) reportCause(cause, { remoteAddress: endpoint?.address });
    else this.#counters.countCause(cause);
  }

  #countRoute(record: ExchangeRecord, route: string, status: number): void {
    if (route !== this.#lastRoute) {
      this.#lastRoute = route;
      this.#lastRouteRows = this.#routes.get(route);
    }
    const rows = this.#lastRouteRows;
    if (!rows) return;
    // Destructuring would create an iterator.
    const row = rows[1];
    const ofBackends = rows[2];
    const counters = this.#counters;
    const durationMs = latencyMsOf(record);
    counters.countRequest(row, status, durationMs, this.#bytes);
    if (record.cacheResult !== '') counters.countRouteCacheResult(row, record.cacheResult);
    if (record.grpc) counters.countGrpcStatus(row, record.grpc.code);
    const pair = ofBackends && pairRowOf(ofBackends, record.backend);
    if (pair === undefined) return;
    counters.responses.count(pair, status, durationMs, record.responseBytes);
    if (record.cacheResult !== '')
      counters.responses.countCacheRequest(pair, DIRECT_HITS.includes(record.cacheResult));
    const outcome = outcomeOf(record, status);
    if (outcome !== undefined) counters.responses.countOutcome(pair, outcome);
  }

  onFetchEnd(record: ExchangeRecord, ownStatus: number | undefined): void {
    const { backend, upstreamStartedAt, upstreamHeadAt } = record;
    const row = backend?.upstream && this.#rows.get(backend.upstream.key);
    if (row === undefined) return;
    const status = ownStatus === undefined ? countedStatusOf(record) : ownStatus || CLIENT_CLOSED;
    const respondedAt = upstreamHeadAt < upstreamStartedAt ? performance.now() : upstreamHeadAt;
    this.#counters.countRequest(row, status, respondedAt - upstreamStartedAt, NO_BYTES);
  }
}
