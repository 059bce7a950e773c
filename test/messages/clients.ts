/** Clients that send any bytes on a new connection. Each resolves with undefined if no complete response arrives. */
import { connect } from 'node:net';
import * as frame from '../../src/engine/protocols/http2/frame.js';
import { RawClient, type RawResponse } from '../support/engine/raw-client.js';
import { frameOf, RawPeer } from '../support/engine/raw-http2.js';

export type Reply = Pick<RawResponse, 'status' | 'head' | 'body'>;

/** How long a response that must come may take. */
export const PATIENT_MS = 30_000;
/** A proxy may wait for the rest of a message that it takes for incomplete. A slow machine only makes the check weaker. */
export const IMPATIENT_MS = 100;

export async function sendHttp1(port: number, text: string, waitMs: number): Promise<Reply | undefined> {
  const client = await RawClient.open(port);
  const timer = setTimeout(() => client.socket.destroy(), waitMs);
  try {
    let response = await client.send(text).response();
    while (response.status < 200) response = await client.response();
    return response;
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
    client.destroy();
  }
}

export async function sendHttp2(
  port: number,
  { fields, body }: { readonly fields: readonly string[]; readonly body: string },
  waitMs: number,
): Promise<Reply | undefined> {
  const peer = new RawPeer(connect({ port, host: '127.0.0.1', noDelay: true }));
  const timer = setTimeout(() => peer.socket.destroy(), waitMs);
  try {
    peer.greet();
    peer.send(frameOf(frame.HEADERS, frame.FLAG_END_HEADERS, 1, literalBlock(fields)), peer.data(1, body));
    const ends = [frame.HEADERS, frame.RST_STREAM, frame.GOAWAY];
    await peer.until(() => peer.closed || peer.frames.some(({ type }) => ends.includes(type)));
    if (peer.of(frame.HEADERS, 1).length === 0) return undefined;
    return { status: Number((await peer.head(1))[1]), head: '', body: '' };
  } finally {
    clearTimeout(timer);
    peer.socket.destroy();
  }
}

/** RFC 7541 section 6.2.2, for names and values of at most 126 bytes. An encoder would repair some of them. */
function literalBlock(fields: readonly string[]): Buffer {
  const parts = fields.map(
    (text, at) => (at % 2 === 0 ? '\0' : '') + String.fromCharCode(text.length) + text,
  );
  return Buffer.from(parts.join(''), 'latin1');
}
