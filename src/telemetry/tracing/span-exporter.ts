import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import { messageOf } from '../../util/errors.js';
import type { Logger } from '../logger.js';
import { toOtlpJson } from './otlp-json.js';
import type { Span } from './span.js';
import type { TracerOptions } from './tracer-options.js';

const compress = promisify(gzip);

/** A collector that is away costs memory for so many spans and no more. */
const MOST_WAITING = 8_192;
const BATCH = 512;
const INTERVAL_MS = 1_000;
/** After a failure. */
const PAUSE_MS = 5_000;

export type SpanResult = 'sent' | 'dropped';

export interface SpanExporterContext {
  readonly tracer: string;
  readonly version: string;
  readonly logger: Logger;
  /** Writes a line to standard output. */
  readonly print: (line: string) => void;
  readonly count: (result: SpanResult, spans: number) => void;
}

/** Hands the spans of one tracer on, some at a time. Never throws, never waits for the collector. */
export class SpanExporter {
  readonly #options: TracerOptions;
  readonly #context: SpanExporterContext;
  #waiting: Span[] = [];
  #timer: NodeJS.Timeout | undefined;
  #sending: Promise<void> | undefined;
  #problem: string | undefined;

  constructor(options: TracerOptions, context: SpanExporterContext) {
    this.#options = options;
    this.#context = context;
  }

  add(spans: readonly Span[]): void {
    if (this.#options.provider === 'none') return;
    const tagged = spans.map((span) => this.#tag(span));
    if (this.#options.provider === 'stdout') {
      for (const span of tagged) this.#context.print(`${JSON.stringify({ span })}\n`);
      this.#context.count('sent', tagged.length);
      return;
    }
    const room = Math.max(0, MOST_WAITING - this.#waiting.length);
    this.#waiting.push(...tagged.slice(0, room));
    if (tagged.length > room) this.#context.count('dropped', tagged.length - room);
    this.#schedule(this.#waiting.length >= BATCH ? 0 : INTERVAL_MS);
  }

  /** Sends what waits, once. */
  async close(): Promise<void> {
    clearTimeout(this.#timer);
    await this.#sending;
    clearTimeout(this.#timer);
    if (this.#waiting.length > 0) await this.#send(this.#waiting.splice(0));
  }

  #tag(span: Span): Span {
    const { tags, omittedTags } = this.#options;
    const attributes = Object.entries({ ...span.attributes, ...tags });
    const kept = attributes.filter(([name]) => !omittedTags.includes(name));
    return { ...span, attributes: Object.fromEntries(kept) };
  }

  #schedule(ms: number): void {
    if (this.#sending || (this.#timer && ms > 0)) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#sending = this.#sendNext();
    }, ms).unref();
  }

  async #sendNext(): Promise<void> {
    const isSent = await this.#send(this.#waiting.splice(0, BATCH));
    this.#sending = undefined;
    if (this.#waiting.length > 0) this.#schedule(isSent ? 0 : PAUSE_MS);
  }

  async #send(spans: readonly Span[]): Promise<boolean> {
    const problem = await this.#post(spans);
    this.#context.count(problem === undefined ? 'sent' : 'dropped', spans.length);
    this.#report(problem);
    return problem === undefined;
  }

  async #post(spans: readonly Span[]): Promise<string | undefined> {
    const { endpoint, serviceName: name, headers, timeoutMs, isCompressed } = this.#options;
    const text = toOtlpJson(spans, { name, version: this.#context.version });
    try {
      const response = await fetch(endpoint, {
        method: 'POST',
        headers: {
          'content-type': 'application/json',
          ...(isCompressed && { 'content-encoding': 'gzip' }),
          ...headers,
        },
        body: isCompressed ? await compress(text) : text,
        signal: AbortSignal.timeout(timeoutMs),
        redirect: 'error',
      });
      await response.body?.cancel();
      return response.ok ? undefined : `it answers ${String(response.status)}`;
    } catch (error) {
      const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
      return messageOf(cause);
    }
  }

  /** Once when it begins to fail, and once when it works again. */
  #report(problem: string | undefined): void {
    const { logger, tracer } = this.#context;
    const { endpoint } = this.#options;
    if (problem !== undefined && this.#problem === undefined)
      logger.warn({ tracer, endpoint, problem }, 'spans cannot be sent, they are lost meanwhile');
    else if (problem === undefined && this.#problem !== undefined)
      logger.info({ tracer, endpoint }, 'spans are sent again');
    this.#problem = problem;
  }
}
