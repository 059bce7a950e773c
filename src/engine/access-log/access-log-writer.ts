import { endOutput, standardOutput } from '../../shared/telemetry/standard-output.js';
import type { ExchangeRecord } from '../exchange/exchange-record.js';
import { compileAccessLogFormat, type AccessLogFormat } from './access-log-format.js';

export interface AccessLogOptions {
  readonly enabled: boolean;
  /** `common`, `combined`, `json`, or a format of `%{…}` tokens. */
  readonly format: string;
  /** 0 to 1. */
  readonly sampleRate: number;
  /** Whether the named formats include user names. */
  readonly users?: boolean;
}

interface Sink {
  write(line: string): unknown;
}

let output: ReturnType<typeof standardOutput> | undefined;

/** Each thread has one sink, which survives changes to the log settings. */
const SHARED: Sink = {
  write: (line) => (output ??= standardOutput({ sync: false, minLength: 4096 })).write(line),
};

/** Resolves when this thread's lines have been written. Lines are buffered, and would be lost when the thread exits. */
export async function endAccessLog(): Promise<void> {
  const ended = output;
  output = undefined;
  if (ended) await endOutput(ended);
}

/** Writes sampled lines to standard output in blocks, so that a request never waits for it. */
export class AccessLogWriter {
  readonly #format: AccessLogFormat;
  readonly #sampleRate: number;
  readonly #sink: Sink;
  /** Increases by the sample rate with each request. A line is written whenever it reaches 1. */
  #due = 0;

  constructor({ format, sampleRate, users }: AccessLogOptions, sink: Sink = SHARED) {
    this.#format = compileAccessLogFormat(format, users);
    this.#sampleRate = sampleRate;
    this.#sink = sink;
  }

  write(record: ExchangeRecord): void {
    this.#due += this.#sampleRate;
    if (this.#due < 1) return;
    this.#due -= 1;
    this.#sink.write(`${this.#format(record, new Date())}\n`);
  }
}
