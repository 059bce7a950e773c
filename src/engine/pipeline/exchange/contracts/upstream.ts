import type { CauseId, RefusalId } from '../../../../shared/causes/causes.js';
import type { RetryPolicy, UpstreamEndpoint } from '../../../../shared/ir/upstream.js';
import type { WriteOutcome } from '../../../transport/transport.js';
import type { Reachability } from '../attempts/reachability.js';
import type { Client } from '../client/client.js';
import type { DownstreamContext } from './downstream.js';
import type { Fields } from '../message/fields.js';
import type { RequestHead, ResponseHead } from '../message/heads.js';
import type { BodyChunk } from '../body/body-chunk.js';
import type { TunnelEnd } from '../tunnel.js';
import type { UpstreamTls } from '../../../../shared/ir/tls.js';

/** The way to one endpoint, in any protocol. */
export interface Reachable {
  readonly endpoint: UpstreamEndpoint;
  /** If absent, the endpoint is never avoided. */
  readonly reachability?: Reachability | undefined;
}

/** Opens requests to one endpoint: a pool of HTTP/1.1 connections or a few multiplexed HTTP/2 ones. */
export interface EndpointConnector extends Reachable {
  /**
   * Sends the head and the available part of the body, in one write where possible, and connects first if
   * necessary. Never throws, and never calls the handler before it returns. The headers are sent unchanged:
   * the caller has removed hop-by-hop headers and added the gateway's own. Anything needed after this call is
   * copied during it.
   */
  open(request: OutboundRequest, handler: UpstreamHandler): UpstreamStream;
  /** Stops accepting requests. Idle connections close now, and busy ones when their last request has ended. */
  retire(): void;
  /** Ends everything at once; open requests fail. */
  close(): void;
}

/**
 * Which connection may carry a request. Only a new one, because a previous connection closed during the
 * request.
 */
export const FRESH = 0;
/** One that the backend is certain to keep open, for requests that must not be sent twice. */
export const CERTAIN = 1;
/** Any open connection. */
export const ANY = 2;
export type Reuse = typeof FRESH | typeof CERTAIN | typeof ANY;

/** The client of a forwarded request, and its connection. */
export interface RequestSender {
  readonly rule?: { readonly namespace: string } | undefined;
  readonly backend?: { readonly upstream?: { readonly key: string } | undefined } | undefined;
  readonly client: Client;
  readonly context: DownstreamContext;
  /** Set by a connector that refuses the request with a response of its own. */
  cause?: CauseId | undefined;
}

/** One attempt. The object may be reused by its owner after `open` returned. */
export interface OutboundRequest extends ConnectLimits {
  readonly head: RequestHead;
  /** The first part of the body. `last` is set if it is the whole body. */
  readonly chunk: BodyChunk;
  readonly reuse: Reuse;
  /** No other request shares its connection meanwhile, so none can make it fail. That always holds in HTTP/1.1. */
  readonly isExclusive?: boolean | undefined;
  /** The namespace that the connection is charged to; undefined for a request that no route causes. */
  readonly namespace: string | undefined;
  /** Absent if the gateway itself originates the request. */
  readonly sender?: RequestSender;
}

/** The time that a request has, which matters if it opens a connection. */
export interface ConnectLimits {
  /** Shortens the backend's connect timeout. */
  readonly connectLimitMs?: number | undefined;
  /** The request's own timeout, or 0. */
  readonly timeoutMs?: number | undefined;
}

/** The backend-facing side of one request in a codec. */
export interface UpstreamStream {
  /**
   * The connection served an earlier request, so a close before the first byte does not count against the
   * backend.
   */
  readonly reused: boolean;
  /** Some of what the stream was given still waits for the connection, and `abort` would lose it. */
  readonly isSending?: boolean;
  /**
   * The backend may discard what it has not processed yet when the stream is aborted. Otherwise it reads all that was
   * sent, and then sees the close.
   */
  readonly isAbortLossy?: boolean;
  /** The request still waits for a connection, so the backend cannot process it after an `abort`. */
  readonly isConnecting?: boolean;
  readonly endpoint: UpstreamEndpoint;
  /**
   * If it returns `PENDING`, `onUpstreamDrain` follows. In a tunnel, `last` closes only the sending
   * direction.
   */
  sendData(chunk: BodyChunk): WriteOutcome;
  /** See `SocketProgress.stalledMs`. Absent if the request shares its socket with others. */
  stalledMs?(): number;
  /** Ends the request. */
  sendTrailers(fields: Fields): void;
  /** Resumes reading after the handler has consumed a `PENDING` chunk. */
  resume(): void;
  /** See `DownstreamStream.tunnelEnd`. */
  tunnelEnd(): TunnelEnd | undefined;
  /**
   * Abandons the request at once. The handler gets no further calls. `isLate` means that it timed out, which
   * counts against the endpoint.
   */
  abort(isLate?: boolean): void;
  /**
   * Replaces `abort` when the client has left. The request may stay open until its deadline has shown whether the endpoint
   * hangs. `timeoutMs` is the time left for the response to start, or `Infinity`.
   */
  onClientLeft?(timeoutMs: number): void;
  /**
   * Tells the backend that the client of a completely sent request has left. The handler still gets the response or the
   * close, which shows that the backend has stopped working. `timeoutMs` is as for `onClientLeft`.
   */
  halfClose?(timeoutMs: number): void;
}

/**
 * Receives the response. Nothing is called after a last chunk, `onUpstreamTrailers` or `onUpstreamFailure`.
 */
export interface UpstreamHandler {
  /** 1xx other than 100 (which codecs drop) and 101. */
  onUpstreamInformational(head: ResponseHead): void;
  /**
   * The final head, or 101: then a tunnel follows. For HEAD, 204, 304 the chunk is empty and last. The head may be
   * a view of the chunk's buffer directly before the chunk: it is valid during the call.
   */
  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome;
  onUpstreamData(chunk: BodyChunk): WriteOutcome;
  /** The response ended with these trailers. */
  onUpstreamTrailers(fields: Fields): void;
  /** The request body may flow again. */
  onUpstreamDrain(): void;
  onUpstreamFailure(failure: UpstreamFailure): void;
  /** Called every second while the backend's host acknowledges nothing. The request stays open unless it is aborted. */
  onUpstreamSilent?(): void;
}

/**
 * - `connect`: refused, unreachable or timed out; no byte was sent.
 * - `exhausted`: the gateway has no socket left to connect with, which is no fault of the endpoint.
 * - `tls`: the handshake or the verification of the certificate failed; no byte of the request was sent.
 * - `early`: the connection ended before the first byte of a response.
 * - `timeout`: nothing came for longer than the connector waits.
 * - `protocol`: the response breaks its framing.
 * - `truncated`: the connection ended within the response.
 */
export interface UpstreamFailure {
  readonly kind: 'connect' | 'exhausted' | 'tls' | 'early' | 'timeout' | 'protocol' | 'truncated';
  /** More exact than the cause that `kind` implies. The exchange reports it if the request fails. */
  readonly cause?: CauseId | undefined;
  /** For the access log: `ECONNREFUSED`, `bad chunk size`, … */
  readonly detail: string;
  /** The gateway itself has ended the request, so the endpoint is not avoided and no other is tried. */
  readonly isLocal?: boolean;
  /** The status of a response that failed before its head was delivered. */
  readonly status?: number | undefined;
  /** The status of a gRPC call that the backend has reset. */
  readonly grpcCode?: number | undefined;
  /** The request body so far, if the stream has kept it and the backend has processed none of it. */
  readonly unsentBody?: Buffer | undefined;
}

/**
 * The input for choosing an endpoint, which lets a client stay on the same one. For L4 traffic only the
 * address is known.
 */
export type BalancingSubject =
  | { readonly client: Client; readonly request: RequestHead; readonly queryHash?: number | undefined }
  | { readonly address: string };

/** How the slots of a concurrency limit are spread over the endpoints. */
export interface SlotUsage {
  /** Whether the endpoint holds its share of the slots `among` so many endpoints, and does not respond while others do. */
  isStalled(endpoint: UpstreamEndpoint, among: number): boolean;
}

/** The endpoints of a backend. */
export interface EndpointSource<C extends Reachable> {
  /** The number of endpoints that accept new clients. */
  readonly endpointCount?: number;
  /** How long a request may wait while no endpoint is ready and accepts connections. Absent or 0: not at all. */
  readonly endpointWaitMs?: number;
  /**
   * Returns the next endpoint, or a substitute for one. `preferred` is the `address:port` from session
   * persistence, used while it exists and is healthy. `tried` is undefined for the first attempt, and comes from
   * `Attempts` for the others. Those endpoints are used only if there is no other.
   */
  choose(
    preferred: string | undefined,
    tried: readonly UpstreamEndpoint[] | undefined,
    subject?: BalancingSubject,
    slots?: SlotUsage,
  ): C | Unavailable;
}

/** A backend as rules refer to it; the same object through every revision of its endpoints. */
export interface UpstreamTarget extends EndpointSource<EndpointConnector> {
  readonly key: string;
  /** Whether an edit has removed it from the configuration. */
  readonly isRemoved?: boolean;
  /** The value from the backend's `BackendSettings`. */
  readonly sendTimeoutMs?: number | undefined;
  /** How its endpoints are verified. */
  readonly tls?: UpstreamTls | undefined;
  /** See `BackendSettings.callRetry`. */
  readonly callRetry?: RetryPolicy | undefined;
  /** Whether its endpoints speak HTTP/2, as gRPC requires. */
  readonly isHttp2?: boolean;
  /** Whether its endpoints speak FastCGI, where each connection occupies a process. */
  readonly isFastCgi?: boolean;
  /** Whether requests need a slot of the backend's concurrency limit. */
  readonly hasQueue?: boolean;
  /** `endpointCount` without the endpoints that health checks or ejection have removed. */
  readonly usableCount?: number;
  /** Includes those that are terminating. */
  readonly endpoints?: readonly UpstreamEndpoint[];
  /** The `Upstream.versions` that have a ready endpoint, or the last ones that had. Undefined if there has been none. */
  readonly versions?: readonly string[] | undefined;
}

/** There is no endpoint (503), or no request may be sent (the status of the refusal). */
export interface Unavailable {
  readonly cause: RefusalId;
  readonly status: number;
  readonly reason: string;
  /** Set if the backend's queue has turned the request away: the headers of the response (name, value, …). */
  readonly shedFields?: readonly string[];
}

export function isUnavailable(choice: object): choice is Unavailable {
  return 'status' in choice;
}
