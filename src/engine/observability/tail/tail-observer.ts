import { CAUSES, type CauseId } from '../../../shared/causes/causes.js';
import type { CausePeer } from '../../../shared/causes/report-cause.js';
import { type HistoryKind, SLOW_REQUEST_MS } from '../../../shared/ir/tail.js';
import type { MessageBus } from '../../base/threads/message-bus.js';
import { type ConnectionRecord, statusOfConnection } from '../../pipeline/exchange/connection-record.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import { entryOfClose, entryOfConnection } from './connection-entries.js';
import { HistoryRecorder } from './history-recorder.js';
import { type HostOwner, RequestSubject } from './request-subject.js';
import { RequestTail } from './request-tail.js';
import { subjectOfKept, type TailSubject } from './tail-subject.js';

/** Decides what the live tail and its history get. */
export class TailObserver {
  readonly history: HistoryRecorder;
  readonly #live: RequestTail;
  readonly #ownerOf: HostOwner;

  constructor(bus: MessageBus, ownerOf: HostOwner) {
    this.history = new HistoryRecorder(bus);
    this.#live = new RequestTail(bus);
    this.#ownerOf = ownerOf;
  }

  get isActive(): boolean {
    return this.#live.isActive || this.history.isActive;
  }

  /** `status` and `latencyMs` are those that the metrics count. */
  addRequest(record: ExchangeRecord, status: number, latencyMs: number): void {
    const isKept = (status >= 400 || latencyMs >= SLOW_REQUEST_MS) && this.history.isActive;
    if (!isKept && !this.#live.isActive) return;
    const subject = new RequestSubject(record, status, this.#ownerOf);
    this.#add(subject, isKept ? kindOf(status, latencyMs) : undefined);
  }

  /** Connections stay open by design, so none is slow. A reset is no failure, because many peers end a connection so. */
  addConnection(record: ConnectionRecord): void {
    const hasFailed = record.cause !== undefined && !CAUSES[record.cause].isRoutine;
    const kind = hasFailed ? kindOf(statusOfConnection(record), 0) : undefined;
    if (this.#live.isActive || (kind && this.history.isActive))
      this.#add(subjectOfKept({ entry: entryOfConnection(record) }), kind);
  }

  /** A cause with a status is shown as part of its request, and that of a relayed connection as part of its record. */
  addClose(cause: CauseId, peer: CausePeer | undefined, detail: string): void {
    const { status, isRoutine } = CAUSES[cause];
    if (this.isActive && status === undefined && !isRoutine && !peer?.isRelayed)
      this.#add(subjectOfKept({ entry: entryOfClose(cause, peer, detail) }), 'clientErrors');
  }

  #add(subject: TailSubject, kind: HistoryKind | undefined): void {
    if (this.#live.isActive) this.#live.add(subject);
    if (kind && this.history.isActive) this.history.add(subject, kind);
  }
}

function kindOf(status: number, latencyMs: number): HistoryKind {
  if (status >= 500) return 'serverErrors';
  return latencyMs >= SLOW_REQUEST_MS ? 'slowRequests' : 'clientErrors';
}
