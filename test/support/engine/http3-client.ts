import { FieldList } from '../../../src/engine/pipeline/exchange/message/fields.js';
import { FrameReader } from '../../../src/engine/protocols/http3/frame-reader.js';
import { DATA, frame, HEADERS, SETTINGS, varints } from '../../../src/engine/protocols/http3/frames.js';
import { decodeSection } from '../../../src/engine/protocols/http3/qpack/section-decoder.js';
import { encodeSection } from '../../../src/engine/protocols/http3/qpack/section-encoder.js';
import { BROKEN, FINISHED, type QuicStream } from '../../../src/engine/protocols/quic/quic.js';
import { QuicClient, type QuicClientOptions } from './quic-client.js';

export type Headers = Readonly<Record<string, string>>;
export const CONTROL_PREFACE = Buffer.concat([varints(0), frame(SETTINGS, Buffer.alloc(0))]);

export function headersFrame(headers: Headers): Buffer {
  return linesFrame(Object.entries(headers));
}

export function linesFrame(lines: readonly (readonly [name: string, value: string])[]): Buffer {
  return frame(HEADERS, encodeSection(0, new FieldList(lines.flat())));
}

export function requestFrame(path: string, headers: Headers = {}): Buffer {
  return headersFrame({
    ':method': 'GET',
    ':scheme': 'https',
    ':authority': 'a.test',
    ':path': path,
    ...headers,
  });
}

export function dataFrame(body: string | Buffer): Buffer {
  return frame(DATA, Buffer.from(body));
}

/** What has arrived on a request stream. */
export class Http3Response {
  /** Interim responses, the final one, then trailers. Values of a repeated field are on separate lines. */
  readonly sections: Headers[] = [];
  state: 'open' | 'finished' | 'reset' = 'open';
  readonly #parts: Buffer[] = [];
  readonly #reader = new FrameReader({
    onFrameStart: (type) => (type === DATA ? 'pass' : 'collect'),
    onPayload: (buffer, start, end) => this.#parts.push(Buffer.from(buffer.subarray(start, end))),
    onFrame: (_, payload) => {
      const fields = decodeSection(payload, Infinity)?.fields ?? [];
      const section: Record<string, string> = {};
      for (let at = 0; at < fields.length; at += 2) {
        const [name = '', value = ''] = fields.slice(at, at + 2);
        section[name] = name in section ? `${section[name]}\n${value}` : value;
      }
      this.sections.push(section);
    },
  });

  get headers(): Headers {
    return this.sections.find((section) => Number(section[':status']) >= 200) ?? {};
  }

  get status(): number {
    return Number(this.headers[':status'] ?? 0);
  }

  get body(): Buffer {
    return Buffer.concat(this.#parts);
  }

  take(bytes: Buffer): this {
    this.#reader.read(bytes, 0, bytes.length);
    return this;
  }
}

const readBuffer = Buffer.alloc(65_536);

export class Http3Call extends Http3Response {
  readonly stream: QuicStream;
  readonly #client: QuicClient;

  constructor(client: QuicClient, stream: QuicStream) {
    super();
    this.#client = client;
    this.stream = stream;
  }

  async send(bytes: Buffer, ends: boolean): Promise<void> {
    let at = 0;
    await this.#client.until(() => {
      const taken = this.stream.write(bytes.subarray(at), ends);
      return taken === BROKEN || (at += taken) === bytes.length;
    });
  }

  /** Reads until the stream ends, or until `isEnough`. */
  receive(isEnough: () => boolean = () => false): Promise<this> {
    return this.#client.until(() => {
      let length = 0;
      while (this.state === 'open' && (length = this.stream.read(readBuffer)) > 0)
        this.take(readBuffer.subarray(0, length));
      if (length < 0) this.state = length === FINISHED ? 'finished' : 'reset';
      return (this.state !== 'open' || isEnough()) && this;
    });
  }
}

export class Http3Client extends QuicClient {
  /** Resolves when the handshake has ended, however it has. */
  static async connect(port: number, options?: QuicClientOptions): Promise<Http3Client> {
    const client = new Http3Client(port, options);
    await client.until(() => client.isSecure || client.closeCode !== undefined);
    client.openStream(true)?.write(CONTROL_PREFACE, false);
    return client;
  }

  async open(bytes: Buffer, ends: boolean): Promise<Http3Call> {
    const call = new Http3Call(this, await this.until(() => this.openStream()));
    await call.send(bytes, ends);
    return call;
  }

  async request(path: string, headers?: Headers, body?: string | Buffer): Promise<Http3Response> {
    const frames = [requestFrame(path, headers), ...(body === undefined ? [] : [dataFrame(body)])];
    return (await this.open(Buffer.concat(frames), true)).receive();
  }
}
