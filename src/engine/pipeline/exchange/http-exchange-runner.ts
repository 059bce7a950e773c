import { reportCause } from '../../../shared/causes/report-cause.js';
import { CAUSES, type RefusalId, statusOfCause } from '../../../shared/causes/causes.js';
import type { WriteOutcome } from '../../transport/transport.js';
import { BodyChunk } from './body/body-chunk.js';
import { DetachedStream } from './body/detached-stream.js';
import { StreamWrapper } from './body/stream-wrapper.js';
import type { DownstreamContext, DownstreamStream } from './downstream/downstream.js';
import type { ExchangeRunner } from './exchange-runner.js';
import type { ExchangeServices } from './exchange-services.js';
import type { Exchange, InboundExchange, ResponseTap } from './exchange.js';
import { PlainResponseHead, type RequestHead, type ResponseHead } from './message/heads.js';
import { HttpExchange } from './http-exchange.js';
import type { BackgroundFetcher } from './caching/response-cache.js';
import type { TunnelEnd } from './tunnel.js';

const NO_BODY = Buffer.alloc(0);

/**
 * Creates the exchanges of a worker from the requests of its codecs. An exchange keeps the routing tables
 * that it started with until it ends.
 */
export class HttpExchangeRunner implements ExchangeRunner, BackgroundFetcher {
  readonly #services: ExchangeServices;

  constructor(services: ExchangeServices) {
    this.#services = services;
  }

  begin(stream: DownstreamStream, head: RequestHead, chunk: BodyChunk): InboundExchange {
    const client =
      stream.context.offersHttp3 === undefined ? stream : new AdvertisingStream(stream, head.authority);
    const exchange = new HttpExchange(this.#services, client, head, chunk);
    exchange.begin();
    return exchange;
  }

  reject(context: DownstreamContext, cause: RefusalId, detail = ''): void {
    reportCause(cause, context, detail);
    this.#services.observer.onRequestRefused(
      context,
      statusOfCause(cause),
      detail || CAUSES[cause].text,
      cause,
    );
  }

  fetch(like: Exchange, head: RequestHead, tap: ResponseTap, body: Buffer = NO_BODY): void {
    const stream = new DetachedStream(like.context);
    const chunk = new BodyChunk().set(body, 0, body.length, true);
    new HttpExchange(this.#services, stream, head, chunk).beginLike(like, tap);
  }

  hasWaiting({ backend }: Exchange): boolean {
    const target = backend?.upstream;
    return target?.hasQueue === true && this.#services.queues?.bindingOf(target).queue?.hasWaiting === true;
  }
}

/** How long clients may remember `Alt-Svc`, in seconds. */
const MAX_AGE = 86_400;

/** Adds `Alt-Svc` (RFC 7838) as the last step before the codec, so that the cache never stores it. */
class AdvertisingStream extends StreamWrapper {
  readonly #authority: string;

  /** `authority` is the request's authority before any rewrite. */
  constructor(stream: DownstreamStream, authority: string) {
    super(stream);
    this.#authority = authority;
  }

  /**
   * Keeps an `Alt-Svc` that the route or the backend set, because it may reflect a port mapping that the
   * gateway cannot see.
   */
  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    if (!this.context.offersHttp3?.() || head.status === 101 || head.fields.has('alt-svc'))
      return this.stream.sendHead(head, chunk);
    const own = PlainResponseHead.of(head);
    // Behind a NodePort or a load balancer, only the authority has the port that the client used.
    const port = /:(\d{1,5})$/.exec(this.#authority)?.[1] ?? '443';
    own.fields.add('alt-svc', `h3=":${port}"; ma=${MAX_AGE}`);
    return this.stream.sendHead(own, chunk);
  }

  override tunnelEnd(): TunnelEnd | undefined {
    return this.stream.tunnelEnd();
  }
}
