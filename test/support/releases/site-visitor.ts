import type { Agent } from 'node:http';

import { sendRequest, type TestRequest, type TestResponse } from '../send-request.js';
import { SESSION_HEADER, VISITOR_HEADER } from './release-site.js';

/** A client that keeps its cookies and its session header. */
export class SiteVisitor {
  readonly #port: number;
  readonly #request: TestRequest;
  readonly #cookies = new Map<string, string>();
  readonly #headers: Record<string, string>;

  /** Without an `id`, it sends no header that makes its requests personal. */
  constructor(id: string | undefined, { port, host, agent }: { port: number; host: string; agent: Agent }) {
    this.#port = port;
    this.#request = { host, agent };
    this.#headers = id === undefined ? {} : { [VISITOR_HEADER]: id };
  }

  /** A request with a body is a POST. */
  async send(path: string, body?: string): Promise<TestResponse> {
    const cookie = [...this.#cookies.values()].join('; ');
    const headers = { ...this.#headers, ...(cookie !== '' && { cookie }) };
    const method = body === undefined ? 'GET' : 'POST';
    const response = await sendRequest(this.#port, { ...this.#request, path, method, headers, body });
    for (const line of response.headers['set-cookie'] ?? [])
      this.#cookies.set(line.slice(0, line.indexOf('=')), line.split(';', 1)[0] ?? '');
    const token = response.headers[SESSION_HEADER];
    if (typeof token === 'string') this.#headers[SESSION_HEADER] = token;
    return response;
  }
}
