import { standardOutput } from '../../../shared/telemetry/standard-output.js';
import type { ConnectionRecord } from '../../pipeline/exchange/connection-record.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import {
  compileAccessLogFormat,
  compileConnectionFormat,
  headersIn,
  logsUpstreams,
  tokenTexts,
  type AccessLogFormat,
  type LineSettings,
} from './access-log-format.js';

export interface AccessLogOptions extends LineSettings {
  readonly enabled: boolean;
  /** 0 to 1. */
  readonly sampleRate: number;
  /** The tracer whose collector gets the lines instead of standard output. */
  readonly tracer?: string;
}

export interface AccessLogSink {
  /** `line` ends with a line break. */
  write(line: string, record: ExchangeRecord | ConnectionRecord): unknown;
}

/** Lines are passed on in blocks of at most this many characters, or after this time. */
const BLOCK_LENGTH = 16_384;
const BLOCK_MS = 250;

let block = '';
let timer: NodeJS.Timeout | undefined;

/** Each thread has one sink, which survives changes to the log settings. */
const SHARED: AccessLogSink = {
  write: (line) => {
    if (block.length + line.length > BLOCK_LENGTH) writeBlock();
    block += line;
    timer ??= setTimeout(flushAccessLog, BLOCK_MS).unref();
  },
};

function writeBlock(): void {
  if (block !== '') standardOutput().write('access', block);
  block = '';
}

/** Passes on the lines that this thread has collected, which would be lost when it exits. */
export function flushAccessLog(): void {
  clearTimeout(timer);
  timer = undefined;
  writeBlock();
}

class Sample {
  readonly #rate: number;
  /** Increases by the rate with each record. A line is written whenever it reaches 1. */
  #due = 0;

  constructor(rate: number) {
    this.#rate = rate;
  }

  includesNext(): boolean {
    this.#due += this.#rate;
    if (this.#due < 1) return false;
    this.#due -= 1;
    return true;
  }
}

/** Writes sampled lines to standard output in blocks, so that a request never waits for it. */
export class AccessLogWriter {
  readonly needsAttempts: boolean;
  readonly responseHeaders: readonly string[] | undefined;
  readonly #format: AccessLogFormat;
  readonly #connectionFormat: AccessLogFormat<ConnectionRecord>;
  /** Each has its own sample, so that a regular pattern of one cannot hide the other. */
  readonly #requests: Sample;
  readonly #connections: Sample;
  readonly #sink: AccessLogSink;
  readonly #time = new Date();

  constructor(options: AccessLogOptions, sink: AccessLogSink = SHARED) {
    this.#format = compileAccessLogFormat(options);
    this.needsAttempts = logsUpstreams(options);
    const responseHeaders = headersIn(tokenTexts(options), 'o');
    this.responseHeaders = responseHeaders.length > 0 ? responseHeaders : undefined;
    this.#connectionFormat = compileConnectionFormat(options);
    this.#requests = new Sample(options.sampleRate);
    this.#connections = new Sample(options.sampleRate);
    this.#sink = sink;
  }

  write(record: ExchangeRecord): void {
    if (!this.#requests.includesNext()) return;
    this.#time.setTime(Date.now());
    this.#sink.write(`${this.#format(record, this.#time)}\n`, record);
  }

  writeConnection(record: ConnectionRecord): void {
    if (!this.#connections.includesNext()) return;
    this.#time.setTime(Date.now());
    this.#sink.write(`${this.#connectionFormat(record, this.#time)}\n`, record);
  }
}
