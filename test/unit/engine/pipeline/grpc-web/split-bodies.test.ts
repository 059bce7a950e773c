import { expect } from 'chai';
import * as fc from 'fast-check';

import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import type { DownstreamStream } from '../../../../../src/engine/pipeline/exchange/downstream/downstream.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import type { GrpcWebFormat } from '../../../../../src/engine/pipeline/grpc-web/content-types.js';
import { GrpcWebStream } from '../../../../../src/engine/pipeline/grpc-web/grpc-web-stream.js';
import { RequestDecoder } from '../../../../../src/engine/pipeline/grpc-web/request-decoder.js';
import { WRITTEN } from '../../../../../src/engine/transport/transport.js';
import { frameOf, fromText, readFrames } from '../../../../support/engine/grpc-web.js';

const RUNS = { numRuns: 500 };
const formats = fc.constantFrom<GrpcWebFormat>('binary', 'text');
const messages = fc.array(fc.uint8Array({ maxLength: 300, size: 'max' }), { maxLength: 4 });
const cuts = fc.array(fc.nat(), { maxLength: 40, size: 'max' });
const bodyOf = (payloads: readonly Uint8Array[]) =>
  Buffer.concat(payloads.map((payload, index) => frameOf(payload, index % 2)));

function split(bytes: Buffer, positions: readonly number[]): Buffer[] {
  const ends = [...positions.map((at) => at % (bytes.length + 1)), bytes.length].sort((a, b) => a - b);
  return ends.map((end, index) => bytes.subarray(ends[index - 1] ?? 0, end));
}

/** The bytes lie in the middle of a larger buffer, as those of a codec do. */
function chunkOf(bytes: Buffer, isLast: boolean): BodyChunk {
  const buffer = Buffer.concat([Buffer.from('=!'), bytes, Buffer.from('!=')]);
  return new BodyChunk().set(buffer, 2, 2 + bytes.length, isLast);
}

/** Returns the detail of the failure if the body is malformed. */
function decode(format: GrpcWebFormat, parts: readonly Buffer[]): Buffer | string {
  const decoder = new RequestDecoder(format);
  const decoded: Buffer[] = [];
  for (const [index, part] of parts.entries()) {
    const result = decoder.decode(chunkOf(part, index === parts.length - 1));
    if (!(result instanceof BodyChunk)) return result.detail;
    decoded.push(result.copy());
  }
  return Buffer.concat(decoded);
}

const asText = (parts: readonly Buffer[]) =>
  Buffer.from(parts.map((part) => part.toString('base64')).join(''));

describe('the request body of a gRPC-Web call', () => {
  it('is decoded wherever the sender pads it and the network splits it', async () => {
    await fc.assert(
      fc.property(formats, messages, cuts, cuts, (format, payloads, flushes, packets) => {
        const body = bodyOf(payloads);
        const sent = format === 'text' ? asText(split(body, flushes)) : body;
        expect(decode(format, split(sent, packets))).to.deep.equal(body);
      }),
      RUNS,
    );
  });

  it('is malformed exactly if it ends within a message', async () => {
    await fc.assert(
      fc.property(formats, messages, fc.nat(), cuts, (format, payloads, length, packets) => {
        const whole = bodyOf(payloads);
        const body = whole.subarray(0, length % (whole.length + 1));
        const isWhole = [...payloads.keys(), payloads.length].some(
          (count) => bodyOf(payloads.slice(0, count)).length === body.length,
        );
        const result = decode(format, split(format === 'text' ? asText([body]) : body, packets));
        expect(result).to.deep.equal(isWhole ? body : 'the gRPC-Web body ends within a message');
      }),
      RUNS,
    );
  });

  for (const text of [
    'AAAAAAA',
    'AAAAAAA!',
    'AAAAAA=A',
    'AAAAA===',
    'AAAA====',
    'AAAA AAA=',
    'AAAAAA-=',
    'AAAAAAé=',
  ])
    it(`is malformed with the text "${text}", wherever it is split`, () => {
      const bytes = Buffer.from(text, 'latin1');
      for (const at of bytes.keys())
        expect(decode('text', split(bytes, [at]))).to.equal('the gRPC-Web body is not valid base64');
    });

  it('may have line breaks', () => {
    expect(decode('text', [Buffer.from('AAAA\r\nAA'), Buffer.from('A=\n')])).to.deep.equal(frameOf(''));
  });

  it('must not have trailers', () => {
    expect(decode('binary', [frameOf('a:b\r\n', 0x80)])).to.contain('a frame that is not a message');
  });
});

describe('the response body of a gRPC-Web call', () => {
  function respond(format: GrpcWebFormat, parts: readonly Buffer[], isHeldUp = false) {
    const client = { chunks: [] as Buffer[], end: 'open' };
    const sendData = (chunk: BodyChunk) => {
      client.chunks.push(chunk.copy());
      if (chunk.last) client.end = 'complete';
      return WRITTEN;
    };
    const codec = {
      sendHead: (_: unknown, chunk: BodyChunk) => sendData(chunk),
      sendData,
      abort: () => (client.end = 'aborted'),
    } as unknown as DownstreamStream;
    const stream = new GrpcWebStream(codec, { isHeldUp }, { format, cors: undefined, origin: undefined });
    const head = new PlainResponseHead(200, new FieldList(['content-type', 'application/grpc']));
    for (const [index, part] of parts.entries())
      if (index === 0) stream.sendHead(head, chunkOf(part, false));
      else stream.sendData(chunkOf(part, false));
    const received = () => {
      const bytes = Buffer.concat(client.chunks);
      return format === 'text' ? fromText(bytes.toString()) : bytes;
    };
    return { stream, client, received };
  }
  const UNAVAILABLE = new FieldList(['grpc-status', '14']);

  it('has every byte as soon as it arrives, and then the trailers', async () => {
    await fc.assert(
      fc.property(formats, messages, cuts, (format, payloads, packets) => {
        const body = bodyOf(payloads);
        const { stream, client, received } = respond(format, split(body, packets));
        expect(received()).to.deep.equal(body);
        stream.sendTrailers(new FieldList(['grpc-status', '0', 'x-note', 'a: b']));
        expect(client.end).to.equal('complete');
        expect(readFrames(received())).to.deep.equal({
          messages: payloads.map((payload) => Buffer.from(payload).toString('latin1')),
          trailers: { 'grpc-status': '0', 'x-note': 'a: b' },
        });
      }),
      RUNS,
    );
  });

  it('reports a failure between messages as a status, and is aborted within one', () => {
    const body = bodyOf([Buffer.from('abc'), Buffer.from('')]);
    for (const format of ['binary', 'text'] as const)
      for (let length = 0; length <= body.length; length++) {
        const { stream, client } = respond(format, [body.subarray(0, length)]);
        stream.abort(UNAVAILABLE);
        expect(client.end, `${length}`).to.equal([0, 8, 13].includes(length) ? 'complete' : 'aborted');
      }
  });

  it("is aborted if a pending write may still use the backend's buffer", () => {
    const { stream, client } = respond('binary', [frameOf('abc')], true);
    stream.abort(UNAVAILABLE);
    expect(client.end).to.equal('aborted');
  });
});
