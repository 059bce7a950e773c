import { standardOutput } from '../../../shared/telemetry/standard-output.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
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

export interface AccessLogSink {
  write(line: string): unknown;
}

/** Lines are passed on in blocks of at most this many characters, or after this time. */
const BLOCK_LENGTH = 16_384;
const BLOCK_MS = 250;

export class BlockSink implements AccessLogSink {
  readonly #output: (block: string) => void;
  #block = '';
  #timer: NodeJS.Timeout | undefined = undefined;

  constructor(output: (block: string) => void) {
    this.#output = output;
  }

  write(line: string): void {
    if (this.#block.length + line.length > BLOCK_LENGTH) this.#writeBlock();
    this.#block += line;
    this.#timer ??= setTimeout(this.flush, BLOCK_MS).unref();
  }

  readonly flush = (): void => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#writeBlock();
  };

  #writeBlock(): void {
    if (this.#block !== '') this.#output(this.#block);
    this.#block = '';
  }
}

/** Each thread has one sink, which survives changes to the log settings. */
const SHARED = new BlockSink((block) => {
  standardOutput().write('access', block);
});

/** Passes on the lines that this thread has collected, which would be lost when it exits. */
export function flushAccessLog(): void {
  SHARED.flush();
}

/** Writes sampled lines to standard output in blocks, so that a request never waits for it. */
export class AccessLogWriter {
  readonly #format: AccessLogFormat;
  readonly #sampleRate: number;
  readonly #sink: AccessLogSink;
  /** Increases by the sample rate with each request. A line is written whenever it reaches 1. */
  #due = 0;
  readonly #time = new Date();

  constructor({ format, sampleRate, users }: AccessLogOptions, sink: AccessLogSink = SHARED) {
    this.#format = compileAccessLogFormat(format, users);
    this.#sampleRate = sampleRate;
    this.#sink = sink;
  }

  write(record: ExchangeRecord): void {
    this.#due += this.#sampleRate;
    if (this.#due < 1) return;
    this.#due -= 1;
    this.#time.setTime(Date.now());
    this.#sink.write(`${this.#format(record, this.#time)}\n`);
  }
}
