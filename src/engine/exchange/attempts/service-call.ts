import { Timer, type TimerWheel } from '../../time/timer-wheel.js';
import { FAILED, WRITTEN, type WriteOutcome } from '../../wire/wire.js';
import type { FieldList, Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import type { Piece } from '../body/piece.js';
import type {
  EndpointConnector,
  OutboundRequest,
  UpstreamFailure,
  UpstreamHandler,
  UpstreamStream,
} from '../contracts/upstream.js';

export interface ServiceCallOptions {
  readonly wheel: TimerWheel;
  readonly timeoutMs: number;
}

/** A question of the gateway's own to a service. It ends once: with what the subclass makes of the answer, or `failed`. */
export abstract class ServiceCall extends Timer implements UpstreamHandler {
  #isOver = false;
  readonly #options: ServiceCallOptions;
  #stream: UpstreamStream | undefined;

  constructor(options: ServiceCallOptions) {
    super();
    this.#options = options;
  }

  protected get isOver(): boolean {
    return this.#isOver;
  }

  begin(connector: EndpointConnector, request: OutboundRequest): void {
    this.#stream = connector.open(request, this);
    this.#options.wheel.arm(this, this.#options.timeoutMs);
  }

  override expire(): void {
    this.abandon();
    this.#fail(504, 'no answer in time');
  }

  abstract onUpstreamHead(head: ResponseHead, piece: Piece): WriteOutcome;
  abstract onUpstreamData(piece: Piece): WriteOutcome;
  abstract onUpstreamTrailers(fields: Fields): void;
  /** There is no answer; `status` is what a gateway says then. */
  protected abstract failed(status: number, detail: string): void;

  onUpstreamInformational(head: ResponseHead): void {
    if (head.status !== 101) return;
    this.abandon();
    this.#fail(503, 'the service answered with a tunnel');
  }

  onUpstreamDrain(): void {
    // The body was sent whole.
  }

  onUpstreamFailure({ detail }: UpstreamFailure): void {
    this.#fail(503, detail);
  }

  /** Nobody reads the rest of the answer. */
  protected abandon(): void {
    this.#stream?.abort();
  }

  /** @returns false when it was over before. */
  protected end(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#options.wheel.remove(this);
    return true;
  }

  #fail(status: number, detail: string): void {
    if (this.end()) this.failed(status, detail);
  }
}

/** What a service said; without what is longer than its body may be. */
export interface ServiceAnswer {
  readonly status: number;
  readonly fields: FieldList;
  readonly body: Buffer;
  /** The body was longer. */
  readonly isCut: boolean;
}

/** No answer: `status` is what a gateway says then. */
export interface ServiceFault {
  readonly status: number;
  readonly detail: string;
}

export interface AnswerCallOptions extends ServiceCallOptions {
  readonly mostBytes: number;
  /** Whether anybody reads the body of an answer with this status. */
  readonly needsBody: (status: number) => boolean;
  /** Called once, never within `begin`. */
  readonly done: (outcome: ServiceAnswer | ServiceFault) => void;
}

/** A question whose answer is small enough to be read as a whole. */
export class AnswerCall extends ServiceCall {
  readonly #call: AnswerCallOptions;
  #head: Pick<ServiceAnswer, 'status' | 'fields'> | undefined;
  readonly #parts: Buffer[] = [];
  #length = 0;

  constructor(options: AnswerCallOptions) {
    super(options);
    this.#call = options;
  }

  onUpstreamHead(head: ResponseHead, piece: Piece): WriteOutcome {
    if (this.isOver) return FAILED;
    const { status } = head;
    this.#head = { status, fields: head.fields.toList() };
    if (this.#call.needsBody(status)) return this.onUpstreamData(piece);
    this.#finish(false);
    return piece.last ? WRITTEN : FAILED;
  }

  onUpstreamData(piece: Piece): WriteOutcome {
    if (this.isOver) return FAILED;
    if (this.#length + piece.length > this.#call.mostBytes) {
      this.abandon();
      this.#finish(true);
      return FAILED;
    }
    this.#parts.push(piece.copy());
    this.#length += piece.length;
    if (piece.last) this.#finish(false);
    return WRITTEN;
  }

  onUpstreamTrailers(): void {
    this.#finish(false);
  }

  protected failed(status: number, detail: string): void {
    this.#call.done({ status, detail });
  }

  #finish(isCut: boolean): void {
    if (this.#head && this.end()) this.#call.done({ ...this.#head, body: Buffer.concat(this.#parts), isCut });
  }
}
