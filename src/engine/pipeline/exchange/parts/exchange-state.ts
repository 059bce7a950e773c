import type { Failure } from '../contracts/failure.js';
import type { InboundBody } from '../body/inbound-body.js';
import type { DownstreamStream } from '../contracts/downstream.js';
import type { Termination } from '../exchange-record.js';
import type { ExchangeServices } from '../exchange-services.js';
import type { Exchange, InboundExchange, RuleEntry } from '../exchange.js';
import type { Tunnel } from '../tunnel.js';
import type { ExchangeClock } from './exchange-clock.js';

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** The exchange as its parts see it. They fill in the record, which steps and caches only read. */
export interface ExchangeState
  extends Writable<Exchange>, Pick<InboundExchange, 'onRequestAbort' | 'onResponseDrain'> {
  readonly services: ExchangeServices;
  /** The client's stream, or a substitute once the client has disconnected. */
  stream: DownstreamStream;
  readonly body: InboundBody;
  readonly clock: ExchangeClock;
  /** Set after a 101. */
  readonly tunnel: Tunnel | undefined;
  /** The record was reported, although a fetch may continue. */
  readonly recorded: boolean;
  /** The endpoint that session persistence prefers. */
  preferred: string | undefined;

  /** `performance.now()`, or `startedAt` while the request has not had to wait. */
  now(): number;
  startClock(rule: RuleEntry): void;
  stopClock(): void;
  pauseBody(): void;
  resumeBody(): void;
  /** The backend has accepted the part of the request body that it was given. */
  onBodyDrain(): void;
  enterTunnel(): void;
  count(cell: number, by: number): void;
  /** Cancels the producer of the response, because the rest is not needed. */
  abandon(): void;
  /** Like `refuse`. */
  fail(failure: Failure): void;
  finish(termination: Termination, detail: string, now?: number): void;
}
