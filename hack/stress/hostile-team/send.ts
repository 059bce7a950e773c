import type { OutgoingHttpHeaders } from 'node:http';

import { sendRequest } from '../../../test/support/send-request.js';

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
  const signal = AbortSignal.timeout(timeoutMs);
  return sendRequest(port, { host, path, method: body ? 'POST' : 'GET', headers, body, signal }).then(
    ({ status }) => status,
    (error: unknown) => (error as NodeJS.ErrnoException).code ?? String(error),
  );
}
