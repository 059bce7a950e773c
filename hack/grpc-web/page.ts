/** Runs in Chromium, and gives the two client libraries one interface. Every message is a `google.protobuf.StringValue`. */
import { create, createFileRegistry, type DescMethod, fromBinary, toBinary } from '@bufbuild/protobuf';
import {
  file_google_protobuf_wrappers as wrappers,
  FileDescriptorProtoSchema,
  type StringValue,
  StringValueSchema,
} from '@bufbuild/protobuf/wkt';
import { ConnectError, createClient } from '@connectrpc/connect';
import { createGrpcWebTransport } from '@connectrpc/connect-web';
import { GrpcWebClientBase, MethodDescriptor, MethodType, type RpcError } from 'grpc-web';

export type Client = 'grpc-web text' | 'grpc-web binary' | 'connect-web';
type Metadata = Readonly<Record<string, string>>;

export interface CallOptions {
  /** `Watch` streams its responses. The others are unary. */
  readonly method: 'Echo' | 'Fail' | 'Wait' | 'Watch';
  /** In the package `shop`. */
  readonly service?: string;
  readonly message?: string;
  readonly metadata?: Metadata;
  readonly timeoutMs?: number;
  readonly withCredentials?: boolean;
}

export interface Outcome {
  readonly messages: string[];
  /** The gRPC status, once the call has ended. */
  code?: number;
  details?: string;
  headers?: Metadata;
  trailers?: Metadata;
}

export interface Call {
  /** Grows while the call runs. */
  readonly outcome: Outcome;
  cancel(): void;
}

export function start(client: Client, baseUrl: string, options: CallOptions): Call {
  if (client === 'connect-web') return startConnect(baseUrl, options);
  return startGrpcWeb(client === 'grpc-web text' ? 'text' : 'binary', baseUrl, options);
}

/** Makes the calls that the stubs of protoc-gen-grpc-web make. */
function startGrpcWeb(format: string, baseUrl: string, options: CallOptions): Call {
  const { method, service = 'Orders', message = '', timeoutMs, withCredentials = false } = options;
  const path = `/shop.${service}/${method}`;
  const descriptor = new MethodDescriptor<object, object>(
    path,
    method === 'Watch' ? MethodType.SERVER_STREAMING : MethodType.UNARY,
    Object,
    Object,
    (request: StringValue) => toBinary(StringValueSchema, request),
    (bytes: Uint8Array) => fromBinary(StringValueSchema, bytes),
  );
  const metadata = { ...options.metadata, ...(timeoutMs && { deadline: String(Date.now() + timeoutMs) }) };
  const call = [baseUrl + path, create(StringValueSchema, { value: message }), metadata, descriptor] as const;
  const client = new GrpcWebClientBase({ format, withCredentials });
  const outcome: Outcome = { messages: [] };
  const receive = (response: object): void => {
    outcome.messages.push((response as StringValue).value);
  };
  const fail = ({ code, message: details, metadata: trailers }: RpcError): void => {
    if (outcome.code === undefined) Object.assign(outcome, { code, details, trailers });
  };
  const stream =
    method === 'Watch'
      ? client
          .serverStreaming(...call)
          .on('data', receive)
          .on('error', fail)
      : client.rpcCall(...call, (error: RpcError | null, response) => {
          if (error) fail(error);
          else receive(response);
        });
  stream.on('metadata', (headers) => (outcome.headers = headers));
  stream.on('status', (status) => (outcome.trailers ??= status.metadata ?? {}));
  stream.on('end', () => (outcome.code ??= 0));
  return { outcome, cancel: stream.cancel.bind(stream) };
}

function startConnect(baseUrl: string, options: CallOptions): Call {
  const { method, message = '', metadata, timeoutMs, withCredentials } = options;
  const transport = createGrpcWebTransport({
    baseUrl,
    fetch: (url, init) => fetch(url, { ...init, credentials: withCredentials ? 'include' : 'same-origin' }),
  });
  const outcome: Outcome = { messages: [] };
  const controller = new AbortController();
  const { parent, localName } = describe(options);
  // Without generated code, the compiler does not know the methods.
  const stub = createClient(parent, transport)[localName] as unknown as (
    ...call: object[]
  ) => Promise<StringValue> & AsyncIterable<StringValue>;
  const receive = async (): Promise<void> => {
    const result = stub(
      { value: message },
      {
        headers: metadata,
        timeoutMs,
        signal: controller.signal,
        onHeader: (headers: Headers) => (outcome.headers = Object.fromEntries(headers)),
        onTrailer: (trailers: Headers) => (outcome.trailers = Object.fromEntries(trailers)),
      },
    );
    for await (const { value } of method === 'Watch' ? result : [await result]) outcome.messages.push(value);
    outcome.code = 0;
  };
  receive().catch((reason: unknown) => {
    const { code, rawMessage: details, metadata: trailers } = ConnectError.from(reason);
    Object.assign(outcome, { code, details, trailers: Object.fromEntries(trailers) });
  });
  return { outcome, cancel: controller.abort.bind(controller) };
}

/** What protoc-gen-es would generate for the method. */
function describe({ service = 'Orders', method: name }: CallOptions): DescMethod {
  const type = `.${StringValueSchema.typeName}`;
  const method = [{ name, inputType: type, outputType: type, serverStreaming: name === 'Watch' }];
  const file = create(FileDescriptorProtoSchema, {
    name: 'shop.proto',
    package: 'shop',
    syntax: 'proto3',
    dependency: [wrappers.proto.name],
    service: [{ name: service, method }],
  });
  const described = createFileRegistry(file, () => wrappers).getService(`shop.${service}`)?.methods[0];
  if (!described) throw new Error(`shop.${service} has no method ${name}`);
  return described;
}
