/** A reader and writer of gRPC-Web bodies that shares no code with the gateway. */

export function frameOf(payload: Uint8Array | string, flags = 0): Buffer {
  const bytes = Buffer.from(payload);
  const prefix = Buffer.from([flags, 0, 0, 0, 0]);
  prefix.writeUInt32BE(bytes.length, 1);
  return Buffer.concat([prefix, bytes]);
}

/** Decodes each group of four characters by itself, as the client `grpc-web` does. */
export function fromText(text: string): Buffer {
  if (text.length % 4 !== 0) throw new Error('the text ends within a group');
  return Buffer.concat((text.match(/..../gs) ?? []).map((group) => Buffer.from(atob(group), 'latin1')));
}

export interface WebBody {
  /** In Latin-1. */
  readonly messages: readonly string[];
  readonly trailers?: Readonly<Record<string, string>>;
}

export function readFrames(body: Buffer): WebBody {
  const messages: string[] = [];
  for (let rest = body; rest.length > 0;) {
    const end = 5 + rest.readUInt32BE(1);
    if (end > rest.length) throw new Error('the body ends within a frame');
    const payload = rest.toString('latin1', 5, end);
    if (rest[0] === 0x80) {
      if (end < rest.length) throw new Error('bytes follow the trailers');
      const lines = [...payload.matchAll(/^([^:\r\n]+):(.*)\r\n/gm)];
      return { messages, trailers: Object.fromEntries(lines.map(([, name, value]) => [name!, value!])) };
    }
    messages.push(payload);
    rest = rest.subarray(end);
  }
  return { messages };
}
