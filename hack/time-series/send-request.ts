import { request } from 'node:http';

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
export function sendRequest(
  port: number,
  { path, body }: ThreadMethod,
  { host = '127.0.0.1', signal }: { readonly host?: string; readonly signal?: AbortSignal } = {},
): Promise<Response> {
  return new Promise((resolve, reject) => {
    const text = body?.toString() ?? '';
    const type = typeof body === 'string' ? TYPES.statement : TYPES.form;
    const headers = { host, ...(body !== undefined && { 'content-type': type }) };
    const method = body === undefined ? 'GET' : 'POST';
    const sent = request({ port, host: '127.0.0.1', path, method, headers, ...(signal && { signal }) });
    sent.on('error', reject).on('response', (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => {
        const contentType = response.headers['content-type'] ?? '';
        resolve({
          status: response.statusCode ?? 0,
          contentType,
          body: Buffer.concat(chunks).toString(contentType.includes('octet-stream') ? 'latin1' : 'utf8'),
          result: String(response.headers['x-trickster-result'] ?? ''),
        });
      });
    });
    sent.end(text);
  });
}
