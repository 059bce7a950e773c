/** Mirrors wait here until every step has allowed the request, so that a mirror changes no verdict and evades none. */
import { PlainRequestHead, type RequestHead } from './message/heads.js';

export interface QueuedMirror {
  /** Changes the copy before the checks see it. */
  readonly address?: (copy: RequestHead) => void;
  /** Takes over the copy. The body is available through `tapBody`. */
  readonly send: (copy: PlainRequestHead) => void;
}

export interface MirrorCopy {
  readonly head: PlainRequestHead;
  readonly send: QueuedMirror['send'];
}

export class MirrorQueue {
  readonly #waiting: QueuedMirror[] = [];
  readonly #copies: MirrorCopy[] = [];

  add(mirror: QueuedMirror): void {
    this.#waiting.push(mirror);
  }

  /**
   * Gives the mirrors that have no copy yet the request as it is now, and returns all copies. Those of a rule are made
   * before the steps of its backend, which may add credentials for that backend alone.
   */
  copy(request: RequestHead): readonly MirrorCopy[] {
    for (const { address, send } of this.#waiting.splice(0)) {
      const head = PlainRequestHead.of(request);
      address?.(head);
      this.#copies.push({ head, send });
    }
    return this.#copies;
  }
}
