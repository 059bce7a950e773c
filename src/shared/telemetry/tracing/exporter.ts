import { hostname } from 'node:os';

import type { Logger } from '../logger.js';
import { type ExportOutcome, exportWithRetries, pauseMsOf, postBatch } from './otlp-client.js';
import type { Signal } from './signals.js';
import type { Span, TracerOptions } from './span.js';

/** While the collector is unavailable, further items are dropped. */
const MAX_QUEUED = 8_192;
const MAX_QUEUED_LENGTH = 8 * 1024 * 1024;
const BATCH = 512;
const INTERVAL_MS = 1_000;
const MAX_ATTEMPTS = 6;
/** Clients choose the values of some attributes. */
const MAX_ATTRIBUTE_LENGTH = 2_048;

/** `rejected`: the collector refused the items. `dropped`: they never reached it. */
type ExportResult = 'sent' | 'rejected' | 'dropped';

export interface ExporterContext {
  readonly tracer: string;
  readonly version: string;
  readonly logger: Logger;
  /** Writes a line to standard output. */
  readonly print: (line: string) => void;
  readonly count: (signal: Signal<never>['name'], result: ExportResult, items: number) => void;
}

/** Exports the spans or log records of one tracer in batches. Never throws, and never makes its caller wait for the collector. */
export class Exporter<Item extends Pick<Span, 'attributes'>> {
  readonly #signal: Signal<Item>;
  readonly #options: TracerOptions;
  readonly #context: ExporterContext;
  readonly #hasTagChanges: boolean;
  readonly #queue: Item[] = [];
  #queuedLength = 0;
  readonly #closing = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #sending: Promise<void> | undefined;
  #problem: string | undefined;

  constructor(signal: Signal<Item>, options: TracerOptions, context: ExporterContext) {
    this.#signal = signal;
    this.#options = options;
    this.#context = context;
    this.#hasTagChanges = Object.keys(options.tags).length + options.omittedTags.length > 0;
  }

  add(items: readonly Item[]): void {
    if (this.#options.provider === 'none') return;
    if (this.#options.provider === 'stdout') {
      for (const item of items)
        this.#context.print(`${JSON.stringify({ [this.#signal.name]: this.#tag(item) })}\n`);
      this.#count('sent', items.length);
      return;
    }
    let dropped = 0;
    for (const item of items) {
      const length = this.#queuedLength + this.#signal.lengthOf(item);
      if (this.#queue.length >= MAX_QUEUED || length > MAX_QUEUED_LENGTH) dropped++;
      else {
        this.#queue.push(this.#tag(item));
        this.#queuedLength = length;
      }
    }
    this.#count('dropped', dropped);
    // A full queue must not cut the pause before a retry short.
    if (this.#sending) return;
    if (this.#queue.length >= BATCH) this.#schedule(0);
    else if (!this.#timer) this.#schedule(INTERVAL_MS);
  }

  /** Makes one last attempt for everything that is queued. */
  async close(): Promise<void> {
    this.#closing.abort();
    clearTimeout(this.#timer);
    await this.#sending;
    const items = this.#queue.splice(0);
    if (items.length > 0) this.#settle(items, await this.#post(items));
  }

  #tag(item: Item): Item {
    const { tags, omittedTags } = this.#options;
    if (!this.#hasTagChanges && !Object.values(item.attributes).some(isTooLong)) return item;
    const kept = Object.entries({ ...item.attributes, ...tags })
      .filter(([name]) => !omittedTags.includes(name))
      .map(
        ([name, value]) =>
          [name, typeof value === 'string' && isTooLong(value) ? truncate(value) : value] as const,
      );
    return { ...item, attributes: Object.fromEntries(kept) };
  }

  #schedule(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#sending = this.#sendBatch();
    }, ms).unref();
  }

  async #sendBatch(): Promise<void> {
    const { signal } = this.#closing;
    const batch = this.#queue.splice(0, BATCH);
    const outcome = await exportWithRetries(() => this.#post(batch), MAX_ATTEMPTS, signal);
    this.#sending = undefined;
    if (signal.aborted && outcome.type === 'retryable') this.#queue.unshift(...batch);
    else this.#settle(batch, outcome);
    if (signal.aborted || this.#queue.length === 0) return;
    this.#schedule(outcome.type === 'retryable' ? pauseMsOf(MAX_ATTEMPTS, outcome.retryAfterMs) : 0);
  }

  async #post(items: readonly Item[]): Promise<ExportOutcome> {
    const resource = resourceOf(this.#options.serviceName, this.#context.version);
    const { toJson, toProtobuf, urlOf } = this.#signal;
    const { encoding, endpoint } = this.#options;
    const batch = encoding === 'json' ? toJson(items, resource) : toProtobuf(items, resource);
    const outcome = await postBatch(batch, { ...this.#options, endpoint: urlOf(endpoint) });
    this.#report(outcome.problem);
    return outcome;
  }

  #settle(items: readonly Item[], outcome: ExportOutcome): void {
    for (const item of items) this.#queuedLength -= this.#signal.lengthOf(item);
    if (outcome.type === 'accepted') {
      const rejected = Math.min(outcome.rejected, items.length);
      this.#count('sent', items.length - rejected);
      this.#count('rejected', rejected);
    } else this.#count(outcome.type === 'refused' ? 'rejected' : 'dropped', items.length);
  }

  #count(result: ExportResult, items: number): void {
    if (items > 0) this.#context.count(this.#signal.name, result, items);
  }

  /** Logs once when exports begin to fail, and once when they succeed again. */
  #report(problem: string | undefined): void {
    const { logger, tracer } = this.#context;
    const { name, urlOf } = this.#signal;
    const endpoint = urlOf(this.#options.endpoint);
    if (problem !== undefined && this.#problem === undefined)
      logger.warn({ tracer, endpoint, problem }, `${name} export failed`);
    else if (problem === undefined && this.#problem !== undefined)
      logger.info({ tracer, endpoint }, `${name} export recovered`);
    this.#problem = problem;
  }
}

/** The manifests set `POD_NAME` and `POD_NAMESPACE`. */
function resourceOf(service: string, version: string): Span['attributes'] {
  const { POD_NAME: pod, POD_NAMESPACE: namespace } = process.env;
  return {
    'service.name': service,
    'service.version': version,
    'service.instance.id': pod ?? hostname(),
    ...(pod !== undefined && { 'k8s.pod.name': pod }),
    ...(namespace !== undefined && { 'k8s.namespace.name': namespace }),
  };
}

function isTooLong(value: unknown): boolean {
  return typeof value === 'string' && value.length > MAX_ATTRIBUTE_LENGTH;
}

/** Makes a copy: a slice would keep the whole string in memory. */
function truncate(text: string): string {
  return Buffer.from(text.slice(0, MAX_ATTRIBUTE_LENGTH)).toString();
}
