import { GRPC_CODES, isGrpcServerError } from '../../../shared/formats/http/grpc-status.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { addressOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import type { UpstreamFailure } from '../../pipeline/exchange/backend/upstream-failure.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';
import { isBrokenOff } from './request-outcome.js';

export interface EndpointFailure extends Pick<UpstreamFailure, 'cause' | 'detail'> {
  /** `status`: the endpoint responds, but only with 5xx. */
  readonly kind: UpstreamFailure['kind'] | 'status';
}

export interface BackendEvent {
  /** Key of the upstream. */
  readonly backend: string;
  /** `address:port`. */
  readonly endpoint: string;
  /** Undefined when the endpoint has recovered. */
  readonly failure: EndpointFailure | undefined;
}

export const BACKEND_EVENTS = new Topic<BackendEvent>('backend events');

interface Attempt {
  readonly backend: { readonly upstream?: { readonly key: string } | undefined } | undefined;
  readonly endpoint: UpstreamEndpoint | undefined;
}

type Finished = Attempt &
  Pick<ExchangeRecord, 'status' | 'upstreamHeadAt' | 'termination' | 'isAttemptForgotten'> &
  Partial<Pick<ExchangeRecord, 'grpc'>>;

interface Suspect {
  serverErrors: number;
  /** When any worker last reported it; 0 if none has. */
  reportedAtMs: number;
}

/** This many 5xx or incomplete responses in a row make an endpoint fail. */
const SERVER_ERRORS = 5;
/** A failure that lasts is reported again at this interval, so that the main thread knows that it is current. */
const REPEAT_MS = 5_000;
/** An endpoint that alternates between failure and success must not flood the main thread. */
const MAX_REPORTS_PER_SECOND = 50;
const MAX_BACKENDS = 1024;
const MAX_ENDPOINTS = 256;

/** Reports endpoints that fail requests, and their first success afterwards. It needs no health checks. */
export class BackendWatch {
  readonly #bus: MessageBus;
  readonly #now: () => number;
  /** By upstream key, then by endpoint. */
  readonly #suspects = new BoundedMap<BoundedMap<Suspect>>(MAX_BACKENDS);
  #second = 0;
  #reports = 0;

  constructor(bus: MessageBus, now: () => number = Date.now) {
    this.#bus = bus;
    this.#now = now;
    // A success in any worker ends a failure that another worker has seen.
    bus.subscribe(BACKEND_EVENTS, ({ backend, endpoint, failure }) => {
      if (failure) this.#suspect(backend, endpoint).reportedAtMs = now();
      else this.#clear(backend, endpoint);
    });
  }

  /** Also called when a retry or a stale response hides the failure from the client. */
  recordFailure({ backend, endpoint }: Attempt, failure: EndpointFailure): void {
    if (!backend?.upstream || !endpoint) return;
    const event = { backend: backend.upstream.key, endpoint: addressOf(endpoint), failure };
    const suspect = this.#suspect(event.backend, event.endpoint);
    const isServerError = failure.kind === 'status' || failure.kind === 'truncated';
    if (isServerError && ++suspect.serverErrors < SERVER_ERRORS) return;
    const now = this.#now();
    if (now - suspect.reportedAtMs < REPEAT_MS || !this.#takeReport(now)) return;
    suspect.reportedAtMs = now;
    this.#bus.publish(BACKEND_EVENTS, event);
  }

  /** Costs one comparison while no endpoint fails. */
  record(record: Finished): void {
    if (record.status >= 500 || record.grpc || this.#suspects.size > 0) this.#recordResponse(record);
  }

  #recordResponse(record: Finished): void {
    const { status, endpoint, grpc } = record;
    const backend = record.backend?.upstream?.key;
    if (backend === undefined || !endpoint || !isEndpointResponse(record)) return;
    if (status >= 500) this.recordFailure(record, { kind: 'status', detail: `repeated ${status} responses` });
    else if (grpc && isGrpcServerError(grpc.code))
      this.recordFailure(record, {
        kind: 'status',
        detail: `repeated gRPC status ${GRPC_CODES[grpc.code] ?? ''}`,
      });
    else this.#recordSuccess(backend, endpoint);
  }

  /** For TCP and TLS routes. */
  recordConnection(key: string, endpoint: UpstreamEndpoint, problem: string | undefined): void {
    if (problem === undefined) this.#recordSuccess(key, endpoint);
    else
      this.recordFailure({ backend: { upstream: { key } }, endpoint }, { kind: 'connect', detail: problem });
  }

  #recordSuccess(backend: string, endpoint: UpstreamEndpoint): void {
    if (this.#suspects.has(backend) && this.#clear(backend, addressOf(endpoint)))
      this.#bus.publish(BACKEND_EVENTS, { backend, endpoint: addressOf(endpoint), failure: undefined });
  }

  #suspect(backend: string, endpoint: string): Suspect {
    const endpoints = this.#suspects.getOrAdd(backend, new BoundedMap(MAX_ENDPOINTS));
    return endpoints.getOrAdd(endpoint, { serverErrors: 0, reportedAtMs: 0 });
  }

  /** Returns true if the endpoint had been reported. */
  #clear(backend: string, endpoint: string): boolean {
    const endpoints = this.#suspects.get(backend);
    const suspect = endpoints?.get(endpoint);
    endpoints?.delete(endpoint);
    if (endpoints?.size === 0) this.#suspects.delete(backend);
    return suspect !== undefined && suspect.reportedAtMs > 0;
  }

  #takeReport(now: number): boolean {
    const second = Math.floor(now / 1000);
    if (second !== this.#second) this.#reports = 0;
    this.#second = second;
    return ++this.#reports <= MAX_REPORTS_PER_SECOND;
  }
}

/** A response that was broken off is left out, because its attempt has reported the failure. */
function isEndpointResponse(record: Finished): boolean {
  return (
    record.upstreamHeadAt > 0 &&
    record.termination !== 'gateway' &&
    !record.isAttemptForgotten &&
    !isBrokenOff(record)
  );
}
