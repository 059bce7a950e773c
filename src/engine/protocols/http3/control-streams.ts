import { NOTHING_YET, type QuicStream } from '../quic/quic.js';
import { FrameReader, type FrameSink, type Treatment } from './frame-reader.js';
import {
  CANCEL_PUSH,
  ERROR,
  GOAWAY,
  isDefinedFrame,
  MAX_PUSH_ID,
  readVarint,
  readVarints,
  SETTINGS,
  varintLength,
} from './frames.js';

const STREAM = { control: 0, push: 1, encoder: 2, decoder: 3 } as const;
/** Open at once. A client needs three, and may add some of reserved types, which are closed when their type is known. */
const MAX_STREAMS = 16;
const MAX_FRAME_BYTES = 4096;
/** The only encoder instruction that fits a table of capacity 0 (RFC 9204 section 4.3.1). */
const SET_CAPACITY_0 = 0x20;
const readBuffer = Buffer.allocUnsafeSlow(4096);

interface Incoming {
  readonly stream: QuicStream;
  /** The bytes of the stream type, until it is complete. */
  readonly typeBytes: number[];
  type: number | undefined;
}

/** The unidirectional streams of a client (RFC 9114 section 6.2). None of their settings changes how we respond. */
export class ControlStreams implements FrameSink {
  readonly #fail: (code: number) => void;
  readonly #open = new Set<Incoming>();
  readonly #types = new Set<number>();
  readonly #frames = new FrameReader(this);
  #hasSettings = false;

  /** @param fail ends the connection with this error. */
  constructor(fail: (code: number) => void) {
    this.#fail = fail;
  }

  add(stream: QuicStream): void {
    if (this.#open.size >= MAX_STREAMS) this.read();
    if (this.#open.size >= MAX_STREAMS) this.#fail(ERROR.excessiveLoad);
    else this.#open.add({ stream, typeBytes: [], type: undefined });
  }

  read(): void {
    for (const incoming of this.#open) {
      let length: number;
      do {
        length = incoming.stream.read(readBuffer);
        if (length > 0) this.#onBytes(incoming, length);
      } while (length === readBuffer.length);
      if (length >= NOTHING_YET || !this.#open.has(incoming)) continue;
      if (incoming.type === undefined) this.#drop(incoming);
      else this.#fail(ERROR.closedCriticalStream);
    }
  }

  onFrameStart(type: number, length: number): Treatment {
    if (!this.#hasSettings && type !== SETTINGS) return this.#stop(ERROR.missingSettings);
    if (!isDefinedFrame(type)) return 'skip';
    const isAllowed =
      type === SETTINGS ? !this.#hasSettings : [GOAWAY, MAX_PUSH_ID, CANCEL_PUSH].includes(type);
    this.#hasSettings = true;
    if (!isAllowed) return this.#stop(ERROR.frameUnexpected);
    return length > MAX_FRAME_BYTES ? this.#stop(ERROR.excessiveLoad) : 'collect';
  }

  onFrame(type: number, payload: Buffer): void {
    const values = readVarints(payload);
    if (!values || (type === SETTINGS ? values.length % 2 !== 0 : values.length !== 1))
      this.#fail(ERROR.frame);
    // We never promise a push.
    else if (type === CANCEL_PUSH) this.#fail(ERROR.id);
    else if (type === SETTINGS && !areValidSettings(values)) this.#fail(ERROR.settings);
  }

  onPayload(): void {
    // Every frame is collected or skipped.
  }

  #onBytes(incoming: Incoming, length: number): void {
    const { typeBytes } = incoming;
    let at = 0;
    while (incoming.type === undefined && at < length) {
      if (typeBytes.push(readBuffer[at++] ?? 0) === varintLength(typeBytes[0] ?? 0))
        this.#identify(incoming, readVarint(Uint8Array.from(typeBytes), 0));
    }
    if (incoming.type === STREAM.control) this.#frames.read(readBuffer, at, length);
    else if (
      incoming.type === STREAM.encoder &&
      readBuffer.subarray(at, length).some((byte) => byte !== SET_CAPACITY_0)
    )
      this.#fail(ERROR.encoderStream);
  }

  #identify(incoming: Incoming, type: number): void {
    incoming.type = type;
    if (type > STREAM.decoder) this.#drop(incoming);
    else if (type === STREAM.push || this.#types.has(type)) this.#fail(ERROR.streamCreation);
    else this.#types.add(type);
  }

  #drop(incoming: Incoming): void {
    incoming.stream.release();
    this.#open.delete(incoming);
  }

  #stop(code: number): Treatment {
    this.#fail(code);
    return 'stop';
  }
}

/** RFC 9114 section 7.2.4: no identifier twice, and none of those that only HTTP/2 has. */
function areValidSettings(values: readonly number[]): boolean {
  const identifiers = values.filter((value, index) => index % 2 === 0 && Number.isSafeInteger(value));
  return new Set(identifiers).size === identifiers.length && identifiers.every((id) => id === 1 || id > 5);
}
