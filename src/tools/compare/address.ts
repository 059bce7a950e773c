/** One of the two compared addresses. Tells a failure of the address from the failure of a single request. */
import { isIPv6 } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { OperatorError, usageError } from '../../shared/util/errors.js';
import type { ProbeRequest } from './requests.js';
import { type ProbeFailure, type ProbeResponse, sendRequest } from './send-request.js';

export interface Pacing {
  /** The pause before each request. */
  readonly intervalMs: number;
  readonly signal: AbortSignal;
}

/** The pauses after successive refusals by a rate limit, unless `Retry-After` asks for more. */
const BACKOFF_MS = [1000, 2000, 4000];
const MAX_RETRY_AFTER_MS = 10_000;

export class Address {
  requests = 0;
  /** Default ports that accept no connection, although another port does. */
  readonly closedPorts = new Map<number, ProbeFailure>();
  readonly title: string;
  readonly #host: string;
  /** By URL protocol. Empty if the address names no port. */
  readonly #ports = new Map<string, number>();
  readonly #pacing: Pacing;
  /** For each port, the last URL that got a response. */
  readonly #served = new Map<number, URL>();
  /** For each host, the last request that no rate limit refused. */
  readonly #admitted = new Map<string, ProbeRequest>();
  /** The IP addresses and ports that have responded. */
  readonly #peers = new Set<string>();
  /** Hosts that outlasted the backoff, and whether this command caused that. Their other paths do not wait again. */
  readonly #exhausted = new Map<string, boolean>();

  /** @param text `HOST` or `HOST:HTTP_PORT,HTTPS_PORT`. Either port may be omitted. */
  constructor(side: 'old' | 'new', text: string, pacing: Pacing) {
    const [, host, http, https] =
      /^([\w.-]+|\[[\w:.%]+\])(?::(\d+)?(?:,(\d+))?)?$/.exec(isIPv6(text) ? `[${text}]` : text) ?? [];
    if (http !== undefined) this.#ports.set('http:', Number(http));
    if (https !== undefined) this.#ports.set('https:', Number(https));
    this.title = `The ${side} address ${text}`;
    if (host === undefined || [...this.#ports.values()].some((port) => port < 1 || port > 65_535))
      throw usageError(
        `${this.title} must be an IP address or a name, optionally with its HTTP and HTTPS ports, as in localhost:8080,8443`,
      );
    this.#host = host.replace(/^\[(.*)\]$/, '$1');
    this.#pacing = pacing;
  }

  hasPortFor({ protocol }: URL): boolean {
    return this.#ports.size === 0 || this.#ports.has(protocol);
  }

  /** Whether both have reached the same port of one IP address, however they spell it. */
  sharesPeerWith(other: Address): boolean {
    return [...this.#peers].some((peer) => other.#peers.has(peer));
  }

  /**
   * Waits out a rate limit if it can, and returns undefined for a refusal that this command has caused. Rejects if the address
   * is wrong or has stopped responding.
   */
  async send(request: ProbeRequest): Promise<ProbeResponse | ProbeFailure | undefined> {
    const { hostname } = request.url;
    const pauses = this.#exhausted.has(hostname) ? [] : [...BACKOFF_MS];
    let followsFailure = false;
    for (;;) {
      const result = await this.#sendChecked(request);
      if ('error' in result) return result;
      // nginx's rate limits respond with 503 by default.
      if (result.status !== 429 && (result.status !== 503 || !this.#admitted.has(hostname))) {
        if (result.status !== 503) this.#admitted.set(hostname, request);
        return { ...result, followsFailure };
      }
      followsFailure ||= mayBeFailure(result);
      const pause = pauseAfter(result, pauses.shift());
      if (pause > MAX_RETRY_AFTER_MS)
        return (await this.#hasUsedQuota(request, result.status)) ? undefined : result;
      await sleep(pause, undefined, { signal: this.#pacing.signal });
    }
  }

  /**
   * The quota is used up if a request that was admitted is now refused too. A host that refuses even its first request
   * may share its limit with the previous host.
   */
  async #hasUsedQuota({ url }: ProbeRequest, status: number): Promise<boolean> {
    const own = this.#admitted.get(url.hostname);
    const control = own ?? [...this.#admitted.values()].at(-1);
    const hasUsed =
      (own !== undefined && status === 429) ||
      (this.#exhausted.get(url.hostname) ??
        (control !== undefined && statusOf(await this.#send(control)) === status));
    this.#exhausted.set(url.hostname, hasUsed);
    return hasUsed;
  }

  async #sendChecked(request: ProbeRequest): Promise<ProbeResponse | ProbeFailure> {
    const { url } = request;
    const port = this.#portOf(url);
    const isFirst = !this.#served.has(port);
    const result = await this.#send(request);
    if ('error' in result) await this.#checkAlive(url, result);
    else if (isFirst && url.protocol === 'http:' && result.status === 400) {
      // nginx and Go respond to plain HTTP on a TLS port with 400, which would look like a refusal.
      const secure = { method: 'OPTIONS', url: withOtherScheme(url) } as const;
      if ('status' in (await sendRequest({ host: this.#host, port }, secure, this.#pacing.signal, '*')))
        throw new OperatorError(
          'ERR_ENVIRONMENT',
          `${this.title} expects HTTPS on port ${port}. Name that port after a comma, as in localhost:,${port}`,
        );
    }
    return result;
  }

  #portOf({ protocol, port }: URL): number {
    return this.#ports.get(protocol) ?? (Number(port) || (protocol === 'https:' ? 443 : 80));
  }

  async #send(request: ProbeRequest, path?: string): Promise<ProbeResponse | ProbeFailure> {
    const port = this.#portOf(request.url);
    const closed = this.closedPorts.get(port);
    if (closed) return closed;
    const { intervalMs, signal } = this.#pacing;
    await sleep(intervalMs, undefined, { signal });
    this.requests++;
    const result = await sendRequest({ host: this.#host, port }, request, signal, path);
    if ('error' in result) return result;
    this.#served.set(port, request.url);
    // `localhost` may resolve to either loopback address.
    this.#peers.add((result.peer ?? '').replace(/^::ffff:/, '').replace(/^::1 /, '127.0.0.1 '));
    return result;
  }

  /** A dropped request may be a rule's doing (nginx's `return 444`), and a proxy without TLS hosts may not listen on 443. */
  async #checkAlive(url: URL, failure: ProbeFailure): Promise<void> {
    const port = this.#portOf(url);
    if (this.closedPorts.has(port)) return;
    const served = this.#served.get(port);
    if (await this.#responds(served ?? url)) return;
    const where = `on port ${port} (${failure.error})`;
    if (served) throw new OperatorError('ERR_ENVIRONMENT', `${this.title} stopped responding ${where}.`);
    if (this.#isWrongPort(failure) || !(await this.#responds(withOtherScheme(url))))
      throw new OperatorError(
        'ERR_ENVIRONMENT',
        `${this.title} does not respond ${where}. Check the address and its ports. If it expects the PROXY protocol, use the address of its load balancer.`,
      );
    if (!failure.isConnected) this.closedPorts.set(port, failure);
  }

  /** A port that the user has named must be open, and speak its protocol. */
  #isWrongPort({ isConnected, error }: ProbeFailure): boolean {
    return this.#ports.size > 0 && (!isConnected || /^(?:ERR_SSL_|HPE_|EPROTO)/.test(error));
  }

  /** `OPTIONS *` names no resource (RFC 9110 §9.3.7), so it has no effect. A TLS alert shows a live server too. */
  async #responds(url: URL): Promise<boolean> {
    if (!this.hasPortFor(url)) return false;
    const result = await this.#send({ method: 'OPTIONS', url }, '*');
    return 'status' in result || /ALERT|UNRECOGNIZED_NAME/.test(result.error);
  }
}

/** The gateway marks the 503 of its own limits. Any other can come from a broken pod or replica. */
function mayBeFailure({ status, headers }: ProbeResponse): boolean {
  return status === 503 && !String(headers['proxy-status']).includes('proxy_internal_response');
}

function pauseAfter({ headers }: ProbeResponse, backoffMs = Infinity): number {
  return Math.max(backoffMs, Number(headers['retry-after']) * 1000 || 0);
}

const statusOf = (result: ProbeResponse | ProbeFailure): number => ('status' in result ? result.status : 0);

function withOtherScheme({ protocol, hostname }: URL): URL {
  return new URL(`${protocol === 'http:' ? 'https' : 'http'}://${hostname}`);
}
