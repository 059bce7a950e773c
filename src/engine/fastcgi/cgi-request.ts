import type { FastCgi } from '../../ir/upstream.js';
import { BodyStore } from '../exchange/body/body-store.js';
import { PlainRequestHead } from '../exchange/message/heads.js';
import type { BodyChunk } from '../exchange/body/body-chunk.js';
import type { OutboundRequest, RequestSender } from '../exchange/contracts/upstream.js';
import { cgiVariables } from './cgi-variables.js';
import { encodeBeginning, encodeBody } from './records.js';

const MOST_HELD_BYTES = 16 * 1024 * 1024;

/** Writes a request as records. CGI says the length of a body first, so one that comes without is held until its end. */
export class CgiRequest {
  readonly #head: PlainRequestHead;
  readonly #sender: RequestSender | undefined;
  readonly #settings: FastCgi;
  /** Undefined once the head is written. */
  #held: BodyStore | undefined = new BodyStore();

  constructor({ head, sender }: OutboundRequest, settings: FastCgi) {
    this.#head = PlainRequestHead.of(head);
    this.#sender = sender;
    this.#settings = settings;
  }

  /** The body has no length, and no more of it is held. */
  get isTooLong(): boolean {
    return (this.#held?.bytes ?? 0) > MOST_HELD_BYTES;
  }

  /** What can be sent with this chunk, in memory of its own. */
  encode(chunk: BodyChunk): Buffer {
    const [head, held] = [this.#head, this.#held];
    if (!held) return encodeBody(chunk.view(), chunk.last);
    held.add(chunk);
    if (head.contentLength < 0) {
      if (!chunk.last) return Buffer.alloc(0);
      head.contentLength = held.bytes;
    }
    this.#held = undefined;
    const variables = cgiVariables(head, this.#sender, this.#settings);
    return Buffer.concat([encodeBeginning(variables), encodeBody(held.join(), chunk.last)]);
  }
}
