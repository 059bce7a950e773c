import type { FastCgi } from '../../shared/ir/upstream.js';
import { BodyStore } from '../exchange/body/body-store.js';
import { PlainRequestHead } from '../exchange/message/heads.js';
import type { BodyChunk } from '../exchange/body/body-chunk.js';
import type { OutboundRequest, RequestSender } from '../exchange/contracts/upstream.js';
import { cgiVariables } from './cgi-variables.js';
import { encodeBeginning, encodeBody } from './records.js';
import { MemoryLease } from '../../shared/util/memory-budget.js';

const MAX_HELD_BYTES = 16 * 1024 * 1024;

/**
 * Encodes a request as records. CGI needs the body length up front, so a body of unknown length is buffered until it
 * ends.
 */
export class CgiRequest {
  readonly #head: PlainRequestHead;
  readonly #sender: RequestSender | undefined;
  readonly #settings: FastCgi;
  /** Undefined once the head is written. */
  #held: BodyStore | undefined;
  /** Counts a held body from when it is encoded until the connection has sent it. */
  readonly #unsent: MemoryLease;
  #isOverBudget = false;

  constructor({ head, sender }: OutboundRequest, settings: FastCgi) {
    this.#head = PlainRequestHead.of(head);
    this.#sender = sender;
    this.#settings = settings;
    this.#held = new BodyStore('request-body', sender?.rule?.namespace);
    this.#unsent = new MemoryLease('request-body', sender?.rule?.namespace);
  }

  /** The status for a body of unknown length that cannot be buffered. Undefined while it can be. */
  get refusal(): number | undefined {
    if ((this.#held?.bytes ?? 0) > MAX_HELD_BYTES) return 411;
    return this.#isOverBudget ? 503 : undefined;
  }

  /** Returns the memory to the budget. */
  release(): void {
    this.#held?.release();
    this.#unsent.release();
  }

  /** Returns the records that can be sent with this chunk, in a new buffer. */
  encode(chunk: BodyChunk): Buffer {
    const [head, held] = [this.#head, this.#held];
    if (!held) return encodeBody(chunk.view(), chunk.last);
    const isGranted = held.add(chunk);
    if (head.contentLength < 0) {
      this.#isOverBudget = !isGranted && !chunk.last;
      if (!chunk.last) return Buffer.alloc(0);
      this.#unsent.force(held.bytes);
      head.contentLength = held.bytes;
    }
    this.#held = undefined;
    const variables = cgiVariables(head, this.#sender, this.#settings);
    const body = held.join();
    held.release();
    return Buffer.concat([encodeBeginning(variables), encodeBody(body, chunk.last)]);
  }
}
