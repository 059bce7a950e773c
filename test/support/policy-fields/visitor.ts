import type { OutgoingHttpHeaders } from 'node:http';

import type { Http3Agent } from '../engine/http3-agent.js';
import type { Backend } from './backend.js';
import { sendRequest, type TestRequest, type TestResponse } from '../send-request.js';
import { MANAGEMENT_TOKEN } from '../start-gateway.js';

export interface FixturePorts {
  readonly http: number;
  readonly mgmt: number;
  /** If present, it sends the requests. */
  readonly http3?: Http3Agent;
}

/** A client of one host that can also inspect the requests that its backends received. */
export class Visitor {
  readonly #ports: FixturePorts;
  readonly #host: string;
  readonly backends: readonly Backend[];

  constructor(ports: FixturePorts, host: string, backends: readonly Backend[]) {
    this.#ports = ports;
    this.#host = host;
    this.backends = backends;
  }

  /** Requests that reached a backend. */
  get fetches(): number {
    return this.backends.reduce((sum, { requests: requested }) => sum + requested.length, 0);
  }

  sendRequest(path = '/', request: TestRequest = {}): Promise<TestResponse> {
    const sent = { ...request, host: this.#host, path };
    return this.#ports.http3?.send(sent) ?? sendRequest(this.#ports.http, sent);
  }

  async purgeTag(tag: string): Promise<void> {
    const url = `http://127.0.0.1:${String(this.#ports.mgmt)}/trickster/purge?tag=${tag}`;
    const reply = await fetch(url, {
      method: 'POST',
      headers: { authorization: `Bearer ${MANAGEMENT_TOKEN}` },
    });
    if (!reply.ok) throw new Error(await reply.text());
  }

  /** The word of `X-Trickster-Result` for each of these requests, one after the other. */
  async results(
    ...requests: readonly (readonly [path: string, headers?: OutgoingHttpHeaders])[]
  ): Promise<string> {
    const words: string[] = [];
    for (const [path, headers = {}] of requests)
      words.push(resultOf(await this.sendRequest(path, { headers })));
    return words.join(' ');
  }

  /**
   * Sends two requests and returns the remaining freshness of the stored response in seconds. Undefined if it
   * is not fresh.
   */
  async secondsLeft(path = '/'): Promise<number | undefined> {
    await this.sendRequest(path);
    const { headers } = await this.sendRequest(path);
    const [, ttl] = /; ttl=(-?\d+)/.exec(String(headers['cache-status'])) ?? [];
    return ttl === undefined ? undefined : Number(ttl);
  }
}

/** `hit`, `kmiss` and so on. */
export function resultOf({ headers }: TestResponse): string {
  return /status=([\w-]+)/.exec(String(headers['x-trickster-result']))?.[1] ?? 'none';
}
