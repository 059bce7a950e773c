import { globalAgent } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { openResponse } from '../../test/support/send-request.js';

export interface ThreadMethod {
  /** With the query string. */
  readonly path: string;
  /** Sent by POST: a form, or a statement. */
  readonly body?: URLSearchParams | string;
}

export interface Response {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  /** `X-Trickster-Result`, or ''. */
  readonly result: string;
}

const TYPES = { form: 'application/x-www-form-urlencoded', statement: 'text/plain;charset=UTF-8' };

/** Sends a request to a server of this machine by a name that only the gateway knows. Rejects when there is no whole response. */
export async function sendRequest(
  port: number,
  { path, body }: ThreadMethod,
  { host = '127.0.0.1', signal }: { readonly host?: string; readonly signal?: AbortSignal } = {},
): Promise<Response> {
  const type = typeof body === 'string' ? TYPES.statement : TYPES.form;
  const post = body !== undefined && {
    method: 'POST',
    headers: { 'content-type': type },
    body: String(body),
  };
  const response = await openResponse(port, { host, path, signal, agent: globalAgent, ...post });
  const contentType = response.headers['content-type'] ?? '';
  return {
    status: response.statusCode ?? 0,
    contentType,
    body: (await buffer(response)).toString(contentType.includes('octet-stream') ? 'latin1' : 'utf8'),
    result: String(response.headers['x-trickster-result'] ?? ''),
  };
}
