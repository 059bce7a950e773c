import type { LogRecord } from '../../../shared/telemetry/tracing/log-record.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';
import type { ConnectionRecord } from '../../pipeline/exchange/connection-record.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import { traceIdOf } from '../../pipeline/exchange/trace-parent.js';

/** Lines of the access log in transit to the exporter of a tracer. */
export const LOG_RECORDS = new Topic<{ readonly tracer: string; readonly records: readonly LogRecord[] }>(
  'log records',
  { isForMain: true },
);

const INTERVAL_MS = 500;
const BATCH = 256;

/** Passes the access log of a worker to the main thread in batches, for `access_log.tracing_name`. */
export class LogForwarder {
  readonly #bus: MessageBus;
  readonly #tracer: string;
  #records: LogRecord[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(bus: MessageBus, tracer: string) {
    this.#bus = bus;
    this.#tracer = tracer;
  }

  write(line: string, record: ExchangeRecord | ConnectionRecord): void {
    const body = line.slice(0, -1);
    this.#records.push(
      'request' in record ? logRecordOfExchange(body, record) : logRecordOfConnection(body, record),
    );
    if (this.#records.length >= BATCH) this.flush();
    else this.#timer ??= setTimeout(this.flush.bind(this), INTERVAL_MS).unref();
  }

  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#records.length > 0)
      this.#bus.publish(LOG_RECORDS, { tracer: this.#tracer, records: this.#records });
    this.#records = [];
  }
}

function logRecordOfExchange(body: string, record: ExchangeRecord): LogRecord {
  const { status, rule, trace } = record;
  return {
    timeMs: Date.now(),
    body,
    traceId: traceIdOf(record),
    spanId: trace?.spanId,
    attributes: {
      ...(status !== 0 && { 'http.response.status_code': status }),
      ...(rule && { 'route.namespace': rule.namespace }),
    },
  };
}

function logRecordOfConnection(body: string, { protocol, namespace }: ConnectionRecord): LogRecord {
  return {
    timeMs: Date.now(),
    body,
    traceId: undefined,
    spanId: undefined,
    attributes: {
      'network.transport': protocol === 'UDP' ? 'udp' : 'tcp',
      ...(namespace !== undefined && { 'route.namespace': namespace }),
    },
  };
}
