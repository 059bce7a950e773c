import { RawOrigin, ok } from '../support/engine/raw-origin.js';

export interface SeenRequest {
  /** Without the empty line. */
  readonly head: string;
  readonly body: string;
}

/** A backend that takes any head, and records each complete request. By default it responds with the request's line. */
export class RecordingBackend {
  readonly seen: SeenRequest[] = [];
  /** If set, these bytes are the response, and the connection ends after them. */
  response: string | undefined;
  #origin: RawOrigin | undefined;

  async start(): Promise<number> {
    this.#origin = await RawOrigin.start((connection) => {
      connection.socket.on('end', () => connection.socket.end());
      connection.socket.on('data', () => {
        for (let next; (next = takeRequest(connection.received));) {
          connection.received = next.rest;
          this.seen.push(next);
          const [line = ''] = next.head.split('\r\n', 1);
          connection.send(this.response ?? ok(line));
          if (this.response !== undefined || line.endsWith('1.0')) connection.socket.end();
        }
      });
    });
    return this.#origin.port;
  }

  async stop(): Promise<void> {
    await this.#origin?.stop();
  }
}

function takeRequest(text: string): (SeenRequest & { readonly rest: string }) | undefined {
  const end = text.indexOf('\r\n\r\n');
  if (end < 0) return undefined;
  const head = text.slice(0, end);
  let rest = text.slice(end + 4);
  if (!/\r\ntransfer-encoding: *chunked/i.test(head)) {
    const length = Number(/\r\ncontent-length:\s*(\d+)/i.exec(head)?.[1] ?? 0);
    return rest.length < length ? undefined : { head, body: rest.slice(0, length), rest: rest.slice(length) };
  }
  for (let body = ''; ;) {
    const [last] = /^0\r\n(?:[^\r]+\r\n)*\r\n/.exec(rest) ?? [];
    if (last !== undefined) return { head, body, rest: rest.slice(last.length) };
    const [line] = /^0*[1-9a-f][\da-f]*\r\n/i.exec(rest) ?? [];
    if (line === undefined) return undefined;
    const dataEnd = line.length + Number.parseInt(line, 16);
    body += rest.slice(line.length, dataEnd);
    rest = rest.slice(dataEnd + 2);
  }
}
