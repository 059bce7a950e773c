/**
 * A mirror that waits until every step has allowed the request, so that it neither bypasses an access control
 * nor affects its decision.
 */
import { PlainRequestHead, type RequestHead } from './message/heads.js';

export interface QueuedMirror {
  /** Changes the mirrored request before the backend checks see it. */
  readonly address?: (copy: RequestHead) => void;
  /** Sends the mirrored request, and owns `copy` from then on. The body is available through `tapBody`. */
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
   * Copies the current request for each mirror that has no copy yet, and returns all copies. A rule's mirrors
   * are copied before the backend's steps run, because those may add credentials meant for that backend
   * alone.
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
