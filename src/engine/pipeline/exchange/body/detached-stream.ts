import { WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import type { DownstreamContext, DownstreamStream } from '../downstream/downstream.js';

/**
 * A stream without a client: the client has disconnected, or there never was one. It accepts every write at
 * once.
 */
export class DetachedStream implements DownstreamStream {
  readonly context: DownstreamContext;

  constructor(context: DownstreamContext) {
    this.context = context;
  }

  sendInformational(): void {
    // There is no client.
  }

  sendHead(): WriteOutcome {
    return WRITTEN;
  }

  sendData(): WriteOutcome {
    return WRITTEN;
  }

  sendTrailers(): void {
    // There is no client.
  }

  abort(): void {
    // There is nothing to abort.
  }

  resumeBody(): void {
    // There is no body.
  }

  pauseBody(): void {
    // There is no body.
  }

  tunnelEnd(): undefined {
    return undefined;
  }

  release(): void {
    // There is no head to release.
  }
}
