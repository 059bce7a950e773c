import { hostname } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';

import type { Logger } from '../logger.js';
import { type Batch, BatchWriter } from './batch-writer.js';
import { type ExportOutcome, exportWithRetries, pauseMsOf, postBatch } from './otlp-client.js';
import { type Signal, toExportRequest } from './signals.js';
import type { Span, TracerOptions } from './span.js';
import { formatOf, withTags } from './tracer-format.js';

/** While the collector is unavailable, further items are dropped. */
const MAX_QUEUED = 8_192;
const MAX_QUEUED_LENGTH = 8 * 1024 * 1024;
const BATCH = 512;
/** One export at a time would limit the rate to one batch per round trip. */
const MAX_IN_FLIGHT = 8;
const INTERVAL_MS = 1_000;
const MAX_ATTEMPTS = 6;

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

interface QueuedBatch extends Batch {
  readonly encoding: TracerOptions['encoding'];
  /** See `Signal.lengthOf`. */
  readonly length: number;
}

/** Exports the spans or log records of one tracer in batches. Never throws, and never makes its caller wait for the collector. */
export class Exporter<Item extends Pick<Span, 'attributes'>> {
  readonly #signal: Signal<Item>;
  readonly #options: TracerOptions;
  readonly #context: ExporterContext;
  #writer: BatchWriter<Item> | undefined;
  readonly #queue: QueuedBatch[] = [];
  #queuedItems = 0;
  #queuedLength = 0;
  readonly #closing = new AbortController();
  /** Sends a batch that is not full. */
  #timer: NodeJS.Timeout | undefined;
  /** Sends the full batches, outside of the caller's turn. */
  #immediate: NodeJS.Immediate | undefined;
  readonly #inFlight = new Set<Promise<void>>();
  /** The exports in flight that have failed and back off. No other export starts meanwhile. */
  readonly #retrying = new Set<readonly QueuedBatch[]>();
  #problem: string | undefined;

  constructor(signal: Signal<Item>, options: TracerOptions, context: ExporterContext) {
    this.#signal = signal;
    this.#options = options;
    this.#context = context;
  }

  add(items: readonly Item[]): void {
    const format = formatOf(this.#options);
    if (!format) return;
    const writer = (this.#writer ??= new BatchWriter(this.#signal, format.encoding));
    for (const item of items) {
      writer.add(withTags(item, format));
      this.addBatch(writer.take(), this.#signal.lengthOf(item));
    }
  }

  /**
   * Takes over the batch's memory. A batch that a worker has written just before the tracer changed is exported in the
   * former encoding.
   */
  addBatch({ encoding, count, bytes }: Batch, length = 0): void {
    if (encoding === 'lines') {
      for (const line of new TextDecoder().decode(bytes).split('\n', count)) this.#context.print(`${line}\n`);
      this.#count('sent', count);
      return;
    }
    const isFull = this.#queuedItems + count > MAX_QUEUED || this.#queuedLength + length > MAX_QUEUED_LENGTH;
    if (isFull || this.#options.provider !== 'otlp') {
      this.#count('dropped', count);
      free(bytes);
      return;
    }
    this.#queue.push({ encoding, count, bytes, length });
    this.#queuedItems += count;
    this.#queuedLength += length;
    this.#schedule();
  }

  /** Makes one last attempt for everything that is queued. */
  async close(): Promise<void> {
    this.#closing.abort();
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
    await Promise.all(this.#inFlight);
    while (this.#queue.length > 0) {
      const batches = this.#dequeue(Infinity);
      this.#settle(batches, await this.#post(batches));
    }
  }

  /** Takes the batches of one request: at least one, and all in the same encoding. */
  #dequeue(maxItems: number): readonly QueuedBatch[] {
    const queue = this.#queue;
    let items = 0;
    const end = queue.findIndex(({ encoding, count }, index) => {
      items += count;
      return index > 0 && (items > maxItems || encoding !== queue[0]?.encoding);
    });
    const batches = queue.splice(0, end < 0 ? queue.length : end);
    this.#queuedItems -= itemsIn(batches);
    return batches;
  }

  get #canSend(): boolean {
    const isFree = this.#inFlight.size < MAX_IN_FLIGHT && this.#retrying.size === 0;
    return isFree && this.#queue.length > 0 && !this.#closing.signal.aborted;
  }

  #schedule(): void {
    if (!this.#canSend) return;
    if (this.#queuedItems >= BATCH)
      this.#immediate ??= setImmediate(() => {
        this.#immediate = undefined;
        this.#send();
      });
    else
      this.#timer ??= setTimeout(() => {
        this.#send();
      }, INTERVAL_MS).unref();
  }

  #send(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (!this.#canSend) return;
    const sending = this.#export(this.#dequeue(BATCH)).finally(() => {
      this.#inFlight.delete(sending);
      this.#schedule();
    });
    this.#inFlight.add(sending);
    this.#schedule();
  }

  async #export(batches: readonly QueuedBatch[]): Promise<void> {
    const { signal } = this.#closing;
    const attempt = async (): Promise<ExportOutcome> => {
      const result = await this.#post(batches);
      if (result.type === 'retryable') this.#retrying.add(batches);
      return result;
    };
    const outcome = await exportWithRetries(attempt, MAX_ATTEMPTS, signal);
    if (signal.aborted && outcome.type === 'retryable') {
      this.#queue.unshift(...batches);
      this.#queuedItems += itemsIn(batches);
    } else this.#settle(batches, outcome);
    // The backoff also applies to the batch that follows a dropped one.
    if (outcome.type === 'retryable')
      await wait(pauseMsOf(MAX_ATTEMPTS, outcome.retryAfterMs), undefined, { ref: false, signal }).catch(
        () => undefined,
      );
    this.#retrying.delete(batches);
  }

  async #post(batches: readonly QueuedBatch[]): Promise<ExportOutcome> {
    const resource = resourceOf(this.#options.serviceName, this.#context.version);
    const { name, urlOf } = this.#signal;
    const { encoding } = batches[0] ?? this.#options;
    const parts = batches.map(({ bytes }) => bytes);
    const body = toExportRequest(name, encoding, parts, resource);
    const endpoint = urlOf(this.#options.endpoint);
    const outcome = await postBatch(body, { ...this.#options, encoding, endpoint });
    free(body);
    this.#report(outcome.problem);
    return outcome;
  }

  #settle(batches: readonly QueuedBatch[], outcome: ExportOutcome): void {
    const items = itemsIn(batches);
    for (const { bytes, length } of batches) {
      this.#queuedLength -= length;
      free(bytes);
    }
    if (outcome.type === 'accepted') {
      const rejected = Math.min(outcome.rejected, items);
      this.#count('sent', items - rejected);
      this.#count('rejected', rejected);
    } else this.#count(outcome.type === 'refused' ? 'rejected' : 'dropped', items);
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

/**
 * The main thread seldom collects its young generation, so the memory of exported batches would add up until V8 collects
 * the whole heap. A part of Node's buffer pool is left alone.
 */
function free({ buffer, byteLength }: Uint8Array): void {
  if (buffer instanceof ArrayBuffer && byteLength === buffer.byteLength) buffer.transfer(0);
}

function itemsIn(batches: readonly Batch[]): number {
  return batches.reduce((sum, { count }) => sum + count, 0);
}
