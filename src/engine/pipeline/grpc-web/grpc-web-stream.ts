import { unescape } from 'node:querystring';

import { FAILED, type WriteOutcome } from '../../transport/transport.js';
import { BodyChunk } from '../exchange/body/body-chunk.js';
import { StreamWrapper } from '../exchange/body/stream-wrapper.js';
import type { DownstreamStream } from '../exchange/downstream/downstream.js';
import type { Exchange } from '../exchange/exchange.js';
import { FieldList, type Fields } from '../exchange/message/fields.js';
import { PlainResponseHead, type ResponseHead } from '../exchange/message/heads.js';
import type { CorsPolicy } from '../filters/cors.js';
import { withGrpcPrefix } from '../../../shared/formats/http/grpc-message.js';
import type { Failure } from '../exchange/gateway-responses/failure.js';
import { grpcOutcomeIn } from '../exchange/gateway-responses/grpc-response.js';
import { type GrpcWebFormat, isGrpcType, toGrpcWebType } from './content-types.js';
import { MessageFrames } from './message-frames.js';

/** PROTOCOL-WEB.md: the flag of the last frame, which has the trailers. */
const TRAILERS_FLAG = 0x80;

/** 13 is INTERNAL, which gRPC clients report in this case. A gRPC-Web client might take the call for a success. */
const WITHOUT_STATUS = ['grpc-status', '13', 'grpc-message', 'the backend sent no gRPC status'];

/** A page needs these headers to read a status, whatever the CORS filter that allows it exposes. */
const STATUS_HEADERS = 'grpc-status, grpc-message, grpc-status-details-bin';

/** What remains of a response that is not gRPC. */
const KEPT_HEADERS = ['set-cookie', 'retry-after', 'www-authenticate'];

const UNKNOWN = 2;

type Call = Pick<Exchange, 'isHeldUp'>;

interface GrpcWebClient {
  readonly format: GrpcWebFormat;
  readonly cors: CorsPolicy | undefined;
  /** As the client sent it, whatever filters do to the request. */
  readonly origin: string | undefined;
}

/**
 * Sends the response to a gRPC call as gRPC-Web, with its trailers in the body. Messages pass as they arrive. A redirect
 * passes unchanged.
 */
export class GrpcWebStream extends StreamWrapper {
  /** Set if the rule's `grpcWeb` allows the client's origin. */
  cors: CorsPolicy | undefined;
  readonly #call: Call;
  readonly #client: GrpcWebClient;
  /** Set once a gRPC response has begun. */
  #frames: MessageFrames | undefined = undefined;
  /** Trailers-Only: the head has the status. */
  #hasStatus = false;

  constructor(stream: DownstreamStream, call: Call, client: GrpcWebClient) {
    super(stream);
    this.cors = client.cors;
    this.#call = call;
    this.#client = client;
  }

  /** A page must be able to tell a refusal from an outage, but must not read what a backend serves to others. */
  failureInsteadOf({ status, fields }: ResponseHead): Failure | undefined {
    const isGrpc = status === 200 && isGrpcType(fields.get('content-type') ?? '');
    if (isGrpc || isRedirect(status)) return undefined;
    return {
      cause: 'response-not-grpc',
      // A backend's 500 is no error of the gateway's configuration.
      error: 'http_protocol_error',
      status: status < 400 ? 502 : status,
      fields: KEPT_HEADERS.flatMap((name) => fields.getAll(name).flatMap((value) => [name, value])),
      ...(statedError(fields) ?? {
        grpcCode: status < 400 ? UNKNOWN : undefined,
        detail: `the response is not gRPC, and has the HTTP status ${String(status)}`,
      }),
    };
  }

  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const type = head.fields.get('content-type') ?? '';
    if (head.status !== 200 || !isGrpcType(type)) return this.stream.sendHead(head, chunk);
    const fields = head.shared ? head.fields.toList() : head.fields;
    fields.set('content-type', toGrpcWebType(type, this.#client.format));
    fields.remove('content-length');
    fields.remove('trailer');
    this.#frames = new MessageFrames();
    this.#hasStatus = fields.has('grpc-status');
    if (this.cors) this.cors.decorate(this.#client.origin, fields);
    else if (this.#hasStatus && fields.has('access-control-allow-origin'))
      fields.add('access-control-expose-headers', STATUS_HEADERS);
    return this.stream.sendHead(new PlainResponseHead(200, fields), this.#translate(this.#frames, chunk));
  }

  override sendData(chunk: BodyChunk): WriteOutcome {
    return this.stream.sendData(this.#frames ? this.#translate(this.#frames, chunk) : chunk);
  }

  override sendTrailers(fields: Fields): void {
    if (!this.#frames) this.stream.sendTrailers(fields);
    else if (!this.#sendEnd(fields)) this.stream.abort();
  }

  /** Aborts the stream if a write is pending, because that write uses the backend's buffer, which is about to be reused. */
  override abort(errorTrailers?: Fields): void {
    if (!errorTrailers || this.#call.isHeldUp || !this.#sendEnd(errorTrailers)) this.stream.abort();
  }

  /** Returns false if the trailers cannot be sent. Within a message, the client would read them as a part of it. */
  #sendEnd(trailers: Fields): boolean {
    return (
      this.#frames?.isAtBoundary === true &&
      this.stream.sendData(this.#encode(trailersFrame(trailers), true)) !== FAILED
    );
  }

  #translate(frames: MessageFrames, chunk: BodyChunk): BodyChunk {
    frames.read(chunk.buffer, chunk.start, chunk.end);
    if (chunk.last && !this.#hasStatus && frames.isAtBoundary)
      return this.#encode(Buffer.concat([chunk.view(), trailersFrame(new FieldList())]), true);
    return this.#client.format === 'text' ? this.#encode(chunk.view(), chunk.last) : chunk;
  }

  /** Each chunk of text has its own padding, so that no byte of a message waits for the next chunk. */
  #encode(bytes: Buffer, isLast: boolean): BodyChunk {
    const encoded = this.#client.format === 'text' ? Buffer.from(bytes.toString('base64'), 'latin1') : bytes;
    return new BodyChunk().set(encoded, 0, encoded.length, isLast);
  }
}

/** The gRPC error that a head states although its status or content type is wrong. */
function statedError(fields: Fields): Pick<Failure, 'grpcCode' | 'detail'> | undefined {
  const { code = 0 } = grpcOutcomeIn(fields) ?? {};
  return code === 0 ? undefined : { grpcCode: code, detail: unescape(fields.get('grpc-message') ?? '') };
}

function isRedirect(status: number): boolean {
  return status >= 300 && status < 400;
}

/** The trailers as the header lines of HTTP/1.1, with names in lower case. */
function trailersFrame(trailers: Fields): Buffer {
  let lines = '';
  const addLine = (name: string, value: string): void => {
    lines += `${name}:${value}\r\n`;
  };
  trailers.forEach(addLine);
  if (!trailers.has('grpc-status')) new FieldList(WITHOUT_STATUS).forEach(addLine);
  const frame = withGrpcPrefix(Buffer.from(lines, 'latin1'));
  frame[0] = TRAILERS_FLAG;
  return frame;
}
