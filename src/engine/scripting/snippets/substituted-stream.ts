import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { DownstreamStream } from '../../pipeline/exchange/downstream/downstream.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { PlainResponseHead, type ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { FAILED, WRITTEN, type WriteOutcome } from '../../transport/transport.js';
import type { Substitution } from './substitution.js';
import { StreamWrapper } from '../../pipeline/exchange/body/stream-wrapper.js';

/** Headers that describe the bytes before substitution. */
const OUTDATED = [
  'content-length',
  'accept-ranges',
  'etag',
  'last-modified',
  'content-digest',
  'repr-digest',
];

/** Applies `sub_filter` to a response body. Each chunk gives at most one chunk, so backpressure passes through. */
export class SubstitutedStream extends StreamWrapper {
  readonly #substitution: Substitution;

  constructor(stream: DownstreamStream, substitution: Substitution) {
    super(stream);
    this.#substitution = substitution;
  }

  sendHead({ status, fields: given, protocol }: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const fields = given.toList();
    for (const name of OUTDATED) fields.remove(name);
    const output = this.#substitute(chunk, chunk.last);
    return output
      ? this.stream.sendHead(new PlainResponseHead(status, fields, -1, protocol), output)
      : FAILED;
  }

  override sendData(chunk: BodyChunk): WriteOutcome {
    const output = this.#substitute(chunk, chunk.last);
    if (!output) return FAILED;
    return output.length > 0 || output.last ? this.stream.sendData(output) : WRITTEN;
  }

  override sendTrailers(fields: Fields): void {
    const rest = this.#substitute(new BodyChunk(), true);
    if (rest && rest.length > 0 && this.stream.sendData(rest) === FAILED) return;
    this.stream.sendTrailers(fields);
  }

  #substitute({ buffer, start, end, last }: BodyChunk, isEnd: boolean): BodyChunk | undefined {
    const text = this.#substitution.push(buffer.toString('latin1', start, end), isEnd);
    if (text !== undefined) return new BodyChunk().set(Buffer.from(text, 'latin1'), 0, text.length, last);
    this.stream.abort();
    return undefined;
  }

  /** Error trailers would end a body whose last bytes are still held here. */
  override abort(): void {
    this.stream.abort();
  }
}
