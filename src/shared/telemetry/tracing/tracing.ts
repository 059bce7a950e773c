import { SpanExporter, type SpanExporterContext } from './span-exporter.js';
import type { Span, Tracers } from './span.js';

/** Where finished spans go, by tracer. */
export interface SpanSink {
  add(tracer: string, spans: readonly Span[]): void;
}

/** The tracers of the configuration file as they are now. */
export class Tracing implements SpanSink {
  readonly #context: Omit<SpanExporterContext, 'tracer'>;
  #options: Tracers = {};
  #exporters: ReadonlyMap<string, SpanExporter> = new Map();

  constructor(context: Omit<SpanExporterContext, 'tracer'>) {
    this.#context = context;
  }

  /** Those whose options stay the same objects go on; the others send what they have and begin anew. */
  setTracers(tracers: Tracers): void {
    const before = this.#exporters;
    this.#exporters = new Map(
      Object.entries(tracers).map(([tracer, options]) => {
        const known = this.#options[tracer] === options ? before.get(tracer) : undefined;
        return [tracer, known ?? new SpanExporter(options, { ...this.#context, tracer })];
      }),
    );
    const kept = new Set(this.#exporters.values());
    for (const exporter of before.values()) if (!kept.has(exporter)) void exporter.close();
    this.#options = tracers;
  }

  add(tracer: string, spans: readonly Span[]): void {
    this.#exporters.get(tracer)?.add(spans);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#exporters.values()].map((exporter) => exporter.close()));
  }
}
