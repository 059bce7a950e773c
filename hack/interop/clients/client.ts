import { type Call, Digest, type Outcome, pause } from '../call.js';
import type { Endpoint } from '../stacks.js';

export interface Request {
  readonly call: Call;
  readonly path: string;
  /** The call's fields, and a number that makes the URL unique. */
  readonly query: string;
  /** The gRPC metadata `x-backend`. */
  readonly backend: string;
  /** The header `X-Token`. */
  readonly token: string;
  /** Called for the first read of the response body, and with `watch` for every read. */
  onProgress(): void;
}

/** One instance of a client library, whose calls share its connections. */
export interface Session {
  /** Never rejects: a failure is an outcome. */
  perform(request: Request): Promise<Outcome>;
  close(): Promise<void> | void;
}

export interface Client {
  open(endpoint: Endpoint): Promise<Session> | Session;
}

export const originOf = ({ tls, port }: Endpoint, host = 'localhost'): string =>
  `${tls ? 'https' : 'http'}://${host}:${port}`;

/** Reads a response body at the pace of the call, until it ends or the call cancels it. */
export async function readBody(
  body: AsyncIterable<Uint8Array>,
  request: Request,
  digest: Digest,
): Promise<void> {
  const { call } = request;
  for await (const chunk of body) {
    const isFirst = digest.bytes === 0;
    digest.add(chunk);
    if (isFirst || call.watch) request.onProgress();
    if (isFirst) await pause(call.readPauseMs);
    await pause(call.readGapMs);
    if (call.cancelAfter > 0 && digest.bytes >= call.cancelAfter) return;
  }
}

/** Turns an exception of `perform` into an outcome. */
export async function outcomeOf(
  perform: (digest: Digest) => Promise<Omit<Outcome, 'body'>>,
): Promise<Outcome> {
  const digest = new Digest();
  const result = await perform(digest).catch((error: unknown) => ({
    error: error instanceof Error && error.cause instanceof Error ? String(error.cause) : String(error),
  }));
  return { ...result, body: digest.toString() };
}
