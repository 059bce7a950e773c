import { promisify } from 'node:util';

import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { StringValueSchema } from '@bufbuild/protobuf/wkt';
import * as grpc from '@grpc/grpc-js';

import type { TestRun } from '../apps/support/test-run.js';

/** `grpc-message` is percent-encoded. */
export const NOT_FOUND = { code: grpc.status.NOT_FOUND, details: 'no order für 100 %' };

export interface Message {
  readonly value: string;
}

export const encode = ({ value }: Message): Buffer =>
  Buffer.from(toBinary(StringValueSchema, create(StringValueSchema, { value })));
export const decode = (bytes: Buffer): Message => ({ value: fromBinary(StringValueSchema, bytes).value });

export function metadataOf(values: Readonly<Record<string, string>>): grpc.Metadata {
  return grpc.Metadata.fromHttp2Headers(values);
}

/** A grpc-js server that knows nothing about gRPC-Web, and keeps each call for the checks. */
export class OrdersServer {
  readonly calls: grpc.ServerUnaryCall<Message, Message>[] = [];
  /** The calls of `Watch`, to which the checks respond. */
  readonly streams: grpc.ServerWritableStream<Message, Message>[] = [];

  /** Serves the same methods in each of these services until the run ends. Returns the port. */
  listen(run: TestRun, services: readonly string[]): Promise<number> {
    const server = new grpc.Server();
    const unary: Record<string, grpc.handleUnaryCall<Message, Message>> = {
      Echo: (call, respond) => {
        call.sendMetadata(metadataOf({ 'x-header': 'first' }));
        respond(null, call.request, metadataOf({ 'x-trailer': 'last', 'x-trailer-bin': 'AP8=' }));
      },
      Fail: (_, respond) => {
        respond({ ...NOT_FOUND, metadata: metadataOf({ 'x-trailer': 'last' }) });
      },
      Wait: () => undefined,
    };
    for (const service of services) {
      for (const [method, handle] of Object.entries(unary)) {
        const record: typeof handle = (call, respond) => {
          this.calls.push(call);
          handle(call, respond);
        };
        server.register(`/shop.${service}/${method}`, record, encode, decode, 'unary');
      }
      const keep: grpc.handleServerStreamingCall<Message, Message> = (call) => {
        this.calls.push(call);
        this.streams.push(call);
      };
      server.register(`/shop.${service}/Watch`, keep, encode, decode, 'serverStream');
    }
    run.onClose(() => {
      server.forceShutdown();
    });
    return promisify(server.bindAsync.bind(server))('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
  }

  forget(): void {
    this.calls.length = 0;
    this.streams.length = 0;
  }
}
