import { BodyChunk } from '../exchange/body/body-chunk.js';
import type { BodyDecoder } from '../exchange/exchange.js';
import { type Failure, failureOf } from '../exchange/gateway-responses/failure.js';
import type { GrpcWebFormat } from './content-types.js';
import { MessageFrames } from './message-frames.js';

/** base64 encodes three bytes in a group of four characters. */
const GROUP = 4;

/** Turns the body of a gRPC-Web call into that of a gRPC call. It keeps at most three characters between chunks. */
export class RequestDecoder implements BodyDecoder {
  readonly #format: GrpcWebFormat;
  readonly #frames = new MessageFrames();
  /** The beginning of a group. */
  #rest = '';

  constructor(format: GrpcWebFormat) {
    this.#format = format;
  }

  decode(chunk: BodyChunk): BodyChunk | Failure {
    const decoded = this.#format === 'text' ? this.#decodeText(chunk) : chunk;
    if (!decoded) return malformed('is not valid base64');
    const frames = this.#frames;
    frames.read(decoded.buffer, decoded.start, decoded.end);
    if (frames.hasUnknownFlags) return malformed('has a frame that is not a message');
    return chunk.last && !frames.isAtBoundary ? malformed('ends within a message') : decoded;
  }

  #decodeText({ buffer, start, end, last }: BodyChunk): BodyChunk | undefined {
    // Tools such as base64(1) break their output into lines.
    const text = this.#rest + buffer.toString('latin1', start, end).replaceAll(/[\r\n]/g, '');
    const whole = text.length - (text.length % GROUP);
    this.#rest = text.slice(whole);
    if (last && this.#rest !== '') return undefined;
    const bytes = decodeSegments(text.slice(0, whole));
    return bytes && new BodyChunk().set(bytes, 0, bytes.length, last);
  }
}

/**
 * PROTOCOL-WEB.md: a sender may pad each part that it flushes, so padding can occur anywhere. `Buffer` stops at the first
 * padding and skips invalid characters, which is why it gets one checked segment at a time.
 */
function decodeSegments(text: string): Buffer | undefined {
  if (/[^\d+/=A-Za-z]/.test(text)) return undefined;
  const bytes = Buffer.allocUnsafe((text.length / GROUP) * 3);
  let length = 0;
  for (let start = 0; start < text.length;) {
    const padding = text.indexOf('=', start);
    const end = padding < 0 ? text.length : padding - (padding % GROUP) + GROUP;
    if (padding >= 0 && (padding % GROUP < 2 || text[end - 1] !== '=')) return undefined;
    length += bytes.write(text.slice(start, end), length, 'base64');
    start = end;
  }
  return bytes.subarray(0, length);
}

function malformed(problem: string): Failure {
  return failureOf('grpc-web-malformed', `the gRPC-Web body ${problem}`);
}
