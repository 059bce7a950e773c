import { request, type OutgoingHttpHeaders } from 'node:http';

export interface Sending {
  readonly path?: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Buffer;
  readonly timeoutMs?: number;
}

/** One request on a connection of its own. Resolves with the status once the whole body is read, or with the error code. */
export function send(
  port: number,
  host: string,
  { path = '/', headers, body, timeoutMs = 20_000 }: Sending = {},
): Promise<number | string> {
  return new Promise((resolve) => {
    const fail = (error: NodeJS.ErrnoException): void => {
      resolve(error.code ?? error.message);
    };
    const options = { host: '127.0.0.1', port, path, method: body ? 'POST' : 'GET', agent: false };
    request(
      { ...options, headers: { host, ...headers }, signal: AbortSignal.timeout(timeoutMs) },
      (response) => {
        response.on('error', fail).on('end', () => {
          resolve(response.statusCode ?? 0);
        });
        response.resume();
      },
    )
      .on('error', fail)
      .end(body);
  });
}
