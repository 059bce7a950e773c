import { endOutput, standardOutput } from '../../telemetry/standard-output.js';
import type { ExchangeRecord } from '../exchange/exchange-record.js';
import { compileAccessLogFormat, type AccessLogFormat } from './access-log-format.js';

export interface AccessLogOptions {
  readonly enabled: boolean;
  /** `common`, `combined`, `json`, or a format of `%{…}` tokens. */
  readonly format: string;
  /** 0 to 1. */
  readonly sampleRate: number;
  /** Names of users stand in the formats that have a name. */
  readonly users?: boolean;
}

interface Sink {
  write(line: string): unknown;
}

let output: ReturnType<typeof standardOutput> | undefined;

/** A thread has one, however often the settings of its log change. */
const SHARED: Sink = {
  write: (line) => (output ??= standardOutput({ sync: false, minLength: 4096 })).write(line),
};

/** Resolves when the lines of this thread have been written: they wait for others, and end with the thread. */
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
  /** Grows by the rate with each request: a line is written whenever it reaches one. */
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
