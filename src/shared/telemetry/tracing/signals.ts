/** What differs between the export of spans and of logs. */
import type { LogRecord } from './log-record.js';
import { logRecordToJson, spanToJson, toJsonRequest } from './otlp-json.js';
import { logRecordToProtobuf, spanToProtobuf, toProtobufRequest } from './otlp-protobuf.js';
import type { Span, TracerOptions } from './span.js';

export const TRACES_PATH = '/v1/traces';
export const LOGS_PATH = '/v1/logs';

export interface Signal<Item> {
  readonly name: 'span' | 'log';
  /** @param endpoint the tracer's URL for spans. */
  readonly urlOf: (endpoint: string) => string;
  /** The characters that an item has besides its attributes, whose length is limited. */
  readonly lengthOf: (item: Item) => number;
  readonly toJson: (item: Item) => string;
  readonly toProtobuf: (item: Item) => Buffer;
}

export const SPAN_SIGNAL: Signal<Span> = {
  name: 'span',
  urlOf: (endpoint) => endpoint,
  lengthOf: () => 0,
  toJson: spanToJson,
  toProtobuf: spanToProtobuf,
};

export const LOG_SIGNAL: Signal<LogRecord> = {
  name: 'log',
  urlOf: (endpoint) => {
    const url = new URL(endpoint);
    url.pathname = `${url.pathname.slice(0, -TRACES_PATH.length)}${LOGS_PATH}`;
    return url.href;
  },
  lengthOf: ({ body }) => body.length,
  toJson: logRecordToJson,
  toProtobuf: logRecordToProtobuf,
};

/** @param parts the bytes of one or more batches in this encoding. */
export function toExportRequest(
  signal: Signal<never>['name'],
  encoding: TracerOptions['encoding'],
  parts: readonly Uint8Array[],
  resource: Span['attributes'],
): Buffer {
  return encoding === 'json' ? toJsonRequest(parts, resource, signal) : toProtobufRequest(parts, resource);
}
