import type { RequestTrace, TracePolicy } from '../../shared/ir/http-filter.js';
import type { Span } from '../../shared/telemetry/tracing/span.js';
import { newSpanId, newTraceId } from '../../shared/telemetry/tracing/trace-ids.js';
import type { ExchangeRecord } from '../exchange/exchange-record.js';
import type { RequestStep } from '../exchange/exchange.js';
import { CONTINUE } from '../exchange/contracts/step-outcome.js';
import { Topic, type MessageBus } from '../threads/message-bus.js';
import { type CollectorServices, PolicyCollector } from './policy-collector.js';
import { spansOf } from './spans-of-record.js';
import { beginTrace, formatTraceParent, parseTraceParent, type TraceParent } from './trace-parent.js';

export interface SpanBatch {
  readonly tracer: string;
  readonly spans: readonly Span[];
}

/** Finished spans in transit to the exporter. */
export const SPANS = new Topic<SpanBatch>('spans');

/** The tracer settings that the workers need. */
export interface Sampling {
  readonly sampleRate: number;
}

const INTERVAL_MS = 500;
const BATCH = 256;

/** Traces the requests of rules that have a tracer. Other requests never reach this class. */
export class RequestTracing {
  readonly #bus: MessageBus;
  readonly #random: () => number;
  #tracers: Readonly<Record<string, Sampling>> = {};
  readonly #finished = new Map<string, Span[]>();
  /** By tracer. An entry is small, and stays for requests that are still in flight when its policy is deleted. */
  readonly #collectors = new Map<string, PolicyCollector>();
  #timer: NodeJS.Timeout | undefined;

  constructor(bus: MessageBus, random: () => number = Math.random) {
    this.#bus = bus;
    this.#random = random;
  }

  setTracers(tracers: Readonly<Record<string, Sampling>>): void {
    this.#tracers = tracers;
  }

  /**
   * Makes the sampling decision at the first request of a trace. A client's decision applies (parent-based sampling),
   * unless `isRoot`.
   */
  stepOf(tracer: string, isRoot = false): RequestStep {
    return this.#step(tracer, isRoot, (parent) => parent?.isSampled ?? this.#isChosen(tracer));
  }

  /** The same for an XTelemetryPolicy, which may ignore the parent's decision or record only a share of it. */
  policyStepOf(
    { tracer, isRoot }: RequestTrace,
    policy: TracePolicy,
    services: CollectorServices,
  ): RequestStep {
    const collector = this.#collectors.get(tracer) ?? new PolicyCollector(tracer, policy, services);
    collector.policy = policy;
    this.#collectors.set(tracer, collector);
    const { sampleRate, parentSampleRate } = policy;
    return this.#step(tracer, isRoot, (parent) => {
      if (!parent || parentSampleRate === undefined) return this.#random() < sampleRate;
      return parent.isSampled && this.#random() < parentSampleRate;
    });
  }

  #step(
    tracer: string,
    isRoot: boolean | undefined,
    isRecorded: (parent: TraceParent | undefined) => boolean,
  ): RequestStep {
    return {
      run: (exchange) => {
        const { fields } = exchange.request;
        const [given, duplicate] = isRoot ? [] : fields.getAll('traceparent');
        const parent = given === undefined || duplicate !== undefined ? undefined : parseTraceParent(given);
        // A new trace must not inherit the state of another one (Trace Context, "Processing model").
        if (!parent) fields.remove('tracestate');
        if (!isRecorded(parent)) {
          // With a parent, the backend gets the client's header as it is.
          if (!parent) fields.set('traceparent', formatTraceParent(newTraceId(), newSpanId(), false));
          return CONTINUE;
        }
        const trace = beginTrace(tracer, parent, exchange);
        exchange.trace = trace;
        fields.set(
          'traceparent',
          formatTraceParent(trace.traceId, trace.backendSpanId, true, parent?.isRandom),
        );
        return CONTINUE;
      },
    };
  }

  #isChosen(tracer: string): boolean {
    return this.#random() < (this.#tracers[tracer]?.sampleRate ?? 0);
  }

  /** Called when a traced exchange has ended. */
  add(record: ExchangeRecord): void {
    if (!record.trace) return;
    const { tracer } = record.trace;
    const spans = this.#finished.get(tracer) ?? [];
    const own = spansOf(record, record.trace);
    spans.push(...(this.#collectors.get(tracer)?.decorate(own, record) ?? own));
    this.#finished.set(tracer, spans);
    if (spans.length >= BATCH) this.flush();
    else
      this.#timer ??= setTimeout(() => {
        this.flush();
      }, INTERVAL_MS).unref();
  }

  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const [tracer, spans] of this.#finished) {
      const collector = this.#collectors.get(tracer);
      if (collector) collector.export(spans);
      else this.#bus.publish(SPANS, { tracer, spans });
    }
    this.#finished.clear();
  }
}
